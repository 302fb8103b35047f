package dev.swarm.compose;

import dev.swarm.compose.YamlValue.Mapping;
import dev.swarm.compose.YamlValue.Scalar;
import dev.swarm.compose.YamlValue.ScalarType;
import dev.swarm.core.port.Reason;
import dev.swarm.core.text.TextSplitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Merges the variables from a Compose service's {@code env_file} into its {@code environment}. */
final class ComposeEnvFileResolver {
  private static final YamlMappingSchema LONG =
      new YamlMappingSchema()
          .field("path", ComposeValueSchemas.TEXT)
          .field("required", ComposeValueSchemas.BOOLEAN)
          .ignored("format");

  /** The schema of {@code env_file}: one file or a list, normalized to a list of mappings. */
  static final ComposeSchema SCHEMA =
      ComposeValueSchemas.oneOr(ComposeValueSchemas.list(ComposeEnvFileResolver::entry));

  private final Path folder;
  private final Map<String, String> variables;

  /** Creates a resolver that looks for relative {@code env_file} paths in {@code folder}. */
  ComposeEnvFileResolver(Path folder, Map<String, String> variables) {
    this.folder = folder;
    this.variables = variables;
  }

  private static YamlValue entry(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    if (yamlValue instanceof Scalar) {
      return Mapping.empty(yamlValue.place())
          .with("path", ComposeValueSchemas.TEXT.read(yamlValue, composeWarnings));
    }
    Mapping file = LONG.read(yamlValue, composeWarnings);
    if (file.get("path").isEmpty()) {
      throw file.place().error("\"path:\" is missing");
    }
    return file;
  }

  /**
   * Returns the service with all its variables in {@code environment}, and without {@code
   * env_file}.
   */
  Mapping resolve(Mapping service) throws IOException {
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
    all.forEach((name, value) -> keys.put(name, value.place()));
    return service
        .without("env_file")
        .with("environment", new Mapping(service.place().member("environment"), all, keys));
  }

  private void addFile(Map<String, YamlValue> all, Mapping file) throws IOException {
    Scalar name = file.scalar("path").orElseThrow();
    Path path = ComposePathResolver.resolve(folder, name);
    boolean required = file.get("required").isEmpty() || file.on("required");
    if (!required && !Files.exists(path)) {
      return;
    }
    try {
      for (String line : new EnvVariableReader(variables).read(path)) {
        TextSplitter.Pair pair = TextSplitter.pair(line);
        Scalar value = Scalar.text(name.place(), pair.value());
        all.put(pair.key(), own(pair.key(), value));
      }
    } catch (IOException e) {
      throw name.place().error(Reason.of(e));
    }
  }

  /**
   * Returns {@code value}, or, if it is empty, the client's environment variable {@code name} if
   * that is set.
   */
  private Scalar own(String name, Scalar value) {
    String own = variables.get(name);
    return value.text().isEmpty() && own != null
        ? new Scalar(value.place(), ScalarType.TEXT, own, true)
        : value;
  }
}
