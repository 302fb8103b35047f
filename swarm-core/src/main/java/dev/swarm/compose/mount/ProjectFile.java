package dev.swarm.compose.mount;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.InputFiles;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.operation.deploy.StackNamespace;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.FileTarget;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A config or secret of a service whose content comes from a file of the project.
 *
 * @param name the same in every checkout, such as {@code ./certs/a.pem} or {@code secret shop_key}
 * @param path the client's file, which need not exist
 * @param source the bind source that has the file, or the file itself
 * @param object the name of the config or secret
 * @param id the ID of its version, if it is deployed or planned
 */
public record ProjectFile(
    String service,
    String name,
    Path path,
    Path source,
    boolean secret,
    String object,
    String id,
    FileTarget target) {
  /** A reference of a service to a config or secret. */
  private record Reference(boolean secret, String object, String id, FileTarget target) {
    String noun() {
      return secret ? "secret" : "config";
    }
  }

  /** Returns those files of a deployed or planned service that the project still mounts. */
  public static List<ProjectFile> of(
      ServiceSpec spec, ComposeProject project, StackNamespace stack, LocalBinds local) {
    String service = stack.descope(spec.getAnnotations().getName());
    List<Path> sources = bindSources(project, service, local);
    List<ProjectFile> files = new ArrayList<>();
    for (Reference reference : references(spec.getTask())) {
      Path declared = declared(reference, project, stack).orElse(null);
      if (declared != null) {
        files.add(
            of(
                service,
                reference.noun() + " " + reference.object(),
                declared,
                declared,
                reference));
        continue;
      }
      for (Path source : sources) {
        Path path = find(reference, source, local).orElse(null);
        if (path != null) {
          files.add(of(service, local.shown(path), path, source, reference));
          break;
        }
      }
    }
    return files;
  }

  /**
   * Returns the local bind sources of all services, starting with those of {@code service}. The
   * other services count, because the checkout that deployed it may have assigned the sources
   * differently.
   */
  private static List<Path> bindSources(ComposeProject project, String service, LocalBinds local) {
    List<Mapping> mounts =
        new ArrayList<>(project.allServices().child(service).mappings("volumes"));
    for (Mapping other : project.allServices().children()) {
      mounts.addAll(other.mappings("volumes"));
    }
    return mounts.stream().flatMap(mount -> local.source(mount).stream()).distinct().toList();
  }

  private static ProjectFile of(
      String service, String name, Path path, Path source, Reference reference) {
    return new ProjectFile(
        service,
        name,
        path,
        source,
        reference.secret(),
        reference.object(),
        reference.id(),
        reference.target());
  }

  private static List<Reference> references(TaskSpec task) {
    return Stream.concat(
            TaskFiles.secrets(task).stream()
                .map(each ->
                    new Reference(true, each.getSecretName(), each.getSecretId(), each.getFile())),
            TaskFiles.configs(task).stream()
                .filter(ConfigReference::hasFile)
                .map(each ->
                    new Reference(false, each.getConfigName(), each.getConfigId(), each.getFile())))
        .toList();
  }

  /**
   * Returns the file that the Compose file declares for the secret or config. Pipes are skipped,
   * because they are not files of the checkout.
   */
  private static Optional<Path> declared(
      Reference reference, ComposeProject project, StackNamespace stack) {
    String section = reference.noun() + "s";
    Mapping all = project.whole().child(section);
    return all.names().stream()
        .filter(key -> project.objectName(stack, section, key).equals(reference.object()))
        .flatMap(key -> all.child(key).text("file").stream())
        .map(file -> Path.of(file).normalize())
        .filter(path -> !InputFiles.isPipe(path))
        .findFirst();
  }

  /**
   * Looks for the referenced file in a bind source. Its path in the source is a suffix of its path
   * in the container, so this tries each suffix, the shortest first.
   */
  private static Optional<Path> find(Reference reference, Path source, LocalBinds local) {
    List<String> names = List.of(reference.target().getName().split("/+", -1));
    try {
      for (int start = names.size(); start > 0; start--) {
        Path path = source.resolve(String.join("/", names.subList(start, names.size())));
        if (local.fileName(path).equals(reference.object())) {
          return Optional.of(path);
        }
      }
      return Optional.empty();
    } catch (InvalidPathException notOnThisSystem) {
      return Optional.empty();
    }
  }

  /** Whether the Compose file declares it under {@code configs} or {@code secrets}. */
  public boolean isDeclared() {
    return name.startsWith("secret ") || name.startsWith("config ");
  }

  /** Returns the section of a Compose file that declares this kind of object. */
  String section() {
    return secret ? "secrets" : "configs";
  }
}
