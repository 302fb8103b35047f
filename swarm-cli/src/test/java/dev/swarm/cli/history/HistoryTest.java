package dev.swarm.cli.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that the linearizability checker detects anomalies such as lost writes and stale reads. */
class HistoryTest {
  private static final Optional<Boolean> DONE = Optional.of(true);
  private static final Optional<Boolean> REFUSED = Optional.of(false);
  private static final Optional<Boolean> UNKNOWN = Optional.empty();

  private final History history = new History();

  private static Optional<Seen> seen(long version, String value) {
    return Optional.of(new Seen(version, value));
  }

  private void assertSound() {
    assertEquals(List.of(), history.violations());
  }

  private void assertFound() {
    List<String> found = history.violations();
    assertEquals(1, found.size(), found::toString);
    assertTrue(found.getFirst().startsWith("a is not linearizable"), found.getFirst());
  }

  @Test
  void lostCreateIsDetected() {
    history.created("a", "1", 0, 10, DONE);
    history.read("a", 20, 30, Optional.empty());
    assertFound();
  }

  @Test
  void lostUpdateIsDetected() {
    history.created("a", "1", 0, 10, DONE);
    history.read("a", 11, 12, seen(5, "1"));
    history.updated("a", 5, "2", 13, 20, DONE);
    history.read("a", 21, 30, seen(5, "1"));
    assertFound();
  }

  @Test
  void staleReadAfterCompletedNewerReadIsDetected() {
    history.created("a", "1", 0, 10, DONE);
    history.read("a", 11, 12, seen(5, "1"));
    history.updated("a", 5, "2", 13, 100, DONE);
    history.read("a", 14, 20, seen(9, "2"));
    assertSound();
    history.read("a", 15, 30, seen(5, "1"));
    assertSound(); // this read began before the newer read returned
    history.read("a", 21, 30, seen(5, "1"));
    assertFound();
  }

  @Test
  void twoSuccessfulUpdatesOfSameVersionAreDetected() {
    history.created("a", "1", 0, 10, DONE);
    history.read("a", 11, 12, seen(5, "1"));
    history.updated("a", 5, "2", 13, 20, DONE);
    history.updated("a", 5, "3", 13, 20, DONE);
    assertFound();
  }

  @Test
  void rejectedUpdateOfCurrentVersionIsDetected() {
    history.created("a", "1", 0, 10, DONE);
    history.read("a", 11, 12, seen(5, "1"));
    history.updated("a", 5, "2", 13, 20, REFUSED);
    assertFound();
  }

  @Test
  void listedObjectThatWasNeverCreatedIsDetected() {
    history.listed(0, 10, Map.of("a", new Seen(3, "1")));
    assertFound();
  }

  @Test
  void listThatOmitsCreatedObjectIsDetected() {
    history.created("a", "1", 0, 10, DONE);
    history.created("b", "1", 0, 10, DONE);
    history.listed(20, 30, Map.of("b", new Seen(3, "1")));
    assertFound();
  }

  @Test
  void writeWithUnknownOutcomeMayApplyLateButNotBeUndone() {
    history.created("a", "1", 0, 10, UNKNOWN);
    history.read("a", 20, 30, Optional.empty());
    assertSound();
    history.read("a", 40, 50, seen(5, "1"));
    assertSound();
    history.read("a", 60, 70, Optional.empty());
    assertFound();
  }

  @Test
  void decreasingVersionIsDetected() {
    history.created("a", "1", 0, 10, DONE);
    history.read("a", 11, 12, seen(5, "1"));
    history.updated("a", 5, "2", 13, 20, DONE);
    history.read("a", 21, 30, seen(4, "2"));
    assertFound();
  }
}
