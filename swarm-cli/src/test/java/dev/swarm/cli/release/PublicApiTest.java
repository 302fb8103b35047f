package dev.swarm.cli.release;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.node.SwarmNode;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PublicApiTest {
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
}
