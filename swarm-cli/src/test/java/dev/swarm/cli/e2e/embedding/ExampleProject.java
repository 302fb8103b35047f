package dev.swarm.cli.e2e.embedding;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.core.model.NodeId;
import dev.swarm.manager.Manager;
import dev.swarm.worker.Worker;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Builds a copy of {@code examples/embedding} with Maven. Its temporary local repository contains
 * this build's artifacts, and links to the real local repository for third-party artifacts only.
 */
final class ExampleProject {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Path RESOURCES = Path.of("src/test/resources/embedding");
  private static final String NETTY_BOM =
      """
      <dependencyManagement><dependencies><dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>4.2.22.Final</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency></dependencies></dependencyManagement>
      """;
  private static final Duration BUILD_LIMIT = Duration.ofMinutes(9);
  private static final String SHORT_LIVED_JVM = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1";

  /**
   * A module of this build.
   *
   * @param packages a regular expression for the path prefixes of the module's classes and
   *     resources
   */
  private record Artifact(String id, String directory, Class<?> member, String packages) {}

  private static final List<Artifact> ARTIFACTS =
      List.of(
          new Artifact("swarm-proto", "proto", Task.class, "docker|dev/swarm/(v1|log|csi)"),
          new Artifact("swarm-core", "swarm-core", NodeId.class, "dev/swarm/(compose|core|host)"),
          new Artifact("swarm-worker", "swarm-worker", Worker.class, "dev/swarm/worker"),
          new Artifact(
              "swarm-manager",
              "swarm-manager",
              Manager.class,
              "dev/swarm/(manager|node|testkit)|META-INF/(services/org.apache.ratis|spring)"));

  private final Path project;

  private ExampleProject(Path project) {
    this.project = project;
  }

  /**
   * Compiles the example, except the modules of {@link CopiesExampleIT} and {@link
   * SpringBootExampleIT}.
   *
   * @param packages whether to run its tests and build the shaded jar too
   */
  static ExampleProject build(Path directory, boolean packages) throws IOException {
    return build(
        directory,
        packages
            ? List.of("-pl", "!copies,!spring-boot,!spring-boot-3", "package")
            : List.of("-pl", "cluster,worker", "test-compile"));
  }

  /** Runs Maven with these goals and options. */
  static ExampleProject build(Path directory, List<String> arguments) throws IOException {
    Path project = directory.resolve("project");
    copySources(ROOT.resolve("examples/embedding"), project);
    for (String module : List.of("boot-bom-first", "oldest-libraries")) {
      copy(RESOURCES.resolve(module + ".xml"), project.resolve(module, "pom.xml"));
      addModule(project, module);
    }
    addBoot3Variant(project);
    return build(directory, project, arguments);
  }

  /** Runs Maven on a copy of another project that uses this build's artifacts. */
  static ExampleProject buildCopy(Path directory, Path sources, List<String> arguments)
      throws IOException {
    Path project = directory.resolve("project");
    copySources(sources, project);
    return build(directory, project, arguments);
  }

  /** Runs Maven on the sources in {@code project}, with a local repository in {@code directory}. */
  static ExampleProject build(Path directory, Path project, List<String> arguments)
      throws IOException {
    Path repository = directory.resolve("repository");
    linkThirdPartyArtifacts(repository);
    install(repository.resolve("dev/swarm"));
    List<String> maven =
        new ArrayList<>(List.of("mvn", "-B", "-q", "-Dmaven.repo.local=" + repository));
    maven.addAll(List.of("-f", "" + project));
    maven.add("-DargLine=" + SHORT_LIVED_JVM + " " + JavaCommand.JRE_MODULES);
    maven.addAll(arguments);
    ExternalCommands.run(
            maven,
            Map.of("JAVA_HOME", System.getProperty("java.home"), "MAVEN_OPTS", SHORT_LIVED_JVM),
            BUILD_LIMIT)
        .ok();
    return new ExampleProject(project);
  }

  /** A file that the build wrote to the module's {@code target} directory. */
  Path built(String module, String file) {
    return project.resolve(module, "target", file);
  }

  Path source(String module, String file) {
    return project.resolve(module, file);
  }

  String classPath(String module) throws IOException {
    return built(module, "classes") + ":" + Files.readString(built(module, "classpath"));
  }

  List<String> command(String module, String... mainClassAndArguments) throws IOException {
    return JavaCommand.onJre(JavaCommand.command(classPath(module), mainClassAndArguments));
  }

  /**
   * Adds a copy of the Spring Boot module on Spring Boot 3.5, with Netty's BOM as the guide says.
   */
  private static void addBoot3Variant(Path project) throws IOException {
    Path module = project.resolve("spring-boot-3");
    copySources(project.resolve("spring-boot"), module);
    editPom(module, "<artifactId>spring-boot<", "<artifactId>spring-boot-3<");
    editPom(module, "<version>4.2.1<", "<version>3.5.16<");
    editPom(module, "</properties>", "</properties>" + NETTY_BOM);
    addModule(project, "spring-boot-3");
  }

  private static void addModule(Path project, String name) throws IOException {
    editPom(project, "</modules>", "<module>" + name + "</module></modules>");
  }

  private static void editPom(Path module, String text, String replacement) throws IOException {
    Path pom = module.resolve("pom.xml");
    String content = Files.readString(pom);
    assertTrue(content.contains(text), pom + " lacks " + text);
    Files.writeString(pom, content.replace(text, replacement));
  }

  private static void copySources(Path from, Path to) throws IOException {
    for (Path file : files(from, "(?!(.*/)?target/).*")) {
      copy(from.resolve(file), to.resolve(file));
    }
  }

  private static void linkThirdPartyArtifacts(Path repository) throws IOException {
    // REPOSITORY/org/slf4j/slf4j-api/VERSION/slf4j-api-VERSION.jar
    Path real = location(Logger.class).resolveSibling("../../../..").normalize();
    Files.createDirectories(repository.resolve("dev/swarm"));
    for (String parent : List.of("", "dev")) {
      if (Files.isDirectory(real.resolve(parent))) {
        try (Stream<Path> groups = Files.list(real.resolve(parent))) {
          for (Path group : groups.toList()) {
            Path link = repository.resolve(real.relativize(group));
            if (!Files.exists(link)) {
              Files.createSymbolicLink(link, group);
            }
          }
        }
      }
    }
  }

  private static void install(Path group) throws IOException {
    String version =
        Files.readString(ROOT.resolve("pom.xml"))
            .replaceFirst("(?s).*?<version>(.*?)</version>.*", "$1");
    copy(ROOT.resolve("pom.xml"), group.resolve("swarm", version, "swarm-" + version + ".pom"));
    for (Artifact artifact : ARTIFACTS) {
      String name = "%1$s/%2$s/%1$s-%2$s".formatted(artifact.id(), version);
      copy(ROOT.resolve(artifact.directory(), "pom.xml"), group.resolve(name + ".pom"));
      Path built = location(artifact.member());
      if (Files.isDirectory(built)) { // as in an IDE, which builds no jars
        pack(built, artifact.packages(), group.resolve(name + ".jar"));
      } else {
        copy(built, group.resolve(name + ".jar"));
      }
    }
  }

  private static void pack(Path classes, String packages, Path jar) throws IOException {
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      for (Path file : files(classes, "(" + packages + ").*")) {
        out.putNextEntry(new JarEntry(file.toString()));
        Files.copy(classes.resolve(file), out);
      }
    }
  }

  private static List<Path> files(Path tree, String regex) throws IOException {
    try (Stream<Path> all = Files.walk(tree)) {
      return all.filter(Files::isRegularFile)
          .map(tree::relativize)
          .filter(file -> file.toString().matches(regex))
          .toList();
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectories(to.resolveSibling(""));
    Files.copy(from, to);
  }

  private static Path location(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }
}
