package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.tar.TarHeader;
import dev.swarm.host.tar.TarMember;
import dev.swarm.host.tar.TarReader;
import dev.swarm.worker.engine.support.CsiHost;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives an empty cluster volume the owner of the image's directory, as the engine does for a local
 * volume. A new file system belongs to root, so an image with another user could not write it.
 * Calls block.
 */
record ClusterVolumeOwner(EngineApi api) {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterVolumeOwner.class);
  private static final long ID_MAX = 0xffffffffL;
  private static final int PERMISSIONS = 07777;

  /** Prepares the mounted volumes of a container that has yet to start. */
  void apply(Task task, String containerId) {
    var _ =
        NodeThreads.callOnPlatform(() -> {
          applyToEach(task, containerId);
          return true;
        });
  }

  private void applyToEach(Task task, String containerId) {
    for (Mount mount : task.getSpec().getContainer().getMountsList()) {
      if (mount.getReadonly() || !CsiHost.isClusterVolume(task, mount)) {
        continue;
      }
      try {
        Path volume = Path.of(mount.getSource());
        if (isNew(volume)) {
          Optional<TarMember> model = imageDirectory(containerId, mount.getTarget());
          if (model.isPresent()) {
            copyOwner(model.get(), volume);
          }
        }
      } catch (IOException | ApiException e) {
        if (e instanceof ApiException engine && engine.isUnanswered()) {
          throw engine;
        }
        // A file server may forbid the change, and the task may not need it.
        LOG.warn(
            "task {}: cannot set the owner of the cluster volume at {}: {}",
            task.getId(),
            mount.getTarget(),
            Reason.of(e));
      }
    }
  }

  /** An owner other than root was chosen by the operator, the driver or an earlier task. */
  private static boolean isNew(Path volume) throws IOException {
    if (!Files.getAttribute(volume, "unix:uid").equals(0)) {
      return false;
    }
    try (Stream<Path> files = Files.list(volume)) {
      return files.allMatch(file -> file.endsWith("lost+found"));
    }
  }

  /** The task's mount hides the directory, so it is read from a container that never starts. */
  private Optional<TarMember> imageDirectory(String containerId, String path) throws IOException {
    String name = "swarm-volume-owner-" + containerId;
    ObjectNode request = EngineApi.JSON.createObjectNode();
    request.set("Image", api.get("/containers/" + containerId + "/json").path("Image"));
    request.putArray("Entrypoint").add("none");
    request.putObject("HostConfig").put("NetworkMode", "none");
    try {
      api.post("/containers/create?name=" + name, request);
    } catch (ApiException e) {
      // An interrupted attempt has left the container.
      if (e.status() != 409) {
        throw e;
      }
    }
    // The final dot makes the engine follow a symbolic link.
    String archive = "/containers/" + name + "/archive?path=" + EngineApi.escape(path + "/.");
    try (EngineApi.Followed directory = api.follow(archive)) {
      return new TarReader(directory.body()).next();
    } catch (ApiException e) {
      if (e.status() != 404) {
        throw e;
      }
      return Optional.empty();
    } finally {
      api.delete("/containers/" + name + "?v=1");
    }
  }

  /** Only adds permissions, because a driver's option may have opened the volume to all users. */
  private static void copyOwner(TarMember model, Path volume) throws IOException {
    int mode = (int) Files.getAttribute(volume, "unix:mode");
    int added = (int) model.header().number(TarHeader.MODE);
    Files.setAttribute(volume, "unix:mode", (mode | added) & PERMISSIONS);
    Files.setAttribute(volume, "unix:gid", (int) model.number("gid", TarHeader.GID, ID_MAX));
    // The user comes last, so that an interrupted change is repeated.
    Files.setAttribute(volume, "unix:uid", (int) model.number("uid", TarHeader.UID, ID_MAX));
  }
}
