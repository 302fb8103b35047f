package dev.swarm.cli.client.command.spec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.spec.VolumeAccessNames;
import docker.swarmkit.v1.Topology;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeSpec;
import docker.swarmkit.v1.VolumeSpec.VolumeAvailability;
import java.util.List;
import java.util.TreeMap;

/** Builds a cluster volume's spec from the flags of {@code volume create}. */
public final class ClusterVolumeFlags {
  public static final Flag AVAILABILITY =
      Flag.value(
              "availability",
              "string",
              "\"active\", \"pause\" (no new tasks) or \"drain\" (also stops its tasks)")
          .withChoices("active", "pause", "drain")
          .withDefault("\"active\"");

  private ClusterVolumeFlags() {}

  public static List<Flag> all() {
    return List.of(
        Flag.value("driver", "string", "CSI plugin that provides the volume (required)")
            .withLetter('d'),
        Flag.list("opt", "map", "Driver options (\"key=value\")").withLetter('o'),
        Flag.list("label", "list", "Volume labels (\"key=value\")"),
        Flag.value("group", "string", "Group from which a mount of group:NAME takes any volume"),
        Flag.value("scope", "string", "How many nodes may use the volume: \"single\" or \"multi\"")
            .withChoices("single", "multi")
            .withDefault("\"single\""),
        Flag.value(
                "sharing",
                "string",
                "How tasks share the volume: \"none\", \"readonly\", \"onewriter\" or \"all\"")
            .withChoices("none", "readonly", "onewriter", "all")
            .withDefault("\"none\""),
        AVAILABILITY,
        Flag.value("type", "string", "Access type; \"block\" is not supported")
            .withChoices("mount", "block")
            .withDefault("\"mount\""),
        Flag.list("secret", "map", "Secret to pass to the driver (\"key=secret\")"),
        Flag.value("required-bytes", "bytes", "Minimum size"),
        Flag.value("limit-bytes", "bytes", "Maximum size"),
        Flag.list(
            "topology-required",
            "list",
            "Topology that must reach the volume, or one of several (\"region=eu,zone=a\")"),
        Flag.list("topology-preferred", "list", "Topology to prefer, best first"));
  }

  public static VolumeSpec spec(ParsedFlags flags, String name) {
    if (flags.text("driver").isEmpty()) {
      throw UsageError.conflict(
          "'swarm volume create' requires --driver with a CSI plugin; a node creates a local"
              + " volume when a task first mounts it");
    }
    VolumeSpec.Builder spec =
        VolumeSpec.newBuilder()
            .setGroup(flags.text("group"))
            .setAccessMode(accessMode(flags))
            .setAvailability(availability(flags));
    spec.getAnnotationsBuilder()
        .setName(name)
        .putAllLabels(TextSplitter.map(flags.values("label", FlagValueParsers::label)));
    spec.getDriverBuilder()
        .setName(flags.text("driver"))
        .putAllOptions(TextSplitter.map(flags.values("opt", FlagValueParsers::label)));
    new TreeMap<>(TextSplitter.map(flags.values("secret", ClusterVolumeFlags::pair)))
        .forEach((key, secret) -> spec.addSecretsBuilder().setKey(key).setSecret(secret));
    spec.getCapacityRangeBuilder()
        .setRequiredBytes(flags.value("required-bytes", NumberParser::bytes).orElse(0L))
        .setLimitBytes(flags.value("limit-bytes", NumberParser::bytes).orElse(0L));
    spec.getAccessibilityRequirementsBuilder()
        .addAllRequisite(flags.values("topology-required", ClusterVolumeFlags::topology))
        .addAllPreferred(flags.values("topology-preferred", ClusterVolumeFlags::topology));
    return spec.build();
  }

  public static VolumeAvailability availability(ParsedFlags flags) {
    return FlagValueParsers.choice(
        "--availability", flags.text("availability"), VolumeAvailability.ACTIVE);
  }

  private static VolumeAccessMode accessMode(ParsedFlags flags) {
    VolumeAccessMode.Builder mode = VolumeAccessMode.newBuilder();
    flags.value("scope", VolumeAccessNames::scope).ifPresent(mode::setScope);
    flags.value("sharing", VolumeAccessNames::sharing).ifPresent(mode::setSharing);
    return flags.value("type", ClusterVolumeFlags::isBlock).orElse(false)
        ? mode.setBlock(VolumeAccessMode.BlockVolume.getDefaultInstance()).build()
        : mode.setMount(VolumeAccessMode.MountVolume.getDefaultInstance()).build();
  }

  private static boolean isBlock(String type) {
    if (!type.equals("mount") && !type.equals("block")) {
      throw new InvalidValueException("mount", type);
    }
    return type.equals("block");
  }

  private static Topology topology(String text) {
    return Topology.newBuilder()
        .putAllSegments(
            TextSplitter.map(
                TextSplitter.csv(text).stream().map(ClusterVolumeFlags::pair).toList()))
        .build();
  }

  private static String pair(String text) {
    TextSplitter.Pair pair = TextSplitter.pair(text);
    if (pair.key().isBlank() || pair.value().isEmpty()) {
      throw new InvalidValueException("KEY=VALUE", text);
    }
    return text;
  }
}
