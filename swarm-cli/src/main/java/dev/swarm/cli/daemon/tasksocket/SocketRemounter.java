package dev.swarm.cli.daemon.tasksocket;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.worker.driver.docker.ApiException;
import dev.swarm.worker.driver.docker.EngineApi;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the bind mounts of this daemon's API sockets in running containers after a daemon
 * restart, which replaces the socket files. Not thread-safe.
 */
public final class SocketRemounter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SocketRemounter.class);
  private static final int NOT_FOUND = 404;

  private final TaskApiSocketFile taskApiSocketFile;
  private final boolean servesTasks;
  private final List<Path> clientSockets;
  private final ThreadFactory threads;
  private final EngineApi engine;
  private final Set<String> pending = new LinkedHashSet<>();
  private boolean listed;

  /**
   * Creates the remounter.
   *
   * @param servesTasks whether tasks get the daemon's API socket instead of the engine's
   * @param clientSockets the daemon's other sockets
   * @param threads must create platform threads
   */
  public SocketRemounter(
      TaskApiSocketFile taskApiSocketFile,
      boolean servesTasks,
      List<Path> clientSockets,
      ThreadFactory threads) {
    this.taskApiSocketFile = taskApiSocketFile;
    this.servesTasks = servesTasks;
    this.clientSockets = List.copyOf(clientSockets);
    this.threads = threads;
    this.engine = new EngineApi(URI.create("unix://" + taskApiSocketFile.engine()));
  }

  /**
   * Remounts this daemon's API sockets in containers older than the daemon process. Also gives the
   * API socket for tasks the permissions of Docker's socket. Call periodically after the daemon
   * starts listening, to retry if the engine does not respond. A failed mount is only logged.
   */
  public void reconcile() {
    try {
      if (servesTasks) {
        taskApiSocketFile.copyPermissions();
      }
      if (!listed) {
        listContainers();
        listed = true;
      }
      for (String id : List.copyOf(pending)) {
        if (remount(id)) {
          pending.remove(id);
        }
      }
      if (servesTasks) {
        taskApiSocketFile.readOnly().copyPermissions();
      }
    } catch (IOException | ApiException e) {
      LOG.debug(
          "cannot check yet which containers need the Docker API socket remounted: {}",
          Reason.of(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether no container may still need a remount. */
  public boolean isDone() {
    return listed && pending.isEmpty();
  }

  private void listContainers() {
    for (JsonNode container : engine.get("/containers/json?all=1")) {
      if (container.path("Mounts").valueStream().anyMatch(mount -> socketOf(mount).isPresent())) {
        pending.add(container.path("Id").asText());
      }
    }
  }

  /**
   * Remounts this daemon's API sockets in one container. Returns false if the container must be
   * checked again, for example because it has not started yet.
   */
  private boolean remount(String id) throws InterruptedException {
    JsonNode container;
    try {
      container = engine.get("/containers/" + id + "/json");
    } catch (ApiException e) {
      if (e.isUnanswered()) {
        throw e;
      }
      return e.status() == NOT_FOUND;
    }
    long pid = container.at("/State/Pid").asLong();
    if (pid <= 0) {
      // A start that the previous daemon requested may already have mounted the old socket.
      return !container.at("/State/Status").asText().equals("created");
    }
    for (JsonNode mount : container.path("Mounts")) {
      Optional<Path> socket = socketOf(mount);
      if (socket.isPresent()) {
        remount(container.path("Name").asText(id).replaceFirst("^/", ""), pid, mount, socket.get());
      }
    }
    return true;
  }

  private void remount(String container, long pid, JsonNode mount, Path socket)
      throws InterruptedException {
    String target = mount.path("Destination").asText();
    boolean readOnly = !mount.path("RW").asBoolean();
    try {
      if (ContainerSocketMounter.replaceDeletedSocket(pid, target, socket, readOnly, threads)) {
        LOG.info(
            "remounted the recreated Docker API socket {} at {} in container {}",
            socket,
            target,
            container);
      }
    } catch (IOException e) {
      LOG.warn(
          "cannot remount the Docker API socket at {} in container {}: {}; restart the container to"
              + " restore its API access",
          target,
          container,
          Reason.of(e));
    }
  }

  /**
   * Returns the socket to mount again if a container's mount refers to one of this daemon's API
   * sockets; otherwise empty.
   */
  private Optional<Path> socketOf(JsonNode mount) {
    String source = mount.path("Source").asText();
    if (TaskApiSocketFile.isPath(source, taskApiSocketFile.path())) {
      return Optional.of(servesTasks ? taskApiSocketFile.path() : taskApiSocketFile.engine());
    }
    Path readOnly = taskApiSocketFile.readOnly().path();
    if (TaskApiSocketFile.isPath(source, readOnly)) {
      // Any other socket would give the task more access.
      return Optional.of(readOnly).filter(_ -> servesTasks);
    }
    return clientSockets.stream()
        .filter(socket -> TaskApiSocketFile.isPath(source, socket))
        .findFirst();
  }

  @Override
  public void close() {
    engine.close();
  }
}
