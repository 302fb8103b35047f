package dev.swarm.core.report.preview;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.Effect;
import dev.swarm.v1.Effect.Kind;
import dev.swarm.v1.Preview;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConfirmationTest {
  private static final String ID = "0123456789abcdef";

  private static Effect.Builder effect(Kind kind, String subject) {
    return Effect.newBuilder().setKind(kind).setSubject(subject).setText(subject);
  }

  private static Preview preview(Effect.Builder... effects) {
    Preview.Builder preview = Preview.newBuilder();
    List.of(effects).forEach(preview::addEffects);
    return preview.build();
  }

  private static Preview stops(int tasks) {
    return preview(
        IntStream.range(0, tasks)
            .mapToObj(slot -> effect(Kind.TASK_STOPS, "web." + slot))
            .toArray(Effect.Builder[]::new));
  }

  private static boolean covers(Preview shown, Preview current) throws RejectedException {
    return Confirmation.parse(Confirmation.of(ID, shown).text()).refusal(current).isEmpty();
  }

  @Test
  void requestMayDoLessButNotMore() throws RejectedException {
    assertTrue(covers(stops(2), stops(2)));
    assertTrue(covers(stops(2), stops(1)));
    assertTrue(covers(stops(0), preview(effect(Kind.TASK_STARTS, "web.1"))));
    assertEquals(
        Confirmation.OUTDATED + ". It would now say: web.2",
        Confirmation.of(ID, stops(2)).refusal(stops(3)).orElseThrow().message());
  }

  @Test
  void anotherDestinationOrBackupIsRefused() throws RejectedException {
    Effect.Builder move = effect(Kind.DATA_MOVES, "data").setToNode("h2");
    assertFalse(covers(preview(move), preview(move.clone().setToNode("h3"))));
    Effect.Builder restore = effect(Kind.DATA_REPLACED, "data").setText("Monday's backup");
    assertFalse(covers(preview(restore), preview(restore.clone().setText("Tuesday's backup"))));
  }

  @Test
  void newWarningIsRefusedUnlessOnlyAPortDiffers() throws RejectedException {
    Preview shown = Preview.newBuilder().addWarnings("h1 cannot reach port 5000").build();
    assertTrue(covers(shown, shown.toBuilder().setWarnings(0, "h1 cannot reach port 61").build()));
    assertFalse(covers(shown, shown.toBuilder().setWarnings(0, "h2 cannot reach port 5").build()));
  }

  @Test
  void effectsThatAreNowUnknownAreRefused() throws RejectedException {
    assertFalse(covers(stops(1), stops(0).toBuilder().setIncompleteReason("timeout").build()));
    assertFalse(covers(stops(1), stops(1).toBuilder().setUnlistedEffects(1).build()));
  }

  @Test
  void largePreviewFitsIntoAHeaderAndMustStayEqual() throws RejectedException {
    assertTrue(Confirmation.of(ID, stops(400)).text().length() < 4 << 10);
    assertTrue(Confirmation.of(ID, stops(1_000)).text().length() < 4 << 10);
    assertTrue(covers(stops(400), stops(399)));
    assertTrue(covers(stops(1_000), stops(1_000)));
    assertFalse(covers(stops(999), stops(1_000)));
  }

  @Test
  void malformedTextIsRejected() {
    for (String text : List.of("", ID + ".", ID + "/withdrawn", ID + ".abcdefgh".repeat(401))) {
      assertThrows(RejectedException.class, () -> Confirmation.parse(text), text);
    }
  }
}
