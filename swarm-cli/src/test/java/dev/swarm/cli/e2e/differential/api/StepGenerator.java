package dev.swarm.cli.e2e.differential.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Function;

/** Chooses a seed's next step. The objects that exist are the same on both sides by then. */
final class StepGenerator {
  private final Random random;
  private final String prefix;
  private final ServiceSteps services;
  private final ApiSide docker;

  StepGenerator(long seed, ApiSide docker, ApiSide swarm) {
    this.docker = docker;
    // Nearby seeds would start with the same choices.
    random = new Random(new SplittableRandom(seed).nextLong());
    prefix = "s" + seed + "_";
    services = new ServiceSteps(random, prefix, 20_000 + (int) (seed % 10_000), docker, swarm);
  }

  /** Returns the beginning of the names of all objects of this seed. */
  String prefix() {
    return prefix;
  }

  Step next() {
    // Services can use a secret, config or network only if it exists.
    for (String kind : List.of("secret", "config", "network")) {
      if (random.nextInt(3) == 0 && docker.find("/" + kind + "s/" + prefix + kind).isEmpty()) {
        return kind.equals("network") ? createNetwork() : createData(kind);
      }
    }
    int dice = random.nextInt(100);
    if (dice < 70) {
      return services.next();
    }
    if (dice < 86) {
      return data(random.nextBoolean() ? "secret" : "config");
    }
    return dice < 93 ? network() : node();
  }

  private Step data(String kind) {
    String name = prefix + kind;
    String path = "/" + kind + "s/" + name;
    String value = "v" + random.nextInt(3);
    return switch (random.nextInt(9)) {
      case 0 -> createData(kind);
      case 1, 2, 3 -> new Step("remove " + name, side -> side.delete(path));
      case 4 -> Updates.of("label " + value, path, it -> it.withObject("/Labels").put("a", value));
      case 5 -> Updates.of("change the data", path, it -> it.put("Data", "Yg=="));
      case 6 -> Updates.repeated("change nothing", path, _ -> {});
      case 7 -> Updates.stale(path);
      default -> Updates.of("change nothing", path, _ -> {});
    };
  }

  private Step createData(String kind) {
    ObjectNode spec =
        JsonNodeFactory.instance.objectNode().put("Name", prefix + kind).put("Data", "YQ==");
    return new Step("create " + prefix + kind, side -> side.post("/" + kind + "s/create", spec));
  }

  private Step network() {
    String name = prefix + "network";
    return random.nextInt(3) == 0
        ? createNetwork()
        : new Step("remove " + name, side -> side.delete("/networks/" + name));
  }

  private Step createNetwork() {
    ObjectNode spec =
        JsonNodeFactory.instance
            .objectNode()
            .put("Name", prefix + "network")
            .put("Driver", "overlay")
            .put("Attachable", random.nextBoolean())
            .put("Internal", random.nextInt(4) == 0);
    return new Step("create " + spec, side -> side.post("/networks/create", spec));
  }

  private Step node() {
    String availability = List.of("active", "pause", "drain", "asleep").get(random.nextInt(4));
    String value = "v" + random.nextInt(3);
    Function<String, Step> update =
        switch (random.nextInt(5)) {
          case 0 ->
              path -> Updates.of(availability, path, it -> it.put("Availability", availability));
          case 1 ->
              path ->
                  Updates.of(
                      "label " + value, path, it -> it.withObject("/Labels").put("a", value));
          case 2 -> path -> Updates.repeated("change nothing", path, _ -> {});
          case 3 -> Updates::stale;
          default -> path -> Updates.of("change nothing", path, _ -> {});
        };
    return new Step(
        update.apply("/nodes/worker").description(),
        true,
        side -> update.apply("/nodes/" + side.workerId()).action().apply(side));
  }
}
