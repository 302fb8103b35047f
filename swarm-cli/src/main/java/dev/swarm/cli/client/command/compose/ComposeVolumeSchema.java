package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.compose.YamlValue.Mapping;
import dev.swarm.cli.client.command.compose.YamlValue.Scalar;
import dev.swarm.cli.client.command.compose.YamlValue.ScalarType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Validates a Compose service's {@code volumes} and converts them to the long syntax. */
final class ComposeVolumeSchema {
  static final ComposeSchema VOLUMES = ComposeValueSchemas.list(ComposeVolumeSchema::read);

  private static final Set<String> PROPAGATIONS =
      Set.of("rprivate", "private", "rshared", "shared", "rslave", "slave");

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
      return shortSyntax((Scalar) ComposeValueSchemas.TEXT.read(yamlValue, composeWarnings));
    }
    Mapping volume = LONG.read(yamlValue, composeWarnings);
    for (String needed : List.of("type", "target")) {
      if (volume.get(needed).isEmpty()) {
        throw volume.place().error("\"" + needed + ":\" is missing");
      }
    }
    return volume;
  }

  /** Converts a volume string, {@code [source:]target[:options]}, to Compose's long syntax. */
  private static Mapping shortSyntax(Scalar scalar) {
    List<String> parts = new ArrayList<>(Arrays.asList(scalar.text().split(":", -1)));
    joinDrives(parts);
    SourcePosition sourcePosition = scalar.place();
    if (parts.size() > 3 || parts.contains("")) {
      throw sourcePosition.error(
          "invalid volume \""
              + scalar.text()
              + "\": write source:target or source:target:options, as in \"data:/data:ro\"");
    }
    if (parts.size() == 1) {
      return Mapping.empty(sourcePosition)
          .with("type", Scalar.text(sourcePosition, "volume"))
          .with("target", Scalar.text(sourcePosition, parts.getFirst()));
    }
    String source = parts.getFirst();
    Mapping volume =
        Mapping.empty(sourcePosition)
            .with("type", Scalar.text(sourcePosition, isPath(source) ? "bind" : "volume"))
            .with("source", Scalar.text(sourcePosition, source))
            .with("target", Scalar.text(sourcePosition, parts.get(1)));
    return parts.size() == 3 ? options(volume, parts.get(2)) : volume;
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
   * propagation modes. Ignores all others.
   */
  private static Mapping options(Mapping volume, String options) {
    Mapping result = volume;
    SourcePosition sourcePosition = volume.place();
    Scalar yes = new Scalar(sourcePosition, ScalarType.BOOLEAN, "true", false);
    for (String option : options.split(",", -1)) {
      if (option.equals("ro")) {
        result = result.with("read_only", yes);
      } else if (option.equals("nocopy")) {
        result = result.with("volume", Mapping.empty(sourcePosition).with("nocopy", yes));
      } else if (PROPAGATIONS.contains(option)) {
        Scalar propagation = Scalar.text(sourcePosition, option);
        result =
            result.with("bind", Mapping.empty(sourcePosition).with("propagation", propagation));
      }
    }
    return result;
  }
}
