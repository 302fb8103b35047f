package dev.swarm.cli.client.command.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.core.spec.Defaults;
import dev.swarm.core.spec.OnDisconnect;
import dev.swarm.core.spec.RescheduleDelay;
import dev.swarm.core.text.DurationParser;
import dev.swarm.core.text.InvalidValueException;
import dev.swarm.core.text.NumberParser;
import java.util.List;
import java.util.Map;

/** Writes the update, rollback, restart, health check and resource flags into a service spec. */
public final class ServicePolicyFlagApplier {
  private final ParsedFlags parsedFlags;

  ServicePolicyFlagApplier(ParsedFlags parsedFlags) {
    this.parsedFlags = parsedFlags;
  }

  /**
   * Applies the {@code --update-*} or {@code --rollback-*} flags.
   *
   * @param word {@code update} or {@code rollback}
   * @param field the spec field to write
   */
  void updatePolicy(ObjectNode spec, String word, String field) {
    String[] names = {
      "parallelism", "delay", "monitor", "failure-action", "max-failure-ratio", "order"
    };
    for (int i = 0; i < names.length; i++) {
      names[i] = word + "-" + names[i];
    }
    if (!parsedFlags.hasAny(names)) {
      return;
    }
    boolean fresh = !spec.path(field).isObject();
    ObjectNode config = JsonFieldEditor.child(spec, field);
    if (fresh) {
      config
          .put("Parallelism", Defaults.UPDATE_PARALLELISM)
          .put("FailureAction", "pause")
          .put("Monitor", Defaults.UPDATE_MONITOR.toNanos())
          .put("MaxFailureRatio", 0)
          .put("Order", "stop-first");
    }
    parsedFlags
        .value(word + "-parallelism", NumberParser::uint)
        .ifPresent(n -> config.put("Parallelism", n));
    parsedFlags
        .value(word + "-delay", DurationParser::parseNanos)
        .ifPresent(n -> config.put("Delay", n));
    parsedFlags
        .value(word + "-monitor", DurationParser::parseNanos)
        .ifPresent(n -> config.put("Monitor", n));
    parsedFlags
        .value(word + "-max-failure-ratio", NumberParser::ratio)
        .ifPresent(n -> config.put("MaxFailureRatio", n));
    text(word + "-failure-action", config, "FailureAction");
    text(word + "-order", config, "Order");
  }

  void restartPolicy(ObjectNode template) {
    if (!parsedFlags.hasAny(
        "restart-condition", "restart-delay", "restart-max-attempts", "restart-window")) {
      return;
    }
    boolean fresh = !template.path("RestartPolicy").isObject();
    ObjectNode policy = JsonFieldEditor.child(template, "RestartPolicy");
    if (fresh) {
      policy
          .put("Condition", "any")
          .put("Delay", Defaults.RESTART_DELAY.toNanos())
          .put("MaxAttempts", 0);
    }
    text("restart-condition", policy, "Condition");
    parsedFlags
        .value("restart-delay", DurationParser::parseNanos)
        .ifPresent(n -> policy.put("Delay", n));
    parsedFlags
        .value("restart-max-attempts", NumberParser::uint)
        .ifPresent(n -> policy.put("MaxAttempts", n));
    parsedFlags
        .value("restart-window", DurationParser::parseNanos)
        .ifPresent(n -> policy.put("Window", n));
  }

  void health(ObjectNode container) {
    boolean some =
        parsedFlags.hasAny(
            "health-cmd",
            "health-interval",
            "health-retries",
            "health-start-interval",
            "health-start-period",
            "health-timeout");
    if (parsedFlags.on("no-healthcheck")) {
      if (some) {
        throw UsageError.conflict("--no-healthcheck and --health-… contradict each other");
      }
      container.putObject("Healthcheck").putArray("Test").add("NONE");
      return;
    }
    if (!some && !parsedFlags.has("no-healthcheck")) {
      return;
    }
    ObjectNode health = JsonFieldEditor.child(container, "Healthcheck");
    if (health.path("Test").path(0).asText().equals("NONE")) {
      health.remove("Test");
    }
    duration("health-interval", health, "Interval");
    duration("health-timeout", health, "Timeout");
    duration("health-start-period", health, "StartPeriod");
    duration("health-start-interval", health, "StartInterval");
    parsedFlags
        .value("health-retries", NumberParser::uint)
        .ifPresent(n -> health.put("Retries", n));
    if (parsedFlags.has("health-cmd")) {
      if (parsedFlags.text("health-cmd").isEmpty()) {
        health.remove("Test");
      } else {
        health.putArray("Test").add("CMD-SHELL").add(parsedFlags.text("health-cmd"));
      }
    }
  }

  void resources(ObjectNode template) {
    if (parsedFlags.hasAny("limit-cpu", "limit-memory", "limit-pids")) {
      ObjectNode limits =
          JsonFieldEditor.child(JsonFieldEditor.child(template, "Resources"), "Limits");
      parsedFlags
          .value("limit-cpu", NumberParser::nanoCpus)
          .ifPresent(n -> limits.put("NanoCPUs", n));
      parsedFlags
          .value("limit-memory", NumberParser::bytes)
          .ifPresent(n -> limits.put("MemoryBytes", n));
      parsedFlags.value("limit-pids", NumberParser::uint).ifPresent(n -> limits.put("Pids", n));
    }
    if (parsedFlags.hasAny("reserve-cpu", "reserve-memory")) {
      ObjectNode reserved =
          JsonFieldEditor.child(JsonFieldEditor.child(template, "Resources"), "Reservations");
      parsedFlags
          .value("reserve-cpu", NumberParser::nanoCpus)
          .ifPresent(n -> reserved.put("NanoCPUs", n));
      parsedFlags
          .value("reserve-memory", NumberParser::bytes)
          .ifPresent(n -> reserved.put("MemoryBytes", n));
    }
    parsedFlags
        .value("memory-swap", NumberParser::bytesOrUnlimited)
        .ifPresent(n -> JsonFieldEditor.child(template, "Resources").put("SwapBytes", n));
    parsedFlags
        .value("memory-swappiness", NumberParser::signed)
        .ifPresent(n -> JsonFieldEditor.child(template, "Resources").put("MemorySwappiness", n));
  }

  private void duration(String flag, ObjectNode node, String field) {
    parsedFlags.value(flag, DurationParser::parseNanos).ifPresent(n -> node.put(field, n));
  }

  private void text(String flag, ObjectNode node, String field) {
    if (parsedFlags.has(flag)) {
      node.put(field, parsedFlags.text(flag));
    }
  }

  /**
   * Applies {@code --on-disconnect}: whether tasks stop when their node loses contact with the
   * managers. It is stored as a label of the service or the swarm, which Docker's client keeps in
   * an update.
   */
  static void onDisconnect(ParsedFlags parsedFlags, ObjectNode spec) {
    switch (parsedFlags.text("on-disconnect")) {
      case "" -> {}
      case "run" -> JsonFieldEditor.editMap(spec, "Labels", List.of(OnDisconnect.LABEL), Map.of());
      case String stop -> JsonFieldEditor.setMap(spec, "Labels", Map.of(OnDisconnect.LABEL, stop));
    }
  }

  /**
   * Applies {@code --reschedule-after}: how long to wait before replacing the tasks of a node that
   * is down. It is stored as a service label so that Docker's client can set it too.
   */
  public static void rescheduleAfter(ParsedFlags parsedFlags, ObjectNode spec) {
    switch (parsedFlags
        .value("reschedule-after", ServicePolicyFlagApplier::rescheduleDelay)
        .orElse("")) {
      case "" -> {}
      case "default" ->
          JsonFieldEditor.editMap(spec, "Labels", List.of(RescheduleDelay.LABEL), Map.of());
      case String delay ->
          JsonFieldEditor.setMap(spec, "Labels", Map.of(RescheduleDelay.LABEL, delay));
    }
  }

  private static String rescheduleDelay(String text) {
    if (!text.equals("default") && RescheduleDelay.parse(text).isEmpty()) {
      throw new InvalidValueException(
          "never, default, or a duration up to 8760h such as 30s or 10m", text);
    }
    return text;
  }
}
