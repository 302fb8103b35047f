package dev.swarm.compose.file;

import dev.swarm.compose.yaml.ComposeSchema;
import dev.swarm.compose.yaml.ComposeValueSchemas;
import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.YamlMappingSchema;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.ScalarType;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Validates a Compose service's {@code volumes} and converts them to the long syntax. A mount
 * option that is not applied causes a warning, because Docker deploys such a file. A misspelled
 * {@code ro} fails the deploy instead.
 */
final class ComposeVolumeSchema {
  static final ComposeSchema VOLUMES = ComposeValueSchemas.list(ComposeVolumeSchema::read);

  private static final Set<String> PROPAGATIONS =
      Set.of("rprivate", "private", "rshared", "shared", "rslave", "slave");

  /** The consistency modes tune Docker Desktop's file sharing, and never affect a Linux host. */
  private static final Set<String> DEFAULTS = Set.of("rw", "consistent", "cached", "delegated");

  private static final Pattern MEANS_READ_ONLY =
      Pattern.compile("(?i)(.*[;. ])?(r[o0]?|read[-_ ]?only)(=(true|1))?([;. ].*)?");

  private static final YamlMappingSchema LONG =
      new YamlMappingSchema()
          .field(
              "type",
              ComposeValueSchemas.oneOf("volume", "bind", "tmpfs", "npipe", "cluster", "image"))
          .field("source", ComposeValueSchemas.TEXT)
          .field("target", ComposeValueSchemas.TEXT)
          .field("read_only", ComposeValueSchemas.BOOLEAN)
          .field("consistency", ComposeValueSchemas.TEXT)
          .field(
              "bind",
              new YamlMappingSchema()
                  .field("propagation", ComposeValueSchemas.TEXT)
                  .field("create_host_path", ComposeValueSchemas.BOOLEAN)
                  .unsupported("selinux", "recursive"))
          .field(
              "volume",
              new YamlMappingSchema()
                  .field("nocopy", ComposeValueSchemas.BOOLEAN)
                  .field("subpath", ComposeValueSchemas.TEXT)
                  .unsupported("labels"))
          .field("image", new YamlMappingSchema().field("subpath", ComposeValueSchemas.TEXT))
          .field("cluster", new YamlMappingSchema())
          .field(
              "tmpfs",
              new YamlMappingSchema()
                  .field("size", ComposeValueSchemas.BYTES)
                  .field("mode", ComposeValueSchemas.INTEGER));

  private ComposeVolumeSchema() {}

  private static YamlValue read(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    if (yamlValue instanceof Scalar) {
      return shortSyntax(
          (Scalar) ComposeValueSchemas.TEXT.read(yamlValue, composeWarnings), composeWarnings);
    }
    Mapping volume = LONG.read(yamlValue, composeWarnings);
    for (String needed : List.of("type", "target")) {
      if (volume.get(needed).isEmpty()) {
        throw volume.position().error("\"" + needed + ":\" is missing");
      }
    }
    if (volume.text("source").orElse("").isEmpty()) {
      Mapping options = volume.child("volume");
      if (options.on("nocopy") || options.get("subpath").isPresent()) {
        ignore(options, "nocopy and subpath need a named volume", composeWarnings);
      }
    }
    return volume;
  }

  /** Reads a service's {@code tmpfs}. The conversion to mounts rejects unknown options. */
  static YamlValue tmpfs(YamlValue yamlValue, ComposeWarnings warnings) {
    Sequence entries = (Sequence) ComposeValueSchemas.TEXT_OR_TEXTS.read(yamlValue, warnings);
    for (YamlValue entry : entries.items()) {
      String text = ((Scalar) entry).text();
      checkConflicts(
          entry, List.of(text.substring(text.indexOf(':') + 1).split(",", -1)), warnings);
    }
    return entries;
  }

  /** Converts a volume string, {@code [source:]target[:options]}, to Compose's long syntax. */
  private static Mapping shortSyntax(Scalar scalar, ComposeWarnings warnings) {
    List<String> parts = new ArrayList<>(Arrays.asList(scalar.text().split(":", -1)));
    joinDrives(parts);
    SourcePosition sourcePosition = scalar.position();
    if (parts.size() > 3 || parts.contains("")) {
      throw sourcePosition.error(
          "invalid volume \""
              + scalar.text()
              + "\": write source:target or source:target:options, as in \"data:/data:ro\"");
    }
    String target = parts.get(Math.min(1, parts.size() - 1));
    if (target.matches(".*[,; ]ro")) {
      refuseWritable(scalar, "\"ro\" is part of the path \"" + target + "\"", warnings);
    }
    if (parts.size() == 1) {
      return Mapping.empty(sourcePosition)
          .with("type", Scalar.text(sourcePosition, "volume"))
          .with("target", Scalar.text(sourcePosition, target));
    }
    String source = parts.getFirst();
    Mapping volume =
        Mapping.empty(sourcePosition)
            .with("type", Scalar.text(sourcePosition, isPath(source) ? "bind" : "volume"))
            .with("source", Scalar.text(sourcePosition, source))
            .with("target", Scalar.text(sourcePosition, target));
    return parts.size() == 3
        ? options(volume, List.of(parts.get(2).split(",", -1)), warnings)
        : volume;
  }

  /** Rejoins Windows paths such as {@code C:\data} that were split at the colon. */
  private static void joinDrives(List<String> parts) {
    for (int i = 0; i + 1 < parts.size(); i++) {
      if (parts.get(i).matches("[a-zA-Z]") && parts.get(i + 1).matches("[\\\\/].*")) {
        parts.set(i, parts.get(i) + ":" + parts.remove(i + 1));
      }
    }
  }

  private static boolean isPath(String source) {
    return source.matches("[./~\\\\].*|[a-zA-Z]:[\\\\/].*");
  }

  /**
   * Adds a volume string's options to {@code volume}: {@code ro}, {@code nocopy} and bind
   * propagation modes.
   */
  private static Mapping options(Mapping volume, List<String> options, ComposeWarnings warnings) {
    Mapping result = volume;
    SourcePosition sourcePosition = volume.position();
    Scalar yes = new Scalar(sourcePosition, ScalarType.BOOLEAN, "true", false);
    for (String option : options) {
      if (option.equals("ro")) {
        result = result.with("read_only", yes);
      } else if (option.equals("nocopy")) {
        result = result.with("volume", Mapping.empty(sourcePosition).with("nocopy", yes));
      } else if (PROPAGATIONS.contains(option)) {
        Scalar propagation = Scalar.text(sourcePosition, option);
        result =
            result.with("bind", Mapping.empty(sourcePosition).with("propagation", propagation));
      } else if (option.equalsIgnoreCase("z")) {
        ignore(
            volume,
            "option \"" + option + "\": a swarm does not relabel mounts for SELinux",
            warnings);
      } else if (MEANS_READ_ONLY.matcher(option).matches() && !options.contains("ro")) {
        refuseWritable(volume, "the option \"" + option + "\" is unknown", warnings);
      } else if (!DEFAULTS.contains(option)) {
        ignore(
            volume,
            "unknown option \"%s\"; the mount is %s. Use ro, rw, nocopy or a propagation mode such as rslave"
                .formatted(option, options.contains("ro") ? "read-only" : "writable"),
            warnings);
      }
    }
    checkConflicts(volume, options, warnings);
    return result;
  }

  /** Warns about each option that another one overrides: {@code ro} wins, otherwise the last. */
  private static void checkConflicts(
      YamlValue mount, List<String> options, ComposeWarnings warnings) {
    Map<String, String> applied = new HashMap<>();
    options.forEach(option ->
        applied.merge(setting(option), option, (old, next) -> old.equals("ro") ? old : next));
    for (String option : options) {
      String winner = applied.getOrDefault(setting(option), option);
      if (!winner.equals(option)) {
        ignore(
            mount,
            "option \"%s\" conflicts with \"%s\", which applies".formatted(option, winner),
            warnings);
      }
    }
  }

  /** Returns the same key for options that exclude each other. */
  private static String setting(String option) {
    if (option.startsWith("size=") || option.startsWith("mode=")) {
      return option.substring(0, option.indexOf('=') + 1);
    }
    if (PROPAGATIONS.contains(option)) {
      return "private";
    }
    return option.equals("rw") ? "ro" : option;
  }

  private static void refuseWritable(YamlValue mount, String reason, ComposeWarnings warnings) {
    warnings.refuse(
        mount,
        mount.position().describe(reason + ", so the mount would be writable; write \":ro\""));
  }

  private static void ignore(YamlValue value, String reason, ComposeWarnings warnings) {
    warnings.warn("Ignoring " + value.position().describe(reason));
  }
}
