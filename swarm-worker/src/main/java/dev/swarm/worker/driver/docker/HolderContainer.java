package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.base.io.Reason;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A container that mounts volumes, and never touches their files. Calls block. */
record HolderContainer(String id, String state, Set<String> volumes) {
  private static final Logger LOG = LoggerFactory.getLogger(HolderContainer.class);
  private static final String LABEL = "dev.swarm.volume-holder";
  private static final String IMAGE = "swarm-volume-holder";

  /** A prune can remove the image again, and the previous holder still has its name. */
  private static final int CREATE_ATTEMPTS_MAX = 8;

  static List<HolderContainer> list(EngineApi api) {
    return api.get("/containers/json?all=1&filters=" + EngineNetworkManager.filter("label", LABEL))
        .valueStream()
        .filter(HolderContainer::isHolder)
        .map(listed ->
            new HolderContainer(
                listed.path("Id").asText(), listed.path("State").asText(), volumesOf(listed)))
        .toList();
  }

  /** A task's or an image's label must not make the daemon ignore or remove that container. */
  static boolean isHolder(JsonNode listed) {
    return listed.path("Labels").has(LABEL)
        && !listed.path("Labels").has(DockerVolumeStore.TASK_LABEL)
        && listed.at("/Names/0").asText().startsWith("/" + IMAGE + "-");
  }

  private static Set<String> volumesOf(JsonNode listed) {
    return listed
        .path("Mounts")
        .valueStream()
        .filter(mount -> mount.path("Type").asText().equals("volume"))
        .map(mount -> mount.path("Name").asText())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The engine would create each of the volumes that does not exist. */
  static HolderContainer create(EngineApi api, Set<String> volumes) {
    ObjectNode request = request(volumes);
    int number = 1;
    for (int attempt = 1; ; attempt++) {
      try {
        JsonNode created =
            api.post("/containers/create?name=%s-%d".formatted(IMAGE, number), request);
        return new HolderContainer(created.path("Id").asText(), "created", volumes);
      } catch (ApiException e) {
        if (attempt == CREATE_ATTEMPTS_MAX) {
          throw e;
        } else if (e.status() == 404) {
          importImage(api);
        } else if (e.status() == 409 || e.text().contains("already in use")) { // Podman sends 500
          number++;
        } else {
          throw e;
        }
      }
    }
  }

  private static void importImage(EngineApi api) {
    String architecture = api.get("/info").path("Architecture").asText();
    api.post("/images/create?fromSrc=-&repo=" + IMAGE, IdleImage.archive(architecture));
  }

  private static ObjectNode request(Set<String> volumes) {
    ObjectNode request = EngineApi.JSON.createObjectNode().put("Image", IMAGE);
    // The kernel ignores SIGTERM for a container's first process that has no handler.
    request.put("User", "65534:65534").put("StopSignal", "SIGKILL");
    request.putArray("Entrypoint").add(IdleImage.PROGRAM);
    request.putObject("Labels").put(LABEL, "");

    ObjectNode host = request.putObject("HostConfig");
    host.put("NetworkMode", "none").put("ReadonlyRootfs", true).put("Init", false);
    host.putObject("RestartPolicy").put("Name", "unless-stopped");
    host.putObject("LogConfig").put("Type", "none");
    host.putArray("CapDrop").add("ALL");
    // With SELinux, the engine would relabel all files at each start.
    host.putArray("SecurityOpt").add("label=disable");
    ArrayNode mounts = host.putArray("Mounts");
    for (String volume : volumes) {
      ObjectNode mount = mounts.addObject().put("Type", "volume").put("Source", volume);
      mount.put("Target", "/volumes/" + volume).put("ReadOnly", true);
      mount.putObject("VolumeOptions").put("NoCopy", true);
    }
    return request;
  }

  /**
   * The engine itself starts a holder that is "restarting". Podman also has the state "stopped".
   */
  boolean needsStart() {
    return Set.of("created", "exited", "stopped").contains(state);
  }

  boolean isBeingRemoved() {
    return state.equals("removing") || state.equals("dead");
  }

  void start(EngineApi api) {
    api.post("/containers/" + id + "/start");
  }

  void remove(EngineApi api) {
    try {
      api.delete("/containers/" + id + "?force=1");
    } catch (ApiException e) {
      // With 409, another client is removing the container.
      if (e.status() != 404 && e.status() != 409) {
        throw e;
      }
    }
  }

  static void removeImage(EngineApi api) {
    try {
      api.delete("/images/" + IMAGE);
    } catch (ApiException e) {
      LOG.debug("cannot remove image {}: {}", IMAGE, Reason.of(e));
    }
  }
}
