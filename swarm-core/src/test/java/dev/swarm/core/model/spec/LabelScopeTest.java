package dev.swarm.core.model.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LabelScopeTest {
  private static final Pattern NAME = Pattern.compile("\"(dev\\.swarm\\.[a-z][a-z.-]*)\"");

  /**
   * Loggers, session and log attributes, options of the network driver, and a debug container's
   * mark.
   */
  private static final Pattern NO_LABEL =
      Pattern.compile(
          "dev\\.swarm\\.(audit|body|budget|peer|target|alias\\.|gateway|local-subnets|nameservers"
              + "|first-in-hosts|network|omit-from-hosts|probe|reorder-hosts|unmap-in-hosts"
              + "|task\\.slot|debug\\.node)");

  @Test
  void tableHasEveryLabelInTheSources() throws IOException {
    Set<String> names = new TreeSet<>();
    for (String module : List.of("swarm-core", "swarm-worker", "swarm-manager", "swarm-cli")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          NAME.matcher(Files.readString(file)).results().forEach(name -> names.add(name.group(1)));
        }
      }
    }
    assertTrue(names.contains(DomainRoute.LABEL));

    names.removeIf(
        name -> NO_LABEL.matcher(name).matches() || LabelScope.scopeOf(name).isPresent());
    assertEquals(Set.of(), names, "add these labels to LabelScope");
  }

  @Test
  void routeOptionsAreReportedOnlyOutsideAService() {
    Map<String, String> labels = Map.of("dev.swarm.domain.anything", "", "dev.swarmpit", "");

    assertEquals(List.of(), LabelScope.SERVICE.warnings("web", labels));
    assertLinesMatch(
        List.of(".*anything.*: set it on the service .*"),
        LabelScope.CONTAINER.warnings("web", labels));
  }
}
