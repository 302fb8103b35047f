package dev.swarm.compose;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.ComposeStackConverter;
import dev.swarm.compose.file.DroppedRestrictions;
import dev.swarm.compose.file.InputFiles;
import dev.swarm.compose.mount.AnonymousVolumes;
import dev.swarm.compose.project.ProjectTranslator;
import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.api.StackSource;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One or more Compose files, merged and validated as {@code swarm stack deploy} does. Relative
 * paths in them are resolved against the directory of the first file.
 *
 * <p>The {@code read} methods check syntax, keys and types. {@link #toSpec}, which a deploy or plan
 * calls, checks the rest, such as references to networks. Both throw {@link ComposeError}.
 *
 * {@snippet :
 * swarm.stacks().deploy("shop", ComposeFile.read(Path.of("shop.yml"))).await(ofMinutes(5));
 * }
 */
@PublicApi
public final class ComposeFile implements StackSource {
  private final ComposeProject project;

  private ComposeFile(ComposeProject project) {
    this.project = project;
  }

  /**
   * Wraps contents that have been read.
   *
   * @hidden
   */
  @PublicApi.Excluded
  public static ComposeFile of(ComposeProject project) {
    Arguments.notNull("project", project);
    return new ComposeFile(project);
  }

  /**
   * Starts to read the project in a directory as {@code swarm compose up} does. A deploy of the
   * result also builds and pushes its images, and sends its relative bind mounts.
   *
   * {@snippet :
   * ComposeFile shop = ComposeFile.project(Path.of("shop")).profile("mail").read();
   * swarm.stacks().deploy(shop.projectName().orElseThrow(), shop).await(ofMinutes(5));
   * }
   */
  public static ProjectReader project(Path directory) {
    return project(directory, new InputFiles());
  }

  /**
   * Like {@link #project(Path)}, for a command that reads its project several times.
   *
   * @hidden
   */
  @PublicApi.Excluded
  public static ProjectReader project(Path directory, InputFiles inputs) {
    Arguments.notNull("directory", directory, "inputs", inputs);
    return new ProjectReader(directory, inputs);
  }

  /**
   * Reads a file, and substitutes this process's environment variables.
   *
   * @throws IOException if the file cannot be read, is not text, or is larger than 4 MiB
   */
  public static ComposeFile read(Path file) throws IOException {
    Arguments.notNull("file", file);
    return read(List.of(file), System.getenv());
  }

  /**
   * Reads files, of which later ones override earlier ones.
   *
   * @param variables the values for variables such as {@code $NAME}, instead of the environment
   * @throws IOException if a file cannot be read, is not text, or is larger than 4 MiB
   * @throws IllegalArgumentException if there is no file
   */
  public static ComposeFile read(List<Path> files, Map<String, String> variables)
      throws IOException {
    return read(files, List.of(), variables);
  }

  /**
   * Reads files with the variables of env files, like {@code stack deploy --env-file}.
   *
   * @param envFiles files in the syntax of {@code .env}, of which later ones override earlier ones
   * @param variables the values that override those of the env files
   * @throws IOException if a file cannot be read, is not text, or is too large
   * @throws IllegalArgumentException if there is no Compose file
   */
  public static ComposeFile read(
      List<Path> files, List<Path> envFiles, Map<String, String> variables) throws IOException {
    Arguments.notNull("files", files, "envFiles", envFiles, "variables", variables);
    if (files.isEmpty()) {
      throw new IllegalArgumentException("specify at least one Compose file");
    }
    List<String> names = files.stream().map(file -> file.toAbsolutePath().toString()).toList();
    return of(
        ComposeProject.load(
            names, InputStream.nullInputStream(), variables, true, List.of(), envFiles));
  }

  /**
   * Reads one file from a stream, such as a resource. Paths are relative to the working directory.
   * Messages call the file {@code stdin}. The caller closes the stream.
   */
  public static ComposeFile read(InputStream in, Map<String, String> variables) throws IOException {
    Arguments.notNull("in", in, "variables", variables);
    return of(ComposeProject.load(List.of(ComposeProject.STDIN), in, variables, true));
  }

  /**
   * {@inheritDoc} Reads the files of its secrets and configs on each call.
   *
   * @param ordered whether {@code depends_on} applies; in a project, it always does
   * @throws ComposeError if the stack is invalid, the file of a secret or config cannot be read, or
   *     a stack would get an empty or default value for a variable that the {@code .env} beside its
   *     first file sets
   * @throws IllegalArgumentException if the stack's name is invalid
   */
  @Override
  public StackSpec toSpec(String stack, boolean ordered) {
    Arguments.notNull("stack", stack);
    StackNamespace namespace = project.namespace(stack);
    project.requireNoUnreadVariable();
    if (project.isProject()) {
      return new ProjectTranslator(project, namespace).toSpec();
    }
    DroppedRestrictions.check(project);
    return ComposeStackConverter.convert(project, namespace, ordered).build();
  }

  @Override
  public List<String> warnings() {
    return project.warnings().stream().map(String::strip).toList();
  }

  /**
   * Returns the services of the profiles that are not active. For a stack's file, the variable
   * {@code COMPOSE_PROFILES} activates profiles.
   */
  @Override
  public List<String> inactiveServices(String stack) {
    Arguments.notNull("stack", stack);
    return project.inactiveServices().stream().map(project.namespace(stack)::scope).toList();
  }

  /** Returns the project's name; empty if the files were read as a stack. */
  public Optional<String> projectName() {
    return project.name();
  }

  /** Returns the merged files as YAML, with their variables substituted. */
  public String yaml() {
    return project.yaml();
  }

  /** Returns the names of the active services, without the stack's prefix. */
  public List<String> serviceNames() {
    return project.serviceNames();
  }

  /**
   * Returns the names of the declared volumes that are not external, including those of inactive
   * profiles. The volumes of bind mounts are not among them, because they stand for the user's
   * files.
   */
  public List<String> volumeNames(String stack) {
    Arguments.notNull("stack", stack);
    StackNamespace namespace = project.namespace(stack);
    YamlValue.Mapping declared = project.whole().child("volumes");
    return declared.names().stream()
        .filter(key -> !declared.child(key).on("external"))
        .map(key -> ComposeValues.name(namespace, key, declared.child(key)))
        .toList();
  }

  /**
   * Whether {@code down --volumes} deletes a volume: it is declared, or it is an anonymous volume
   * of one of the stack's {@code deployed} services. List those before you remove the stack.
   */
  public boolean ownsVolume(String stack, List<ServiceSpec> deployed, String volume) {
    Arguments.notNull("stack", stack, "volume", volume);
    Arguments.notNull("deployed", deployed);
    return volumeNames(stack).contains(volume)
        || deployed.stream().anyMatch(service -> AnonymousVolumes.isOf(service, volume));
  }

  /**
   * Returns the contents, for the CLI and the Java client.
   *
   * @hidden
   */
  @PublicApi.Excluded
  public ComposeProject contents() {
    return project;
  }
}
