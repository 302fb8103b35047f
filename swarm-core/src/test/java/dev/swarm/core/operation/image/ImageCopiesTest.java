package dev.swarm.core.operation.image;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeId;
import dev.swarm.v1.StoredImages;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageCopiesTest {
  /** Each letter is a manager that has the image (h), is copying it (c) or is full (f). */
  @ParameterizedTest
  @CsvSource({
    "hhh, ''",
    "hhc, 2",
    "hhf, ''",
    "hcf, 1 2",
    "hff, 1 2",
    "hf, 1",
    "chc, ''",
    "hhhhc, ''",
    "hhhcf, 3"
  })
  void demotionOfTheFirstManagerWaitsOnlyForCopiesThatCanOrMustBeMade(
      String managers, String awaited) {
    Map<NodeId, StoredImages> all = new HashMap<>();
    for (int i = 0; i < managers.length(); i++) {
      all.put(
          new NodeId("" + i),
          StoredImages.newBuilder()
              .addAllDigests(managers.charAt(i) == 'h' ? List.of("d") : List.of())
              .setSpaceRefusal(managers.charAt(i) == 'f' ? "full" : "")
              .build());
    }
    assertEquals(
        awaited,
        new ImageCopies(all)
            .awaitedBy(new NodeId("0")).stream()
                .map(NodeId::value)
                .collect(Collectors.joining(" ")));
  }
}
