package dev.swarm.cli.e2e.embedding;

import static dev.swarm.node.client.Specs.generic;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.testing.FreePorts;
import dev.swarm.testing.TestSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The documented examples, built as a separate Maven project, and those of earlier releases. */
@Execution(ExecutionMode.CONCURRENT)
final class ExampleProjectIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String NATIVE_FEATURES = "src/test/resources/embedding/NativeFeatures.java";

  @TempDir static Path build;
  private static ExampleProject project;

  static List<ReleasedExamples> releases() throws IOException {
    return ReleasedExamples.all();
  }

  @BeforeAll
  static void buildProject() throws IOException {
    project = ExampleProject.build(build, TestSuite.FULL);
  }

  @Test
  @FullSuiteOnly
  void composeFileIsDeployed(@TempDir Path data) throws IOException {
    assertComposeFileIsDeployed(project, data);
  }

  private static void assertComposeFileIsDeployed(ExampleProject examples, Path data)
      throws IOException {
    String file = examples.source("cluster", "shop.yml").toString();
    List<String> command = examples.command("cluster", "DeployStack", "" + data, address(), file);
    assertEquals(
        List.of("plans shop_db", "plans shop_web", "shop_db runs 1", "shop_web runs 2"),
        ExternalCommands.run(command, Map.of(), LIMIT).ok().lines().toList());
  }

  /** The release's classes come first, so they replace those of the current example. */
  @ParameterizedTest
  @MethodSource("releases")
  void releasedExamplesCompileAndTwoNodesRunFromAClassPath(
      ReleasedExamples release, @TempDir Path directory) throws IOException {
    String classPath = release.compile(directory) + ":" + project.classPath("cluster");
    Path data = directory.resolve("data");
    String address = address();
    assertWorkerIsDrained(
        JavaCommand.onJre(JavaCommand.command(classPath, "TwoNodes", "" + data, address)),
        data,
        address);
  }

  @ParameterizedTest
  @MethodSource("releases")
  @FullSuiteOnly
  void releasedExamplesBuildWithTheirOwnPomsAndRun(
      ReleasedExamples release, @TempDir Path directory) throws Exception {
    ExampleProject examples = release.build(directory);

    assertComposeFileIsDeployed(examples, directory.resolve("stack"));
    assertWorkerRunsAJob(examples.command("worker", "JoinAsWorker"), directory);
    try (BootCopy boot = new BootCopy("boot", directory, directory.resolve("boot.log"))) {
      boot.start(examples.built("spring-boot", "worker.jar"), List.of(boot), "key");
      boot.awaitReady();
      boot.stop();
    }
  }

  @Test
  @FullSuiteOnly
  void twoNodesRunFromAShadedJar(@TempDir Path data) throws IOException {
    String address = address();
    Path jar = project.built("cluster", "cluster-1-shaded.jar");
    assertWorkerIsDrained(
        JavaCommand.onJre(JavaCommand.jar(jar, "" + data, address)), data, address);
  }

  @Test
  @FullSuiteOnly
  void twoNodesRunWithTheOldestSupportedLibraries(@TempDir Path data) throws IOException {
    String address = address();
    assertWorkerIsDrained(
        project.command("oldest-libraries", "TwoNodes", "" + data, address), data, address);
  }

  @Test
  @FullSuiteOnly
  void nativeFeaturesWorkFromAShadedJar(@TempDir Path data) throws IOException {
    Files.createFile(data.resolve("file"));
    Path jar = project.built("cluster", "cluster-1-shaded.jar");
    List<String> command = JavaCommand.command("" + jar, NATIVE_FEATURES, "" + data);
    assertEquals(
        List.of("inodes known: true", "files: 1"),
        ExternalCommands.run(command, Map.of(), LIMIT).ok().lines().toList());
  }

  @Test
  @FullSuiteOnly
  void nettyOfSpringBootFailsTheStartAndCreatesNothing(@TempDir Path directory) throws IOException {
    Path data = directory.resolve("data");
    List<String> command = project.command("boot-bom-first", "TwoNodes", "" + data, address());

    String error = ExternalCommands.run(command, Map.of(), LIMIT).err();

    assertTrue(error.contains("SwarmException: cannot start the node: Netty"), error);
    assertTrue(error.contains("io.netty:netty-bom:"), error);
    assertFalse(Files.exists(data));
  }

  private static String address() {
    return "127.0.0.1:" + FreePorts.port();
  }

  private static void assertWorkerIsDrained(List<String> twoNodes, Path data, String address)
      throws IOException {
    List<String> printed = ExternalCommands.run(twoNodes, Map.of(), LIMIT).ok().lines().toList();

    try (SwarmNode manager = SwarmNode.builder(data.resolve("a")).listen(address).start()) {
      String line = "runs on " + manager.id();
      assertEquals(List.of(line, line, line), printed);
    }
  }

  @Test
  @FullSuiteOnly
  void workerNeedsOnlyTheWorkerModule(@TempDir Path directory) throws Exception {
    String classPath = project.classPath("worker");
    for (String library : List.of("swarm-manager", "ratis", "jetty", "docker-java", "micrometer")) {
      assertFalse(classPath.contains("/" + library), classPath);
    }
    assertWorkerRunsAJob(WorkerPackaging.withExclusions(classPath), directory);
  }

  @Test
  @FullSuiteOnly
  void modularWorkerNeedsNoAddedModules(@TempDir Path directory) throws Exception {
    Path classes = directory.resolve("classes");
    assertWorkerRunsAJob(WorkerPackaging.modular(project.classPath("worker"), classes), directory);
  }

  @Test
  void neitherAPlainProgramNorTheDistributionGetsAJarForSpring() throws IOException {
    List<String> jars = new ArrayList<>(List.of(project.classPath("cluster").split(":")));
    assertFalse(jars.stream().anyMatch(jar -> jar.contains("/micrometer-")), jars::toString);
    try (Stream<Path> files = Files.walk(Path.of(System.getProperty("swarm.e2e.home")))) {
      files.map(Path::toString).forEach(jars::add);
    }
    assertEquals(
        List.of(),
        jars.stream()
            .filter(jar -> jar.matches(".*/(spring|commons-logging)-[^/]*[.]jar"))
            .toList());
  }

  @Test
  void noLibraryRegistersAResolverForTheJvm() throws IOException {
    for (String entry : project.classPath("cluster").split(":")) {
      if (entry.endsWith(".jar")) {
        try (ZipFile jar = new ZipFile(entry)) {
          assertNull(
              jar.getEntry("META-INF/services/java.net.spi.InetAddressResolverProvider"), entry);
        }
      }
    }
  }

  private static void assertWorkerRunsAJob(List<String> command, Path directory) throws Exception {
    String address = address();
    Path log = directory.resolve("worker.log");
    try (SwarmNode manager = SwarmNode.builder(directory.resolve("m")).listen(address).start()) {
      manager.init(address);
      SwarmClient swarm = manager.client().withTimeout(LIMIT);
      ProcessBuilder builder = new ProcessBuilder(JavaCommand.onJre(command));
      builder.command().addAll(List.of("" + directory.resolve("w"), address));
      builder.environment().put("JOIN_TOKEN", swarm.joinTokens().worker());
      Process worker = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
      try {
        swarm.services().create(generic("once", "echo", "ping").job(1, 1)).awaitCompletion(LIMIT);

        worker.getOutputStream().write("\n".getBytes(UTF_8));
        worker.getOutputStream().close();
        assertTrue(worker.waitFor(LIMIT), "the JVM exits after the node is closed");
        assertEquals(0, worker.exitValue());
        assertTrue(Files.readAllLines(log).contains("ping"));
      } finally {
        worker.destroyForcibly().waitFor();
        System.out.println(Files.readString(log));
      }
    }
  }
}
