package dev.swarm.cli.e2e.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.testing.FreePorts;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compiles and runs each recorded release's example project, unchanged, on this build. */
final class ReleasedExamplesIT {
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir Path directory;

  static List<Path> archives() throws IOException {
    try (Stream<Path> releases = Files.list(Path.of("src/test/releases"))) {
      return releases.map(one -> one.resolve("examples.tar.gz")).filter(Files::exists).toList();
    }
  }

  /** Omits the module for Spring Boot, whose libraries are not on this test's class path. */
  @ParameterizedTest
  @MethodSource("archives")
  void sourcesCompileAndTwoNodesRun(Path archive) throws IOException {
    Path sources = unpack(archive);
    Path classes = directory.resolve("classes");
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH, "-d", "" + classes));
    try (Stream<Path> files = Files.walk(sources)) {
      files
          .filter(file -> !file.startsWith(sources.resolve("spring-boot")))
          .map(Path::toString)
          .filter(file -> file.endsWith(".java"))
          .forEach(arguments::add);
    }

    javac(arguments);

    String classPath = sources.resolve("logging") + ":" + classes + ":" + CLASS_PATH;
    Path data = directory.resolve("data");
    String address = FreePorts.address();
    ExampleProjectIT.assertWorkerIsDrained(
        JavaCommand.command(classPath, "TwoNodes", "" + data, address), data, address);
  }

  /** Omits the test of the module "copies", which takes minutes and must run alone. */
  @FullSuiteOnly
  @ParameterizedTest
  @MethodSource("archives")
  void projectBuildsWithItsOwnPomsAndItsProgramsRun(Path archive) throws Exception {
    Path sources = unpack(archive);

    ExampleProject project =
        ExampleProject.build(
            directory,
            sources,
            List.of(
                "package",
                "-Dswarm.version=" + SwarmVersion.CURRENT,
                "-Dtest=*Test,!RedeployTest",
                "-Dsurefire.failIfNoSpecifiedTests=false"));

    ExampleProjectIT.assertComposeFileIsDeployed(project, directory.resolve("stack"));
    ExampleProjectIT.assertWorkerRunsAJob(project.command("worker", "JoinAsWorker"), directory);
    try (BootCopy boot = new BootCopy("boot", directory, directory.resolve("boot.log"))) {
      boot.start(project.built("spring-boot", "worker.jar"), List.of(boot), "key");
      boot.awaitReady();
      boot.stop();
    }
  }

  private Path unpack(Path archive) throws IOException {
    Path sources = Files.createDirectory(directory.resolve("project"));
    ExternalCommands.run(List.of("tar", "-C", "" + sources, "-xzf", "" + archive)).ok();
    return sources;
  }

  private static void javac(List<String> arguments) {
    StringWriter messages = new StringWriter();
    PrintWriter out = new PrintWriter(messages);
    int status =
        ToolProvider.findFirst("javac")
            .orElseThrow()
            .run(out, out, arguments.toArray(String[]::new));
    assertEquals(0, status, messages::toString);
  }
}
