package dev.swarm.cli.release;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.node.SwarmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PublicApiTest {
  private static final List<String> USER_DOCS =
      List.of(
          "README.md",
          "examples",
          "docs/start",
          "docs/guides",
          "docs/operations",
          "docs/reference");

  @Test
  void publicApiSignaturesUseOnlyTypesMarkedPublicApi() {
    Set<String> marked = PublicApiTypes.all().stream().map(Class::getName).collect(toSet());

    String unmarked =
        JavaApiSignatureLister.of(PublicApiTypes.all()).stream()
            .map(line -> line.split("[ $]", 2)[0])
            .distinct()
            .filter(topLevelType -> !marked.contains(topLevelType))
            .collect(joining("\n"));

    assertTrue(marked.contains(SwarmNode.class.getName()));
    assertEquals("", unmarked, "mark these types @PublicApi, or keep them out of the signatures");
  }

  @Test
  void everyMarkedTypeIsShownInTheUserDocsOrNeededByOneThatIs() throws IOException {
    Set<String> words = wordsOfUserDocs();
    List<Class<?>> shown =
        PublicApiTypes.all().stream().filter(type -> words.contains(type.getSimpleName())).toList();
    Set<String> needed =
        JavaApiSignatureLister.of(shown).stream()
            .map(line -> line.split(" ", 2)[0])
            .collect(toSet());

    assertEquals(
        List.of(),
        PublicApiTypes.all().stream().filter(type -> !needed.contains(type.getName())).toList(),
        "document these types, or remove their mark");
  }

  private static Set<String> wordsOfUserDocs() throws IOException {
    Set<String> words = new HashSet<>();
    for (String place : USER_DOCS) {
      try (Stream<Path> files = Files.walk(Path.of("..", place))) {
        for (Path file : files.filter(one -> one.toString().matches(".*[.](md|java)")).toList()) {
          words.addAll(List.of(Files.readString(file).split("\\W+")));
        }
      }
    }
    return words;
  }
}
