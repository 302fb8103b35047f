package dev.swarm.worker.driver.docker;

import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Picks a free host port when a task publishes a port in host mode without a port number. Needed
 * only for tasks on the ingress network; for other tasks, Docker Engine picks the port.
 * Thread-safe.
 */
final class HostPortAllocator {
  private static final int REMEMBERED_MAX = 1024;
  private static final int ATTEMPTS_MAX = 100;

  /** Recently picked ports, which may still be unbound and must not be picked twice. */
  private final SequencedSet<Integer> recent = new LinkedHashSet<>();

  Task assign(Task task) {
    if (!PortBindingConverter.isOnIngress(task)) {
      return task;
    }
    Task.Builder assigned = task.toBuilder();
    for (int i = 0; i < task.getEndpoint().getPortsCount(); i++) {
      PortConfig port = task.getEndpoint().getPorts(i);
      if (port.getPublishMode() == PortConfig.PublishMode.HOST && port.getPublishedPort() == 0) {
        assigned.getEndpointBuilder().getPortsBuilder(i).setPublishedPort(choose(port, task));
      }
    }
    return assigned.build();
  }

  private synchronized int choose(PortConfig port, Task task) {
    String failure = "cannot find a free host port for target port " + port.getTargetPort();
    try {
      for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        int number = ephemeral(port.getProtocol());
        if (task.getEndpoint().getPortsList().stream()
                .noneMatch(own -> own.getPublishedPort() == number)
            && recent.add(number)) {
          if (recent.size() > REMEMBERED_MAX) {
            recent.removeFirst();
          }
          return number;
        }
      }
    } catch (IOException e) {
      throw new EngineException(failure + ": " + e.getMessage(), e);
    }
    throw new EngineException(failure + ": specify the published port");
  }

  private static int ephemeral(PortConfig.Protocol protocol) throws IOException {
    if (protocol == PortConfig.Protocol.UDP) {
      try (DatagramSocket socket = new DatagramSocket(0)) {
        return socket.getLocalPort();
      }
    }
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }
}
