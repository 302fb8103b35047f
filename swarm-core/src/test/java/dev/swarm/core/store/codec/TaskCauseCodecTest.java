package dev.swarm.core.store.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.log.v1.Cause.Kind;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TaskCauseCodecTest {
  static Stream<Kind> kinds() {
    return Arrays.stream(Kind.values())
        .filter(kind -> kind != Kind.NONE && kind != Kind.UNRECOGNIZED);
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void everyCauseKindRoundTripsAndHasDisplayText(Kind kind) {
    dev.swarm.log.v1.Cause wire =
        dev.swarm.log.v1.Cause.newBuilder()
            .setKind(kind)
            .setNodeId("n1")
            .setNumber(7)
            .setText("node.labels.zone==a")
            .build();
    Cause cause = TaskCauseCodec.decode(wire);
    assertNotEquals(Cause.Plain.NONE, cause);
    assertFalse(cause.words(NodeId::value).isEmpty());
    dev.swarm.log.v1.Cause again = TaskCauseCodec.encode(cause).orElseThrow();
    assertEquals(kind, again.getKind());
    assertEquals(cause, TaskCauseCodec.decode(again));
  }

  @Test
  void everyParameterlessCauseHasProtobufKindWithSameName() {
    for (Cause.Plain plain : Cause.Plain.values()) {
      assertEquals(plain == Cause.Plain.NONE, TaskCauseCodec.encode(plain).isEmpty());
      assertTrue(Arrays.stream(Kind.values()).anyMatch(kind -> kind.name().equals(plain.name())));
    }
  }

  @Test
  void unknownKindDecodesAsNoCause() {
    assertEquals(
        Cause.Plain.NONE,
        TaskCauseCodec.decode(dev.swarm.log.v1.Cause.newBuilder().setKindValue(999).build()));
  }
}
