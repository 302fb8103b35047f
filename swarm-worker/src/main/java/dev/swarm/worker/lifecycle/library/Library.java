package dev.swarm.worker.lifecycle.library;

import dev.swarm.host.grpc.GrpcStatusText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A library whose version a program's build can override.
 *
 * @param tested the version that Swarm is built with
 * @param modules the modules that use each other's internals, each with the name of one class
 */
record Library(String name, String bom, String tested, Map<String, String> modules) {
  boolean isTestedVersion() {
    return Set.copyOf(versions().values()).equals(Set.of(tested));
  }

  /**
   * Describes the problem and its remedy if the modules belong to different minor releases, or if
   * {@code trial} fails to link. The trial must be a lambda: a method reference links too early.
   */
  Optional<String> problem(Runnable trial) {
    SortedMap<String, String> versions = versions();
    if (versions.values().stream().map(Library::minorRelease).distinct().count() > 1) {
      return Optional.of(withRemedy("has mixed versions " + versions));
    }
    try {
      trial.run();
      return Optional.empty();
    } catch (LinkageError e) {
      return Optional.of(
          withRemedy("is too old or has mixed versions (" + GrpcStatusText.rootCause(e) + ")"));
    }
  }

  private String withRemedy(String problem) {
    return "%s %s. In the program's dependencyManagement, import %s:%s before any other BOM, such as Spring Boot's, and remove other versions of %s."
        .formatted(name, problem, bom, tested, name);
  }

  private static List<String> minorRelease(String version) {
    return Stream.of(version.split("\\.")).limit(2).toList();
  }

  /**
   * Reads the jars' manifests. All classes of a fat jar have the program's version or none. Netty's
   * own version files are no help, because Ratis ships files of the same names for its private
   * copy.
   */
  private SortedMap<String, String> versions() {
    SortedMap<String, String> versions = new TreeMap<>();
    modules.forEach((module, type) -> version(type).ifPresent(v -> versions.put(module, v)));
    return versions;
  }

  private static Optional<String> version(String type) {
    try {
      Class<?> loaded = Class.forName(type, false, Library.class.getClassLoader());
      return Optional.ofNullable(loaded.getPackage().getImplementationVersion());
    } catch (ClassNotFoundException | LinkageError e) {
      return Optional.empty(); // the module is optional, or a later version has moved the class
    }
  }
}
