package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.v1.ExecStart;
import java.util.List;

/** Builds the Engine API request that creates a debug container beside a task's container. */
final class DebugCreateRequest {
  /** Marks a debug container. The value is the ID of its node. */
  static final String LABEL = "dev.swarm.debug.node";

  private static final String NO_NEW_PRIVILEGES = "no-new-privileges";

  /** The task's privileges and limits. Its mounts, variables and mapped devices are left out. */
  private static final List<String> INHERITED =
      List.of(
          "Privileged",
          "CapAdd",
          "CapDrop",
          "Runtime",
          "UsernsMode",
          "Memory",
          "MemorySwap",
          "NanoCpus",
          "PidsLimit",
          "Ulimits",
          "OomScoreAdj");

  private DebugCreateRequest() {}

  /**
   * Returns the body of {@code POST /containers/create}.
   *
   * @param image the result of inspecting the debug image
   */
  static ObjectNode of(InspectedContainer task, JsonNode image, ExecStart start, String nodeId) {
    ProcessUser user =
        start.getRunAs().isEmpty()
            ? ProcessUser.of(task)
            : new ProcessUser(start.getRunAs(), List.of());
    ObjectNode body =
        EngineApi.JSON
            .createObjectNode()
            .put("Image", image.path("Id").asText())
            .put("User", user.user())
            .put("Tty", start.hasTerminal())
            .put("OpenStdin", start.getStdin())
            .put("StdinOnce", start.getStdin());
    // As an entry point, the command replaces both the image's entry point and its arguments.
    ContainerCreateRequest.strings(body, "Entrypoint", start.getDebug().getCommandList());
    ContainerCreateRequest.strings(body, "Env", start.getEnvList());
    ContainerCreateRequest.text(body, "WorkingDir", start.getWorkingDir());
    body.putObject("Healthcheck").putArray("Test").add("NONE");
    body.set("Labels", labels(image, nodeId));
    body.set("HostConfig", hostConfig(task, user, start));
    return body;
  }

  /** A container inherits its image's labels, with which it could pass for any task's container. */
  private static ObjectNode labels(JsonNode image, String nodeId) {
    ObjectNode labels = EngineApi.JSON.createObjectNode();
    image.at("/Config/Labels").properties().forEach(label -> labels.put(label.getKey(), "-"));
    return labels.put(LABEL, nodeId);
  }

  private static ObjectNode hostConfig(InspectedContainer task, ProcessUser user, ExecStart start) {
    JsonNode original = task.inspected().path("HostConfig");
    ObjectNode host =
        EngineApi.JSON
            .createObjectNode()
            .put("NetworkMode", "container:" + task.id())
            .put("PidMode", "container:" + task.id())
            .put("AutoRemove", true);
    INHERITED.stream()
        .filter(original::hasNonNull)
        .forEach(name -> host.set(name, original.get(name)));
    ContainerCreateRequest.strings(host, "GroupAdd", user.groups());
    // The image's setuid programs must not give the task's user more than it has in the task.
    ArrayNode security = host.putArray("SecurityOpt").add(NO_NEW_PRIVILEGES);
    for (JsonNode option : original.path("SecurityOpt")) {
      if (!option.asText().startsWith(NO_NEW_PRIVILEGES)) {
        security.add(option);
      }
    }
    // The session may show secrets, which the node's log driver would store or ship.
    host.putObject("LogConfig").put("Type", "none");
    if (start.hasTerminal()) {
      host.putArray("ConsoleSize")
          .add(start.getTerminal().getRows())
          .add(start.getTerminal().getColumns());
    }
    return host;
  }
}
