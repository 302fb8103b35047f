package dev.swarm.cli.client.command.spec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.model.spec.MultipleWriters;
import docker.swarmkit.v1.Annotations;

/** The flags that decide what happens to a service's data, which several commands share. */
public final class VolumeFlags {
  public static final Flag LEAVE =
      Flag.toggle(
          "leave-volumes",
          "Let tasks start without their data if a constraint excludes its node or a mount is"
              + " removed");

  public static final Flag MOVE =
      Flag.toggle(
          "move-volumes",
          "Move local volumes to where the tasks can run (the default for a new constraint)");

  public static final Flag MULTIPLE_WRITERS =
      Flag.toggle(
          "multiple-writers",
          "Let several tasks write the same volume or host path at the same time (=false to undo)");

  private VolumeFlags() {}

  /** Sets or removes the label of {@code --multiple-writers}, if that flag is given. */
  public static void applyMultipleWriters(ParsedFlags flags, Annotations.Builder service) {
    if (flags.has("multiple-writers")) {
      SchedulingLabelFlags.setLabel(
          service, MultipleWriters.LABEL, flags.on("multiple-writers") ? "true" : "");
    }
  }
}
