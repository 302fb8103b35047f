package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.compose.Value.Kind;
import dev.swarm.cli.client.command.compose.Value.Mapping;
import dev.swarm.cli.client.command.compose.Value.Scalar;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Validates a Compose service's {@code volumes} and converts them to the long syntax. */
final class VolumeShapes {
  static final ComposeShape VOLUMES = Shapes.list(VolumeShapes::read);

  private static final Set<String> PROPAGATIONS =
      Set.of("rprivate", "private", "rshared", "shared", "rslave", "slave");

  private static final Fields LONG =
      new Fields()
          .field("type", Shapes.oneOf("volume", "bind", "tmpfs", "npipe", "cluster", "image"))
          .field("source", Shapes.TEXT)
          .field("target", Shapes.TEXT)
          .field("read_only", Shapes.BOOLEAN)
          .field("consistency", Shapes.TEXT)
          .field(
              "bind",
              new Fields()
                  .field("propagation", Shapes.TEXT)
                  .field("create_host_path", Shapes.BOOLEAN)
                  .unsupported("selinux", "recursive"))
          .field(
              "volume",
              new Fields()
                  .field("nocopy", Shapes.BOOLEAN)
                  .field("subpath", Shapes.TEXT)
                  .unsupported("labels"))
          .field("image", new Fields().field("subpath", Shapes.TEXT))
          .field("cluster", new Fields())
          .field("tmpfs", new Fields().field("size", Shapes.BYTES).field("mode", Shapes.INTEGER));

  private VolumeShapes() {}

  private static Value read(Value value, Notes notes) {
    if (value instanceof Scalar) {
      return brief((Scalar) Shapes.TEXT.read(value, notes));
    }
    Mapping volume = LONG.read(value, notes);
    for (String needed : List.of("type", "target")) {
      if (volume.get(needed).isEmpty()) {
        throw volume.place().error("\"" + needed + ":\" is missing");
      }
    }
    return volume;
  }

  /** Parses the short syntax, {@code [source:]target[:options]}. */
  private static Mapping brief(Scalar scalar) {
    List<String> parts = new ArrayList<>(Arrays.asList(scalar.text().split(":", -1)));
    joinDrives(parts);
    Place place = scalar.place();
    if (parts.size() > 3 || parts.contains("")) {
      throw place.error(
          "invalid volume \""
              + scalar.text()
              + "\": write source:target or source:target:options, as in \"data:/data:ro\"");
    }
    if (parts.size() == 1) {
      return Mapping.empty(place)
          .with("type", Scalar.text(place, "volume"))
          .with("target", Scalar.text(place, parts.getFirst()));
    }
    String source = parts.getFirst();
    Mapping volume =
        Mapping.empty(place)
            .with("type", Scalar.text(place, isPath(source) ? "bind" : "volume"))
            .with("source", Scalar.text(place, source))
            .with("target", Scalar.text(place, parts.get(1)));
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

  /** Applies the {@code ro}, {@code nocopy} and propagation options, and ignores all others. */
  private static Mapping options(Mapping volume, String options) {
    Mapping result = volume;
    Place place = volume.place();
    Scalar yes = new Scalar(place, Kind.BOOLEAN, "true", false);
    for (String option : options.split(",", -1)) {
      if (option.equals("ro")) {
        result = result.with("read_only", yes);
      } else if (option.equals("nocopy")) {
        result = result.with("volume", Mapping.empty(place).with("nocopy", yes));
      } else if (PROPAGATIONS.contains(option)) {
        Scalar propagation = Scalar.text(place, option);
        result = result.with("bind", Mapping.empty(place).with("propagation", propagation));
      }
    }
    return result;
  }
}
