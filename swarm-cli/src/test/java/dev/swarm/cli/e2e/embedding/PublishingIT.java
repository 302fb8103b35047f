package dev.swarm.cli.e2e.embedding;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the publishing command of CONTRIBUTING.md on a copy of the sources, into a directory. */
@FullSuiteOnly
@Timeout(value = 20, unit = TimeUnit.MINUTES) // longer than the command's own limit
final class PublishingIT {
  private static final String CENTRAL =
      " -Pcentral -Dpublish.url=https://example.org/swarm -Dpublish.git=https://example.org/s.git"
          + " -Dpublish.developer=Publisher -Dpublish.email=publisher@example.org";

  @Test
  void documentedCommandPublishesEachLibraryWithSourcesAndJavadoc(
      @TempDir Path sources, @TempDir Path repository) throws IOException {
    String command =
        Files.readAllLines(Path.of("../CONTRIBUTING.md")).stream()
            .filter(line -> line.contains("mvn -B deploy"))
            .findFirst()
            .orElseThrow()
            .replace("ID::URL", "test::" + repository.toUri());
    String copy =
        "tar -c -C .. --exclude=target --exclude=.git --exclude=node_modules . | tar -x -C \"$0\"";
    ExternalCommands.run(
            List.of(
                "sh",
                "-ec",
                copy + "; cd \"$0\";" + command + " -q -Dmaven.install.skip" + CENTRAL,
                "" + sources),
            Map.of("JAVA_HOME", System.getProperty("java.home")),
            Duration.ofMinutes(15))
        .ok();

    try (Stream<Path> files = Files.walk(repository)) {
      List<String> names =
          files
              .map(file -> file.getFileName().toString().replaceFirst("-\\d[\\d.-]*\\d", ""))
              .toList();
      assertTrue(names.contains("swarm.pom"), names::toString);
      for (String module : List.of("proto", "core", "worker", "manager")) {
        for (String suffix : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar")) {
          assertTrue(names.contains("swarm-" + module + suffix), module + suffix + " in " + names);
        }
      }
    }
    try (Stream<Path> files = Files.walk(repository)) {
      for (Path pom : files.filter(file -> file.toString().endsWith(".pom")).toList()) {
        String text = Files.readString(pom);
        for (String value :
            List.of(
                "<url>https://example.org/swarm</url>",
                "<connection>scm:git:https://example.org/s.git</connection>",
                "<name>Publisher</name>")) {
          assertTrue(text.contains(value), value + " in " + text);
        }
        assertTrue(
            !pom.toString().contains("/swarm/swarm/") || text.contains("netty-bom"),
            "the parent stays a BOM");
      }
    }
  }
}
