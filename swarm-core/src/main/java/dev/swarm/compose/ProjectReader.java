package dev.swarm.compose;

import dev.swarm.compose.file.ComposeLoader;
import dev.swarm.compose.file.ComposeProfiles;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.DotEnvReader;
import dev.swarm.compose.file.InputFiles;
import dev.swarm.compose.file.ProjectLimits;
import dev.swarm.compose.file.ProjectNormalizer;
import dev.swarm.compose.file.ServiceSelection;
import dev.swarm.compose.file.VolumesFrom;
import dev.swarm.compose.yaml.ComposeDialect;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds and reads a project as {@code docker compose} does. The methods correspond to its flags.
 * Not thread-safe.
 */
@PublicApi
public final class ProjectReader {
  private static final List<String> NAMES =
      List.of("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml");
  private static final List<String> OVERRIDES =
      List.of(
          "compose.override.yml",
          "compose.override.yaml",
          "docker-compose.override.yml",
          "docker-compose.override.yaml");
  private static final String NAME_VARIABLE = "COMPOSE_PROJECT_NAME";

  private final Path start;
  private final InputFiles inputs;
  private final List<String> files = new ArrayList<>();
  private final List<Path> envFiles = new ArrayList<>();
  private final List<String> profiles = new ArrayList<>();
  private Optional<Path> directory = Optional.empty();
  private final List<String> services = new ArrayList<>();
  private final Map<String, Integer> scales = new HashMap<>();
  private boolean withDependencies = true;
  private Optional<List<String>> rebuild = Optional.empty();
  private String name = "";
  private Map<String, String> variables = System.getenv();
  private InputStream in = InputStream.nullInputStream();

  ProjectReader(Path start, InputFiles inputs) {
    this.start = start;
    this.inputs = inputs;
  }

  /** Adds a file, which overrides the earlier ones. No default file is then read. */
  public ProjectReader file(Path file) {
    Arguments.notNull("file", file);
    files.add(start.resolve(file).toString());
    return this;
  }

  /** Adds a file that messages call {@code stdin}. The caller closes the stream. */
  public ProjectReader file(InputStream in) {
    Arguments.notNull("in", in);
    this.in = in;
    files.add(ComposeProject.STDIN);
    return this;
  }

  /** Adds a file of variables, to use instead of {@code .env}. */
  public ProjectReader envFile(Path file) {
    Arguments.notNull("file", file);
    envFiles.add(start.resolve(file));
    return this;
  }

  /** Activates a profile, or all profiles with {@code *}. */
  public ProjectReader profile(String profile) {
    Arguments.notNull("profile", profile);
    profiles.add(profile);
    return this;
  }

  /**
   * Selects a service with its dependencies, and activates its profile. A deploy leaves the others
   * alone.
   */
  public ProjectReader service(String service) {
    Arguments.notNull("service", service);
    services.add(service);
    return this;
  }

  /** Selects only the named services. */
  public ProjectReader withoutDependencies() {
    withDependencies = false;
    return this;
  }

  /** Overrides a service's number of replicas. */
  public ProjectReader scale(String service, int replicas) {
    Arguments.notNull("service", service);
    if (replicas < 0) {
      throw new IllegalArgumentException("the number of replicas must not be negative");
    }
    scales.put(service, replicas);
    return this;
  }

  /**
   * Builds the images with additional flags of {@code docker build}, such as {@code
   * --build-arg=A=1}. Later deploys from this machine use an image that was built with flags as it
   * is, until the next rebuild. Without flags, corresponds to {@code up --build}.
   */
  public ProjectReader rebuild(List<String> flags) {
    Arguments.notNull("flags", flags);
    rebuild = Optional.of(List.copyOf(flags));
    return this;
  }

  /** Sets the project's name. */
  public ProjectReader name(String name) {
    Arguments.notNull("name", name);
    this.name = name;
    return this;
  }

  /** Sets the base of relative paths, which is otherwise the first file's directory. */
  public ProjectReader directory(Path directory) {
    Arguments.notNull("directory", directory);
    this.directory = Optional.of(start.resolve(directory));
    return this;
  }

  /** Sets the variables to use instead of this process's environment. */
  public ProjectReader variables(Map<String, String> variables) {
    Arguments.notNull("variables", variables);
    this.variables = Map.copyOf(variables);
    return this;
  }

  /**
   * Reads the project.
   *
   * @throws IOException if there is no Compose file, or a file cannot be read
   * @throws ComposeError if a file is invalid
   */
  public ComposeFile read() throws IOException {
    var shared = new ComposeLoader.Shared(ComposeDialect.PROJECT, inputs, in, true);
    shared.rebuild = rebuild;
    List<Path> sources =
        envFiles.isEmpty() ? paths(variables.getOrDefault("COMPOSE_ENV_FILES", ""), ",") : envFiles;
    Map<String, String> all = DotEnvReader.environment(sources, folder(files), variables, shared);
    List<String> found = files.isEmpty() ? find(all).stream().map(Path::toString).toList() : files;
    Path folder = folder(found);
    if (sources.isEmpty() && !folder.equals(folder(files))) {
      all = DotEnvReader.environment(sources, folder, all, shared);
    }
    String project = projectName(new ComposeLoader(shared, folder, all), found);
    all.put(NAME_VARIABLE, project);
    ComposeLoader loader = new ComposeLoader(shared, folder, Map.copyOf(all));
    Mapping merged = loader.load(found).without("version").with("name", project);
    Mapping whole = new VolumesFrom(merged).expand();
    shared.warnings.handled(ProjectLimits.keys());
    List<String> active = new ArrayList<>(ComposeProfiles.of(profiles, all).active());
    for (String service : services) {
      active.addAll(ComposeProfiles.namesOf(declared(whole, service)));
    }
    for (var scale : scales.entrySet()) {
      Mapping service = declared(whole, scale.getKey());
      Mapping scaled =
          service.edit(
              "deploy",
              deploy ->
                  deploy.with(
                      "replicas", YamlValue.Scalar.integer(service.position(), scale.getValue())));
      whole = whole.edit("services", each -> each.with(scale.getKey(), scaled));
    }
    Mapping tree = ProjectNormalizer.normalize(whole, new ComposeProfiles(active), loader);
    return ComposeFile.of(
        new ComposeProject(
            whole,
            tree,
            loader,
            ServiceSelection.of(tree.child("services"), services, withDependencies)));
  }

  private static Mapping declared(Mapping whole, String service) {
    if (!whole.child("services").has(service)) {
      throw new ComposeError(
          "no such service: %s; the project has %s"
              .formatted(service, String.join(", ", whole.child("services").names())));
    }
    return whole.child("services").child(service);
  }

  private Path folder(List<String> given) {
    if (directory.isPresent()) {
      return directory.get().toAbsolutePath().normalize();
    }
    Optional<String> firstFile =
        given.stream().filter(file -> !file.equals(ComposeProject.STDIN)).findFirst();
    return firstFile.map(ComposeProject::folder).orElse(start).toAbsolutePath().normalize();
  }

  private List<Path> paths(String list, String separator) {
    return Stream.of(list.split(Pattern.quote(separator), -1))
        .filter(each -> !each.isEmpty())
        .map(start::resolve)
        .toList();
  }

  private List<Path> find(Map<String, String> all) throws IOException {
    List<Path> listed =
        paths(
            all.getOrDefault("COMPOSE_FILE", ""),
            all.getOrDefault("COMPOSE_PATH_SEPARATOR", File.pathSeparator));
    if (!listed.isEmpty()) {
      return listed;
    }
    if (!Files.isDirectory(folder(files))) {
      throw new IOException("cannot read the project: " + folder(files) + " is not a directory");
    }
    for (Path at = directory.orElse(start);
        at != null;
        at = at.toAbsolutePath().normalize().getParent()) {
      Optional<Path> main = first(at, NAMES);
      if (main.isPresent()) {
        return Stream.concat(main.stream(), first(at, OVERRIDES).stream()).toList();
      }
    }
    throw new IOException(
        "no compose.yaml or docker-compose.yml in %s or its parents; name the file with -f"
            .formatted(folder(files)));
  }

  private static Optional<Path> first(Path folder, List<String> names) {
    return names.stream().map(folder::resolve).filter(Files::exists).findFirst();
  }

  private String projectName(ComposeLoader loader, List<String> found) throws IOException {
    String chosen = name.isEmpty() ? loader.variables().getOrDefault(NAME_VARIABLE, "") : name;
    if (chosen.isEmpty()) {
      chosen =
          loader
              .declaredName(found)
              .orElse(Objects.toString(loader.folder().getFileName(), ""))
              .toLowerCase(Locale.ROOT)
              .replaceAll("^[^a-z0-9]+|[^a-z0-9_-]", "");
    }
    if (!chosen.matches("[a-z0-9][a-z0-9_-]*")) {
      throw new ComposeError(
          "invalid project name \"%s\": choose one with -p that has lowercase letters, digits, - and _, and begins with a letter or digit"
              .formatted(chosen));
    }
    return chosen;
  }
}
