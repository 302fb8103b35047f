package dev.swarm.cli.client.command.spec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.model.spec.CanaryPolicy;
import docker.swarmkit.v1.Annotations;
import java.util.List;

/**
 * The service flags {@code --update-canary} and {@code --update-promote-after}. They are stored as
 * service labels so that Docker's client can set them too.
 */
final class CanaryFlags {
  static final List<Flag> ALL =
      List.of(
          Flag.value(
              "update-canary",
              "number",
              "Start this many new tasks beside the old ones, and wait for 'service promote'"
                  + " (default 0)"),
          Flag.value(
                  "update-promote-after",
                  "duration",
                  "Promote canaries once they have been healthy this long (\"10m\", \"never\")")
              .withDefault("\"never\""));

  private CanaryFlags() {}

  static void apply(ParsedFlags flags, Annotations.Builder spec) {
    flags
        .value("update-canary", CanaryFlags::count)
        .ifPresent(count -> SchedulingLabelFlags.setLabel(spec, CanaryPolicy.COUNT_LABEL, count));
    flags
        .value("update-promote-after", CanaryFlags::delay)
        .ifPresent(delay -> SchedulingLabelFlags.setLabel(spec, CanaryPolicy.PROMOTE_LABEL, delay));
  }

  private static String count(String text) {
    if (!CanaryPolicy.isCount(text)) {
      throw new InvalidValueException(CanaryPolicy.COUNT_VALUES, text);
    }
    return Integer.parseInt(text) == 0 ? "" : text;
  }

  private static String delay(String text) {
    if (!CanaryPolicy.isDelay(text)) {
      throw new InvalidValueException(CanaryPolicy.PROMOTE_VALUES, text);
    }
    return text.equals("never") ? "" : text;
  }
}
