package dev.swarm.cli.e2e.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.worker.api.SwarmVersion;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** A release's recorded copy of {@code examples/embedding}, which is built unchanged. */
record ReleasedExamples(Path archive) {
  static List<ReleasedExamples> all() throws IOException {
    try (Stream<Path> releases = Files.list(Path.of("src/test/releases"))) {
      return releases
          .map(release -> release.resolve("examples.tar.gz"))
          .filter(Files::exists)
          .map(ReleasedExamples::new)
          .toList();
    }
  }

  /**
   * Compiles the sources without Maven, which is much faster, and returns the classes' directory.
   * Omits the sources that need Spring Boot or H2, which are not on the test's class path.
   */
  Path compile(Path directory) throws IOException {
    Path sources = unpack(directory);
    Path classes = directory.resolve("classes");
    String classPath = System.getProperty("java.class.path");
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", "" + classes));
    try (Stream<Path> files = Files.walk(sources)) {
      files
          .filter(file -> !file.startsWith(sources.resolve("spring-boot")))
          .filter(file -> !file.startsWith(sources.resolve("copies/src/test")))
          .map(Path::toString)
          .filter(file -> file.endsWith(".java"))
          .forEach(arguments::add);
    }
    StringWriter messages = new StringWriter();
    PrintWriter out = new PrintWriter(messages);
    ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
    assertEquals(0, javac.run(out, out, arguments.toArray(String[]::new)), messages::toString);
    return classes;
  }

  /**
   * Packages all modules with their own POMs, on this build's libraries. Runs their tests, except
   * that of the module "copies", which takes minutes and must run alone.
   */
  ExampleProject build(Path directory) throws IOException {
    return ExampleProject.build(
        directory,
        unpack(directory),
        List.of(
            "package",
            "-Dswarm.version=" + SwarmVersion.CURRENT,
            "-Dtest=*Test,!RedeployTest",
            "-Dsurefire.failIfNoSpecifiedTests=false"));
  }

  private Path unpack(Path directory) throws IOException {
    Path sources = Files.createDirectory(directory.resolve("project"));
    ExternalCommands.run(List.of("tar", "-C", "" + sources, "-xzf", "" + archive)).ok();
    return sources;
  }
}
