package dev.swarm.cli.e2e.differential.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;

/** Chooses requests and commands for a seed's services, one of which belongs to a stack. */
final class ServiceSteps {
  private final Random random;
  private final String prefix;
  private final int port;
  private final ApiSide docker;
  private final ApiSide swarm;
  private final String stackFailureAction;
  private boolean stackCrashes;

  ServiceSteps(Random random, String prefix, int port, ApiSide docker, ApiSide swarm) {
    this.random = random;
    this.prefix = prefix;
    this.port = port;
    this.docker = docker;
    this.swarm = swarm;
    stackFailureAction = failureAction();
  }

  private String choose(String... values) {
    return values[random.nextInt(values.length)];
  }

  private String failureAction() {
    return choose("pause", "continue", "rollback");
  }

  Step next() {
    if (random.nextInt(7) == 0) {
      return deploy();
    }
    String name = prefix + choose("web", "web", "web", "other");
    Optional<JsonNode> service = docker.find("/services/" + name);
    int dice = random.nextInt(100);
    if (service.isEmpty() ? dice < 90 : dice < 3) {
      return create(name);
    }
    if (service.isEmpty() || dice < 7) {
      return new Step("remove " + name, side -> side.delete("/services/" + name));
    }
    if (dice < 22 && hasSameTarget(name)) {
      return random.nextBoolean()
          ? Updates.rollback("/services/" + name)
          : cli("service", "rollback", "-q", name);
    }
    return dice < 45
        ? command(name, service.get().path("Spec"))
        : update(name, service.get().path("Spec"));
  }

  /** The sides would part for a documented reason: see {@link KnownDifference#ROLLBACK_TARGET}. */
  private boolean hasSameTarget(String name) {
    JsonNode theirs = docker.get("/services/" + name).path("PreviousSpec");
    JsonNode ours = swarm.get("/services/" + name).path("PreviousSpec");
    return !ServiceSpecs.crashes(theirs) || theirs.equals(ours);
  }

  private Step create(String name) {
    String mode =
        choose("Replicated", "Replicated", "Replicated", "Global", "ReplicatedJob", "GlobalJob");
    String action = failureAction();
    String order = choose("stop-first", "stop-first", "start-first");
    boolean crashing = random.nextInt(6) == 0;
    ObjectNode spec = ServiceSpecs.of(name, mode, action, order);
    ServiceSpecs.setCrashing(spec, crashing);
    return new Step(
        "create %s: %s, %s, %s, crashing %s".formatted(name, mode, action, order, crashing),
        side -> side.post("/services/create", spec));
  }

  private Step update(String name, JsonNode spec) {
    String path = "/services/" + name;
    int number = random.nextInt(3);
    boolean crashing = ServiceSpecs.crashes(spec);
    return switch (random.nextInt(crashing ? 22 : 19)) {
      case 0, 1, 2 -> Updates.of("change nothing", path, _ -> {});
      case 3 -> Updates.repeated("change nothing", path, _ -> {});
      case 4 -> Updates.stale(path);
      case 5 -> Updates.repeated("variable " + number, path, it -> setVariable(it, number));
      case 6 -> Updates.of("variable " + number, path, it -> setVariable(it, number));
      case 7 ->
          Updates.of(
              "label " + number, path, it -> it.withObject("/Labels").put("a", "v" + number));
      case 8, 9 -> Updates.of("scale to " + number, path, it -> ServiceSpecs.scale(it, number));
      case 10 ->
          Updates.of(
              "force " + number,
              path,
              it -> it.withObject("/TaskTemplate").put("ForceUpdate", number));
      case 11 -> toggleFile(path, "Secret", prefix + "secret");
      case 12 -> toggleFile(path, "Config", prefix + "config");
      case 13 ->
          Updates.of(
              "toggle the network", path, it -> ServiceSpecs.toggleNetwork(it, prefix + "network"));
      case 14 -> Updates.of("toggle the port", path, it -> ServiceSpecs.togglePort(it, port));
      case 15 -> invalid(path);
      default ->
          Updates.of("crashing " + !crashing, path, it -> ServiceSpecs.setCrashing(it, !crashing));
    };
  }

  private static void setVariable(ObjectNode spec, int value) {
    ServiceSpecs.container(spec).putArray("Env").add("A=" + value);
  }

  private Step toggleFile(String path, String kind, String name) {
    String objects = "/" + kind.toLowerCase(Locale.ROOT) + "s/";
    return Updates.withSide(
        "toggle " + name,
        path,
        (side, spec) ->
            ServiceSpecs.toggleFile(
                spec,
                kind,
                name,
                side.find(objects + name).map(it -> it.path("ID").asText()).orElse("missing")));
  }

  private Step invalid(String path) {
    return switch (random.nextInt(3)) {
      case 0 -> Updates.of("rename", path, it -> it.put("Name", prefix + "renamed"));
      case 1 -> Updates.of("no image", path, it -> ServiceSpecs.container(it).put("Image", ""));
      default ->
          Updates.of(
              "another mode",
              path,
              it -> {
                boolean global = it.path("Mode").has("Global");
                it.putObject("Mode").putObject(global ? "Replicated" : "Global");
              });
    };
  }

  private Step command(String name, JsonNode spec) {
    List<String> words = new ArrayList<>(List.of("service", "update", "-q", "--no-resolve-image"));
    boolean crashing = !ServiceSpecs.crashes(spec);
    switch (random.nextInt(6)) {
      case 0 -> words.add("--env-add=A=" + random.nextInt(3));
      case 1 -> words.add("--replicas=" + (1 + random.nextInt(2)));
      case 2, 3 -> {
        words.add("--args=sh -c '" + ServiceSpecs.script(spec, crashing) + "'");
        if (!ServiceSpecs.isJob(spec)) {
          long millis = ServiceSpecs.monitor(crashing).toMillis();
          words.addAll(
              List.of("--update-monitor=" + millis + "ms", "--rollback-monitor=" + millis + "ms"));
        }
      }
      default -> words.add("--image=busybox:latest"); // as an image updater does
    }
    words.add(name);
    return cli(words.toArray(String[]::new));
  }

  private Step cli(String... words) {
    return new Step(
        "docker " + String.join(" ", words), side -> side.docker(prefix, List.of(words)));
  }

  /** Half of the deploys repeat the last file, as a retry in CI does. */
  private Step deploy() {
    stackCrashes ^= random.nextBoolean();
    String text = stackFile();
    String stack = prefix.replace("_", "");
    return new Step(
        "docker stack deploy: %s, crashing %s".formatted(stackFailureAction, stackCrashes),
        side ->
            side.docker(
                prefix,
                List.of(
                    "stack",
                    "deploy",
                    "--detach=false",
                    "--quiet",
                    "--resolve-image=never",
                    "--compose-file=" + side.file(stack + ".yaml", text),
                    stack)));
  }

  private String stackFile() {
    // In Docker, the task that a rollback restores can wait for the failed task's restart delay.
    boolean isRolledBack =
        stackCrashes
            && stackFailureAction.equals("rollback")
            && docker
                .find("/services/" + prefix + "stacked")
                .filter(service -> !ServiceSpecs.crashes(service.path("Spec")))
                .isPresent();
    return """
    services:
      stacked:
        image: busybox:latest
        command: [sh, -c, '%1$s']
        stop_signal: SIGKILL
        networks: [host]
        deploy:
          placement: {constraints: [node.role==manager]}
          restart_policy: {delay: %4$s}
          update_config: {monitor: %2$dms, failure_action: %3$s}
          rollback_config: {monitor: %2$dms}
    networks:
      host: {external: true}
    """
        .formatted(
            ServiceSpecs.script(MissingNode.getInstance(), stackCrashes),
            ServiceSpecs.monitor(stackCrashes).toMillis(),
            stackFailureAction,
            isRolledBack ? "1s" : "1h");
  }
}
