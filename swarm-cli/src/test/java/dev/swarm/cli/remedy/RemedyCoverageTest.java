package dev.swarm.cli.remedy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.report.health.ProblemKind;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Requires a test with {@link Repairs} for each kind of health problem. */
class RemedyCoverageTest {
  private static final Path SOURCES = Path.of("src/test/java");

  private static final Map<ProblemKind, String> EXEMPT =
      Map.of(
          ProblemKind.SWARM_SPLIT,
          "needs two Raft groups; ForcedSplitIT follows the remedy for a forced new cluster");

  @Test
  void everyKindOfProblemHasATestThatFollowsItsRemedy() throws Exception {
    Set<ProblemKind> untested = EnumSet.allOf(ProblemKind.class);
    for (Class<?> type : remedyTests()) {
      assertTrue(RemedyScenario.class.isAssignableFrom(type), type.getName());
      Stream.of(type.getDeclaredMethods())
          .filter(method ->
              method.isAnnotationPresent(Test.class)
                  || method.isAnnotationPresent(ParameterizedTest.class))
          .flatMap(method -> Stream.ofNullable(method.getAnnotation(Repairs.class)))
          .flatMap(repairs -> Stream.of(repairs.value()))
          .forEach(untested::remove);
    }

    assertEquals(
        EXEMPT.keySet(), untested, "add a test with @Repairs to a class named *RemedyTest");
  }

  static List<Class<?>> remedyTests() throws IOException, ClassNotFoundException {
    List<Class<?>> types = new ArrayList<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(path -> path.toString().endsWith("RemedyTest.java")).toList()) {
        String name = SOURCES.relativize(file).toString().replace(".java", "");
        types.add(Class.forName(name.replace(File.separatorChar, '.')));
      }
    }
    return types;
  }
}
