package dev.swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.node.ServletContainer.ContextLoader;
import dev.swarm.testing.FreePorts;
import dev.swarm.testing.TestSuite;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs nodes in isolated class loaders, on only the modules that the guide lists for jlink. */
class ClassLoaderTest {
  /** Keeps the heap dump of a failure. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @BeforeEach
  void requireFullSuite() {
    assumeTrue(TestSuite.FULL, "needs the full suite");
  }

  @Test
  void everyUndeployReleasesItsLoader() throws Exception {
    ContextLoader[] deploys = ContextLoader.values();
    List<String> command = new ArrayList<>();
    command.add(System.getProperty("java.home") + "/bin/java");
    command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    // The JDK's method handles for records refer softly to the classes that they last met.
    command.add("-XX:SoftRefLRUPolicyMSPerMB=0");
    command.add("--limit-modules=" + documentedModules());
    command.addAll(List.of("-cp", testClasses(), ServletContainer.class.getName()));
    command.addAll(List.of(directory.toString(), withoutNativeLibraries(), sixPorts()));
    Arrays.stream(deploys).map(ContextLoader::name).forEach(command::add);
    Path log = directory.resolve("container.log");
    Process container =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean exited = container.waitFor(4, TimeUnit.MINUTES);
      String output = Files.readString(log);
      assertTrue(exited, output);
      assertEquals(0, container.exitValue(), output);
      assertEquals(
          deploys.length, output.lines().filter("a task logged hello"::equals).count(), output);
    } finally {
      container.destroyForcibly().waitFor();
    }
  }

  private static String documentedModules() throws Exception {
    Matcher jlink =
        Pattern.compile("jlink .*--add-modules (\\S+)")
            .matcher(Files.readString(Path.of("../docs/guides/embedding.md")));
    assertTrue(jlink.find(), "the guide has no jlink command");
    return jlink.group(1);
  }

  private static String testClasses() throws Exception {
    var source = ServletContainer.class.getProtectionDomain().getCodeSource();
    return Path.of(source.getLocation().toURI()).toString();
  }

  private static String withoutNativeLibraries() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.matches(".*/(AmazonCorretto|netty-tcnative-boringssl)[^/]*"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static String sixPorts() {
    return Stream.generate(() -> "" + FreePorts.port()).limit(6).collect(Collectors.joining(","));
  }
}
