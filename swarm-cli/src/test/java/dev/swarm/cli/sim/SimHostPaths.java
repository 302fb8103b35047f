package dev.swarm.cli.sim;

import dev.swarm.core.model.NodeId;
import dev.swarm.manager.dispatcher.AgentRequestException;
import dev.swarm.manager.operation.volume.HostPathAgents;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathsRequest;
import dev.swarm.v1.HostPathsResponse;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.TaskSpec;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The host paths on the simulated machines. */
record SimHostPaths(Simulation simulation) {
  /** Returns the host paths that a task writes. */
  static Stream<String> written(TaskSpec task) {
    return Mounts.written(task)
        .filter(mount -> mount.getType() == Mount.Type.BIND)
        .map(Mount::getSource);
  }

  static boolean overlap(String one, String other) {
    return one.startsWith(other) || other.startsWith(one);
  }

  /** Whether a container has written the path, or a path inside it, on the node's disk. */
  boolean hasData(NodeId node, String path) {
    return simulation.host(node).filter(host -> host.engine().hasPath(path)).isPresent();
  }

  HostPathAgents agents() {
    return new HostPathAgents(this::answer);
  }

  private CompletionStage<HostPathsResponse> answer(NodeId node, HostPathsRequest request) {
    if (simulation.host(node).filter(SimWorkerHost::isUp).isEmpty()) {
      return CompletableFuture.failedStage(
          new AgentRequestException(AgentRequestException.Kind.NOT_CONNECTED, "the host is off"));
    }
    HostPathsResponse.Builder answer = HostPathsResponse.newBuilder();
    request
        .getPathsList()
        .forEach(path ->
            answer.addContents(
                hasData(node, path) ? HostPathContent.PATH_DATA : HostPathContent.PATH_MISSING));
    return CompletableFuture.completedStage(answer.build());
  }
}
