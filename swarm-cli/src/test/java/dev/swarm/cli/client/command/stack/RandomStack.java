package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import java.util.List;
import java.util.Random;

/** A Compose file that receives random edits. It is written as JSON, which is valid YAML. */
final class RandomStack {
  private static final List<String> SERVICES = List.of("a", "b", "c");

  private final Random random;
  private final ObjectNode file = Json.object();

  RandomStack(Random random) {
    this.random = random;
    file.withObject("/configs/site").put("content", "v0");
    file.withObject("/secrets/key").put("content", "initial-secret");
    file.withObject("/networks/front");
    file.withObject("/networks/back");
    SERVICES.forEach(this::add);
    for (int i = 0; i < 8; i++) {
      edit();
    }
  }

  String text() {
    return Json.text(file);
  }

  /** Makes one edit, which may restart tasks, change something else, or change nothing. */
  void edit() {
    String name = pick(SERVICES);
    if (!(file.at("/services/" + name) instanceof ObjectNode service)) {
      add(name);
      return;
    }
    ObjectNode deploy = service.withObject("/deploy");
    String value = "v" + random.nextInt(3);
    switch (random.nextInt(15)) {
      case 0 -> service.put("image", "app:" + value);
      case 1 -> service.withObject("/environment").put(pick(List.of("A", "B")), value);
      case 2 -> service.withObject("/labels").put("container", value);
      case 3 -> deploy.withObject("/labels").put("service", value);
      case 4 -> {
        if (!deploy.has("mode")) {
          deploy.put("replicas", 1 + random.nextInt(3));
        }
      }
      case 5 -> file.withObject("/configs/site").put("content", value);
      case 6 -> file.withObject("/secrets/key").put("content", "secret-" + value);
      case 7 -> toggle(service, "configs", "site");
      case 8 -> toggle(service, "secrets", "key");
      case 9 -> toggle(service, "networks", pick(List.of("front", "back")));
      case 10 ->
          toggle(
              deploy.withObject("/placement"),
              "constraints",
              pick(List.of("node.role==worker", "node.role==manager", "node.hostname!=other")));
      case 11 ->
          deploy
              .withObject("/update_config")
              .put("order", pick(List.of("start-first", "stop-first")));
      case 12 -> deploy.withObject("/restart_policy").put("condition", "any");
      case 13 -> service.put("stop_grace_period", random.nextInt(2) + "s");
      default -> {
        if (file.path("services").size() > 1) {
          file.withObject("/services").remove(name);
        }
      }
    }
  }

  /** The mode follows from the name, because an update cannot change it. */
  private void add(String name) {
    ObjectNode service = file.withObject("/services/" + name).put("image", "app:v0");
    service
        .putArray(name.equals("a") ? "configs" : "secrets")
        .add(name.equals("a") ? "site" : "key");
    ObjectNode deploy = service.putObject("deploy");
    deploy.putObject("update_config").put("parallelism", 0).put("monitor", "1ms");
    if (name.equals("c")) {
      deploy.put("mode", "global");
    } else {
      deploy.put("replicas", 2);
    }
  }

  private static void toggle(ObjectNode parent, String list, String item) {
    if (parent.remove(list) == null) {
      parent.putArray(list).add(item);
    }
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
