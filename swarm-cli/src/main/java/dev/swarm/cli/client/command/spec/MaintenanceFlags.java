package dev.swarm.cli.client.command.spec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.model.spec.AutoRebalance;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.SystemService;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ServiceSpec;

/**
 * The service flags {@code --system} and {@code --rebalance-after}. They are stored as service
 * labels so that Docker's client can set them too.
 */
final class MaintenanceFlags {
  static final Flag SYSTEM =
      Flag.toggle(
          "system",
          "Run as a system service: global, kept on drained nodes, and removed only with --force");

  static final Flag REBALANCE_AFTER =
      Flag.value(
              "rebalance-after",
              "duration",
              "Move replicas to a new or returning node once it has been stable this long (\"5m\","
                  + " \"never\")")
          .withDefault("\"never\"");

  private MaintenanceFlags() {}

  static void apply(ParsedFlags parsedFlags, Annotations.Builder spec) {
    if (parsedFlags.has("system")) {
      SchedulingLabelFlags.setLabel(
          spec, SystemService.LABEL, parsedFlags.on("system") ? "true" : "");
    }
    parsedFlags
        .value("rebalance-after", MaintenanceFlags::delay)
        .ifPresent(delay ->
            SchedulingLabelFlags.setLabel(
                spec, AutoRebalance.LABEL, delay.equals("never") ? "" : delay));
  }

  /** Without the label, an embedded service may be rebalanced by default. */
  static void keepNever(ParsedFlags flags, ServiceSpec.Builder spec) {
    if (flags.has("rebalance-after")
        && flags.text("rebalance-after").equals("never")
        && EmbeddedService.isReplicated(spec.build())) {
      spec.getAnnotationsBuilder().putLabels(AutoRebalance.LABEL, "never");
    }
  }

  private static String delay(String text) {
    if (!AutoRebalance.isValid(text)) {
      throw new InvalidValueException(AutoRebalance.VALUES, text);
    }
    return text;
  }
}
