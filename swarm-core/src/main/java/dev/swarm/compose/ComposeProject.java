package dev.swarm.compose;

import dev.swarm.compose.YamlValue.Mapping;
import dev.swarm.core.text.TextDecoder;
import dev.swarm.host.TextFileReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The validated and merged contents of one or more Compose files. */
public final class ComposeProject {
  static final String STDIN = "-";

  private static final int FILE_BYTES_MAX = 4 << 20;

  private final Mapping tree;
  private final Map<String, String> variables;
  private final List<String> warnings;
  private final Map<String, Map<String, String>> optionLabels = new LinkedHashMap<>();

  private ComposeProject(
      Mapping tree, Map<String, String> variables, Path folder, ComposeWarnings composeWarnings) {
    this.tree = tree;
    this.variables = Map.copyOf(variables);
    for (String name : serviceNames()) {
      optionLabels.put(
          name,
          ComposeContainerOptionConverter.labels(services().child(name), folder, composeWarnings));
    }
    for (String name : ComposeObjectConverter.usedNetworks(services())) {
      Mapping keys = tree.child("networks").child(name);
      if (!keys.on("external") && keys.text("enable_ipv4").equals(Optional.of("false"))) {
        composeWarnings.warn(
            "Ignoring "
                + keys.place().describe("enable_ipv4: a swarm-scoped network always has IPv4"));
      }
    }
    this.warnings = composeWarnings.texts();
  }

  /**
   * Reads and merges {@code files}. Later files override earlier ones.
   *
   * @param files at least one file name; {@code -} reads from {@code in}
   * @param variables the client's environment variables
   * @param interpolate whether to substitute variables
   * @throws ComposeError if a file is invalid
   */
  public static ComposeProject load(
      List<String> files, InputStream in, Map<String, String> variables, boolean interpolate)
      throws IOException {
    Path folder = folder(files.getFirst());
    ComposeWarnings composeWarnings = new ComposeWarnings();
    VariableInterpolator variableInterpolator = new VariableInterpolator(variables);
    ComposeEnvFileResolver environment = new ComposeEnvFileResolver(folder, variables);
    Optional<Mapping> merged = Optional.empty();
    for (String file : files) {
      String name = file.equals(STDIN) ? "stdin" : file;
      String text =
          file.equals(STDIN)
              ? TextDecoder.read(in, name, FILE_BYTES_MAX)
              : TextFileReader.read(Path.of(file), FILE_BYTES_MAX);
      Mapping raw = YamlReader.read(name, text, composeWarnings);
      Mapping read =
          ComposeFileSchema.FILE.read(
              interpolate ? variableInterpolator.mapping(raw) : raw, composeWarnings);
      Mapping resolved =
          located(resolve(read, environment), new ComposePathResolver(folder, variables));
      merged =
          Optional.of(merged.map(base -> ComposeFileMerger.merge(base, resolved)).orElse(resolved));
    }
    return new ComposeProject(merged.orElseThrow(), variables, folder, composeWarnings);
  }

  /** Returns the file's directory, or the working directory for standard input. */
  private static Path folder(String file) {
    Path here = Path.of("").toAbsolutePath();
    if (file.equals(STDIN)) {
      return here;
    }
    Path parent = here.resolve(file).normalize().getParent();
    return parent == null ? here : parent;
  }

  private static Mapping located(Mapping file, ComposePathResolver paths) {
    Mapping located = ComposePathResolver.each(file, "services", paths::binds);
    for (String section : List.of("secrets", "configs")) {
      located = ComposePathResolver.each(located, section, paths::file);
    }
    return located;
  }

  private static Mapping resolve(Mapping file, ComposeEnvFileResolver environment)
      throws IOException {
    Mapping services = file.child("services");
    Map<String, YamlValue> resolved = new LinkedHashMap<>();
    for (var service : services.entries().entrySet()) {
      resolved.put(service.getKey(), environment.resolve((Mapping) service.getValue()));
    }
    return file.with("services", new Mapping(services.place(), resolved, services.keys()));
  }

  public ComposeFile file() {
    return new ComposeFile(this);
  }

  Mapping tree() {
    return tree;
  }

  Mapping services() {
    return tree.child("services");
  }

  /** Returns the labels for a service's container options, such as {@code shm_size}. */
  Map<String, String> optionLabels(String service) {
    return optionLabels.getOrDefault(service, Map.of());
  }

  Map<String, String> variables() {
    return variables;
  }

  /** Returns the service names, without the stack's prefix. */
  List<String> serviceNames() {
    return List.copyOf(services().entries().keySet());
  }

  /** Returns warnings, such as those about ignored options, each ending in a line feed. */
  public List<String> warnings() {
    return warnings;
  }

  public String yaml() {
    return YamlWriter.write(tree);
  }
}
