package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.driver.docker.FakeDocker.Request;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Gives {@link FakeDocker} containers and commands that have a state. A command, or a container's
 * command, of the form {@code exit CODE OUTPUT} ends immediately. Any other runs until it is ended.
 */
final class FakeContainers {
  private static final Reply DONE = new Reply(204, "");
  private static final Reply MISSING = new Reply(404, "no such object");

  private final Map<String, ObjectNode> containers = new LinkedHashMap<>();
  private final Map<String, ObjectNode> execs = new HashMap<>();
  private final List<String> history = new ArrayList<>();
  private int serial;

  synchronized Optional<Reply> answer(Request request) {
    String[] path = request.target().split("[/?]", -1);
    return Optional.of(
        switch (path[1]) {
          case "containers" -> answerContainers(request, path);
          case "exec" -> answerExec(path[2], path[3], request.body());
          default -> Reply.ok("[]");
        });
  }

  private Reply answerContainers(Request request, String[] path) {
    if (path[2].equals("create")) {
      return create(path[3].substring("name=".length()), request.body());
    }
    if (path[2].equals("json")) {
      return list(URLDecoder.decode(path[3], StandardCharsets.UTF_8));
    }
    ObjectNode container = find(path[2]).orElse(null);
    if (container == null) {
      return MISSING;
    }
    String name = container.path("Name").asText();
    if (request.method().equals("DELETE")) {
      containers.remove(name);
      return DONE;
    }
    switch (path[3]) {
      case "start" -> start(name);
      case "stop" -> {
        history.add("stop " + name);
        exit(name, 143);
      }
      case "exec" -> {
        String id = "e" + ++serial;
        execs.put(id, request.body().deepCopy());
        return Reply.ok("{\"Id\":\"%s\"}".formatted(id));
      }
      case "logs" -> {
        return output(container.at("/Config/Cmd"));
      }
      default -> {
        return Reply.ok(container.toString());
      }
    }
    return DONE;
  }

  private Reply create(String name, JsonNode body) {
    if (containers.containsKey(name)) {
      return new Reply(409, "the name is in use");
    }
    ObjectNode container = EngineApi.JSON.createObjectNode().put("Id", "c" + ++serial);
    container.put("Name", name).set("Config", body);
    container.set("Labels", body.path("Labels"));
    container.set("HostConfig", body.path("HostConfig"));
    container.putObject("State").put("Status", "created");
    container
        .putArray("Mounts")
        .addObject()
        .put("Type", "volume")
        .put("Name", "volume-of-c" + serial)
        .put("Destination", "/data")
        .put("RW", true);
    containers.put(name, container);
    return new Reply(201, container.toString());
  }

  /** Lists the newest container first, as the engine does. */
  private Reply list(String filters) {
    ArrayNode list = EngineApi.JSON.createArrayNode();
    for (ObjectNode container : containers.values()) {
      if (container.path("Labels").properties().stream()
          .map(label -> "\"%s=%s\"".formatted(label.getKey(), label.getValue().asText()))
          .anyMatch(filters::contains)) {
        // The watcher inspects each container that the list does not call running.
        list.insert(0, container.deepCopy().put("State", "unknown"));
      }
    }
    return Reply.ok(list.toString());
  }

  private Reply answerExec(String id, String action, JsonNode options) {
    ObjectNode exec = execs.get(id);
    if (exec == null) {
      return MISSING;
    }
    if (action.equals("json")) {
      return Reply.ok(exec.toString());
    }
    if (!options.path("Detach").asBoolean()) {
      return new Reply(400, "an attached command would not survive its client");
    }
    JsonNode command = exec.path("Cmd");
    history.add("exec " + String.join(" ", command.valueStream().map(JsonNode::asText).toList()));
    exec.put("Pid", 1).put("Running", true);
    exitCode(command).ifPresent(code -> exec.put("Running", false).put("ExitCode", code));
    return DONE;
  }

  private static Optional<Integer> exitCode(JsonNode command) {
    return Optional.of(command.path(1).asInt())
        .filter(_ -> command.path(0).asText().equals("exit"));
  }

  private static Reply output(JsonNode command) {
    String text = command.path(2).asText();
    return Reply.ok(text.isEmpty() ? "" : "\1\0\0\0\0\0\0" + (char) text.length() + text);
  }

  private Optional<ObjectNode> find(String nameOrId) {
    return containers.values().stream()
        .filter(it -> List.of(it.path("Name").asText(), it.path("Id").asText()).contains(nameOrId))
        .findFirst();
  }

  private ObjectNode named(String name) {
    return Objects.requireNonNull(containers.get(name), name);
  }

  synchronized JsonNode inspect(String name) {
    return named(name).deepCopy();
  }

  synchronized void setHealth(String name, String status) {
    history.add(status + " " + name);
    named(name).withObject("/State/Health").put("Status", status);
  }

  /** Also restarts a running container. */
  synchronized void start(String name) {
    history.add("start " + name);
    named(name)
        .putObject("State")
        .put("Status", "running")
        .put("Running", true)
        .put("StartedAt", Instant.ofEpochSecond(++serial).toString());
    exitCode(named(name).at("/Config/Cmd")).ifPresent(code -> exit(name, code));
  }

  synchronized void exit(String name, int code) {
    named(name)
        .withObject("/State")
        .put("Status", "exited")
        .put("Running", false)
        .put("ExitCode", code);
  }

  synchronized void finishCommands() {
    execs.values().forEach(exec -> exec.put("Running", false).put("ExitCode", 0));
  }

  synchronized void forgetCommands() {
    execs.clear();
  }

  /** Returns the starts and stops of containers, and the starts of commands, in their order. */
  synchronized List<String> history() {
    return List.copyOf(history);
  }

  synchronized List<String> names() {
    return List.copyOf(containers.keySet());
  }
}
