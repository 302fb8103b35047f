package dev.swarm.compose.file;

import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.base.text.ProcessText;
import dev.swarm.host.TextFileReader;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/**
 * Converts the relative paths in a Compose file to absolute paths.
 *
 * @param folder the base directory for relative paths
 * @param variables the client's environment, whose {@code HOME} replaces {@code ~}
 */
public record ComposePathResolver(Path folder, Map<String, String> variables) {
  /** Returns the service with absolute source paths in its bind mounts. */
  Mapping binds(Mapping service) {
    if (!(service.entries().get("volumes") instanceof Sequence volumes)) {
      return service;
    }
    var items = volumes.items().stream().<YamlValue>map(item -> bind((Mapping) item)).toList();
    return service.with("volumes", new Sequence(volumes.position(), items));
  }

  private static boolean isAbsolute(String path) {
    return path.isEmpty() || path.matches("/.*|[a-zA-Z]:[\\\\/].*|\\\\\\\\.*");
  }

  /** Returns the source of a bind mount that is relative to the project or the home directory. */
  static Optional<Scalar> relativeBind(Mapping mount) {
    return mount
        .scalar("source")
        .filter(
            source -> mount.text("type").orElse("").equals("bind") && !isAbsolute(source.text()));
  }

  /** Normalizes the other paths of a project's service. */
  Mapping inputs(Mapping service) {
    Mapping result = service;
    for (String key : List.of("env_file", "label_file")) {
      if (service.has(key)) {
        result =
            result.with(
                key, service.mappings(key).stream().map(file -> absolute(file, "path")).toList());
      }
    }
    if (service.has("volumes")) {
      result =
          result.with(
              "volumes",
              service.mappings("volumes").stream()
                  .map(mount ->
                      mount.with(
                          "target", mount.text("target").orElseThrow().replaceAll("(?<=.)/+$", "")))
                  .toList());
    }
    return service.has("build") ? result.edit("build", this::build) : result;
  }

  private Mapping build(Mapping build) {
    Mapping result = absolute(build, "context");
    for (String name : build.child("additional_contexts").names()) {
      result = result.edit("additional_contexts", all -> absolute(all, name));
    }
    return result;
  }

  /** Resolves the path at {@code key}, unless it is a URL or names a service. */
  Mapping absolute(Mapping parent, String key) {
    return parent
        .scalar(key)
        .filter(given -> !given.text().matches("([\\w-]+://|git@|github\\.com/|service:).*"))
        .map(given -> parent.with(key, path(given)))
        .orElse(parent);
  }

  private Mapping bind(Mapping volume) {
    boolean isBind = volume.text("type").orElse("").equals("bind");
    return isBind
        ? volume
            .scalar("source")
            .map(source -> volume.with("source", Scalar.text(source.position(), path(source))))
            .orElse(volume)
        : volume;
  }

  /**
   * Expands {@code ~} and resolves a relative path. Absolute Unix and Windows paths are unchanged.
   */
  String path(Scalar scalar) {
    String source = scalar.text();
    if (source.startsWith("~")) {
      String home = ProcessText.variable(variables, "HOME");
      if (home == null) {
        throw scalar.position().error("cannot expand '~', because the environment lacks HOME");
      }
      return home + source.substring(1);
    }
    return isAbsolute(source) ? source : resolve(folder, scalar).normalize().toString();
  }

  /**
   * Returns a copy of a Compose secret or config definition with its {@code file} path made
   * absolute.
   */
  Mapping file(Mapping object) {
    return object
        .scalar("file")
        .map(file ->
            object.with(
                "file", Scalar.text(file.position(), resolve(folder, file).normalize().toString())))
        .orElse(object);
  }

  /** Resolves a path, and reports the position of one that the system cannot represent. */
  public static Path resolve(Path folder, Scalar path) {
    try {
      return folder.resolve(path.text());
    } catch (InvalidPathException e) {
      throw path.position().error(TextFileReader.explain(e));
    }
  }

  public static Mapping each(Mapping file, String section, UnaryOperator<Mapping> change) {
    if (!(file.entries().get(section) instanceof Mapping all)) {
      return file;
    }
    return file.with(section, named(all, (name, value) -> change.apply(value)));
  }

  /** Changes each value of a section, and copies the section only once. */
  public static Mapping named(Mapping all, BiFunction<String, Mapping, Mapping> change) {
    Map<String, YamlValue> changed = new LinkedHashMap<>();
    all.entries().forEach((name, value) -> changed.put(name, change.apply(name, (Mapping) value)));
    return new Mapping(all.position(), changed, all.keys());
  }
}
