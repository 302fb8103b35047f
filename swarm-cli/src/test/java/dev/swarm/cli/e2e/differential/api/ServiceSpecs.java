package dev.swarm.cli.e2e.differential.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;

/** Builds and edits the JSON of service specs whose tasks are healthy, or crash when they start. */
final class ServiceSpecs {
  /**
   * A task that exits sooner may or may not be seen running, which decides a start-first update.
   */
  static final String CRASH = "sleep 1; exit 1";

  static final String SCRIPT = "/TaskTemplate/ContainerSpec/Args/2";

  private static final String CONTAINER = "/TaskTemplate/ContainerSpec";

  /** Long enough for a busy machine to report a crash within it. */
  private static final Duration CRASH_MONITOR = Duration.ofSeconds(8);

  private static final Duration HEALTHY_MONITOR = Duration.ofMillis(500);

  /** A restart that races with an update gives different results from one run to the next. */
  private static final Duration RESTART_DELAY = Duration.ofHours(1);

  private ServiceSpecs() {}

  /**
   * Returns the spec of a healthy service.
   *
   * @param mode a key of the spec's {@code Mode}
   */
  static ObjectNode of(String name, String mode, String failureAction, String order) {
    ObjectNode spec = JsonNodeFactory.instance.objectNode().put("Name", name);
    spec.putObject("Labels");
    container(spec).put("Image", "busybox:latest").put("StopSignal", "SIGKILL");
    spec.withArray("/TaskTemplate/Placement/Constraints").add("node.role==manager");
    spec.withObject("/Mode/" + mode);
    scale(spec, 1);
    spec.withObject("/TaskTemplate/RestartPolicy")
        .put("Condition", isJob(spec) ? "on-failure" : "any")
        .put("Delay", RESTART_DELAY.toNanos());
    if (!isJob(spec)) {
      spec.putObject("UpdateConfig").put("FailureAction", failureAction).put("Order", order);
      spec.putObject("RollbackConfig").put("FailureAction", "pause").put("Order", order);
    }
    setCrashing(spec, false);
    return spec;
  }

  static boolean isJob(JsonNode spec) {
    return spec.path("Mode").has("ReplicatedJob") || spec.path("Mode").has("GlobalJob");
  }

  static boolean crashes(JsonNode spec) {
    return crashesIn(spec.path("TaskTemplate"));
  }

  static boolean crashesIn(JsonNode taskSpec) {
    return taskSpec.at("/ContainerSpec/Args/2").asText().equals(CRASH);
  }

  static String script(JsonNode spec, boolean crashing) {
    String healthy = isJob(spec) ? "true" : "sleep 9999";
    return crashing ? CRASH : healthy;
  }

  static Duration monitor(boolean crashing) {
    return crashing ? CRASH_MONITOR : HEALTHY_MONITOR;
  }

  static void setCrashing(ObjectNode spec, boolean crashing) {
    container(spec).putArray("Args").add("sh").add("-c").add(script(spec, crashing));
    if (!isJob(spec)) {
      spec.withObject("/UpdateConfig").put("Monitor", monitor(crashing).toNanos());
      spec.withObject("/RollbackConfig").put("Monitor", monitor(crashing).toNanos());
    }
  }

  /** Does nothing in a global mode. */
  static void scale(ObjectNode spec, int count) {
    if (spec.path("Mode").has("Replicated")) {
      spec.withObject("/Mode/Replicated").put("Replicas", count);
    } else if (spec.path("Mode").has("ReplicatedJob")) {
      spec.withObject("/Mode/ReplicatedJob")
          .put("MaxConcurrent", 2)
          .put("TotalCompletions", Math.max(count, 1));
    }
  }

  static ObjectNode container(ObjectNode spec) {
    return spec.withObject(CONTAINER);
  }

  /**
   * Mounts a secret or config, or unmounts the one that the spec has.
   *
   * @param kind {@code Secret} or {@code Config}
   */
  static void toggleFile(ObjectNode spec, String kind, String name, String id) {
    if (container(spec).remove(kind + "s") == null) {
      container(spec)
          .putArray(kind + "s")
          .addObject()
          .put(kind + "ID", id)
          .put(kind + "Name", name)
          .putObject("File")
          .put("Name", name)
          .put("UID", "0")
          .put("GID", "0")
          .put("Mode", 292);
    }
  }

  static void toggleNetwork(ObjectNode spec, String name) {
    ObjectNode task = spec.withObject("/TaskTemplate");
    if (task.remove("Networks") == null) {
      task.putArray("Networks").addObject().put("Target", name);
    }
  }

  static void togglePort(ObjectNode spec, int published) {
    ObjectNode endpoint = spec.withObject("/EndpointSpec");
    if (endpoint.remove("Ports") == null) {
      endpoint.putArray("Ports").addObject().put("TargetPort", 80).put("PublishedPort", published);
    }
  }
}
