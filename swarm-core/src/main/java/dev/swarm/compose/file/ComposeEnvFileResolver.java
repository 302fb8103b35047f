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
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.ProcessText;
import dev.swarm.core.base.text.TextSplitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Merges the variables from a Compose service's {@code env_file} into its {@code environment}. */
final class ComposeEnvFileResolver {
  private static final YamlMappingSchema LONG =
      new YamlMappingSchema()
          .field("path", ComposeValueSchemas.TEXT)
          .field("required", ComposeValueSchemas.BOOLEAN)
          .unchecked("format");

  /** The schema of {@code env_file}: one file or a list, normalized to a list of mappings. */
  static final ComposeSchema SCHEMA =
      ComposeValueSchemas.oneOr(ComposeValueSchemas.list(ComposeEnvFileResolver::entry));

  private final Path folder;
  private final Map<String, String> variables;
  private final ComposeLoader.Shared shared;

  /** Creates a resolver that looks for relative {@code env_file} paths in {@code folder}. */
  ComposeEnvFileResolver(Path folder, Map<String, String> variables, ComposeLoader.Shared shared) {
    this.shared = shared;
    this.folder = folder;
    this.variables = variables;
  }

  private static YamlValue entry(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    if (yamlValue instanceof Scalar) {
      return Mapping.empty(yamlValue.position())
          .with("path", ComposeValueSchemas.TEXT.read(yamlValue, composeWarnings));
    }
    Mapping file = LONG.read(yamlValue, composeWarnings);
    if (file.get("path").isEmpty()) {
      throw file.position().error("\"path:\" is missing");
    }
    return file;
  }

  /**
   * Returns the service with all its variables in {@code environment}, and without {@code
   * env_file}.
   */
  Mapping resolve(Mapping service) {
    if (service.get("env_file").isEmpty() && service.get("environment").isEmpty()) {
      return service;
    }
    Map<String, YamlValue> all = new LinkedHashMap<>();
    for (YamlValue file : service.items("env_file")) {
      addFile(all, (Mapping) file);
    }
    for (var entry : service.child("environment").entries().entrySet()) {
      all.put(entry.getKey(), own(entry.getKey(), (Scalar) entry.getValue()));
    }
    Map<String, SourcePosition> keys = new LinkedHashMap<>();
    all.forEach((name, value) -> keys.put(name, value.position()));
    return service
        .without("env_file")
        .with("environment", new Mapping(service.position().member("environment"), all, keys));
  }

  /**
   * Reads a project's {@code env_file} or {@code label_file} into the mapping at {@code target}.
   */
  Mapping resolveInProject(Mapping service, String key, String target) {
    if (!service.has(key)) {
      return service;
    }
    Mapping own = service.child(target);
    Map<String, String> outer = new HashMap<>(service.map(target));
    outer.keySet().removeIf(name -> !own.has(name));
    outer.putAll(variables);
    Map<String, String> read = new LinkedHashMap<>();
    Map<String, YamlValue> all = new LinkedHashMap<>();
    for (Mapping file : service.mappings(key)) {
      Path path = ComposePathResolver.resolve(folder, file.scalar("path").orElseThrow());
      try {
        if (isAbsent(file, path)) {
          continue;
        }
        if (file.get("format")
            .map(format -> ComposeValueSchemas.oneOf("raw").read(format, shared.warnings))
            .isPresent()) {
          new EnvVariableReader(variables, shared.inputs)
              .read(path).stream()
                  .map(TextSplitter::pair)
                  .forEach(pair -> read.put(pair.key(), pair.value()));
        } else {
          DotEnvReader.read(path, outer, read, shared);
        }
      } catch (IOException e) {
        throw file.position().error(Reason.of(e));
      }
    }
    read.forEach((name, value) -> all.put(name, Scalar.text(service.at(key), value)));
    all.putAll(own.entries());
    return service.without(key).with(target, new Mapping(own.position(), all, own.keys()));
  }

  private static boolean isAbsent(Mapping file, Path path) {
    return file.has("required") && !file.on("required") && !Files.exists(path);
  }

  private void addFile(Map<String, YamlValue> all, Mapping file) {
    Scalar name = file.scalar("path").orElseThrow();
    Path path = ComposePathResolver.resolve(folder, name);
    if (isAbsent(file, path)) {
      return;
    }
    try {
      for (String line : new EnvVariableReader(variables, shared.inputs).read(path)) {
        TextSplitter.Pair pair = TextSplitter.pair(line);
        Scalar value = Scalar.text(name.position(), pair.value());
        all.put(pair.key(), own(pair.key(), value));
      }
    } catch (IOException e) {
      throw name.position().error(Reason.of(e));
    }
  }

  /**
   * Returns {@code value}, or, if it is empty, the client's environment variable {@code name} if
   * that is set.
   */
  private Scalar own(String name, Scalar value) {
    String own = value.text().isEmpty() ? ProcessText.variable(variables, name) : null;
    return own != null ? new Scalar(value.position(), ScalarType.TEXT, own, true) : value;
  }
}
