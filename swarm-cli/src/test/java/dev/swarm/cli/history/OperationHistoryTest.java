package dev.swarm.cli.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OperationHistoryTest {
  private static final Optional<Boolean> DONE = Optional.of(true);
  private static final Optional<Boolean> REFUSED = Optional.of(false);
  private static final Optional<Boolean> UNKNOWN = Optional.empty();

  private final OperationHistory operationHistory = new OperationHistory();

  private static Optional<VersionedValue> seen(long version, String value) {
    return Optional.of(new VersionedValue(version, value));
  }

  private void assertLinearizable() {
    assertEquals(List.of(), operationHistory.violations());
  }

  private void assertViolation() {
    List<String> found = operationHistory.violations();
    assertEquals(1, found.size(), found::toString);
    assertTrue(found.getFirst().startsWith("a is not linearizable"), found.getFirst());
  }

  @Test
  void lostCreateIsDetected() {
    operationHistory.created("a", "1", 0, 10, DONE);
    operationHistory.read("a", 20, 30, Optional.empty());
    assertViolation();
  }

  @Test
  void lostUpdateIsDetected() {
    operationHistory.created("a", "1", 0, 10, DONE);
    operationHistory.read("a", 11, 12, seen(5, "1"));
    operationHistory.updated("a", 5, "2", 13, 20, DONE);
    operationHistory.read("a", 21, 30, seen(5, "1"));
    assertViolation();
  }

  @Test
  void staleReadAfterCompletedNewerReadIsDetected() {
    operationHistory.created("a", "1", 0, 10, DONE);
    operationHistory.read("a", 11, 12, seen(5, "1"));
    operationHistory.updated("a", 5, "2", 13, 100, DONE);
    operationHistory.read("a", 14, 20, seen(9, "2"));
    assertLinearizable();
    operationHistory.read("a", 15, 30, seen(5, "1"));
    assertLinearizable(); // this read began before the newer read returned
    operationHistory.read("a", 21, 30, seen(5, "1"));
    assertViolation();
  }

  @Test
  void twoSuccessfulUpdatesOfSameVersionAreDetected() {
    operationHistory.created("a", "1", 0, 10, DONE);
    operationHistory.read("a", 11, 12, seen(5, "1"));
    operationHistory.updated("a", 5, "2", 13, 20, DONE);
    operationHistory.updated("a", 5, "3", 13, 20, DONE);
    assertViolation();
  }

  @Test
  void rejectingAnUpdateBasedOnTheCurrentVersionIsAConsistencyViolation() {
    operationHistory.created("a", "1", 0, 10, DONE);
    operationHistory.read("a", 11, 12, seen(5, "1"));
    operationHistory.updated("a", 5, "2", 13, 20, REFUSED);
    assertViolation();
  }

  @Test
  void listedObjectThatWasNeverCreatedIsDetected() {
    operationHistory.listed(0, 10, Map.of("a", new VersionedValue(3, "1")));
    assertViolation();
  }

  @Test
  void listThatOmitsCreatedObjectIsDetected() {
    operationHistory.created("a", "1", 0, 10, DONE);
    operationHistory.created("b", "1", 0, 10, DONE);
    operationHistory.listed(20, 30, Map.of("b", new VersionedValue(3, "1")));
    assertViolation();
  }

  @Test
  void writeWithUnknownOutcomeMayApplyLateButNotBeUndone() {
    operationHistory.created("a", "1", 0, 10, UNKNOWN);
    operationHistory.read("a", 20, 30, Optional.empty());
    assertLinearizable();
    operationHistory.read("a", 40, 50, seen(5, "1"));
    assertLinearizable();
    operationHistory.read("a", 60, 70, Optional.empty());
    assertViolation();
  }

  @Test
  void decreasingVersionIsDetected() {
    operationHistory.created("a", "1", 0, 10, DONE);
    operationHistory.read("a", 11, 12, seen(5, "1"));
    operationHistory.updated("a", 5, "2", 13, 20, DONE);
    operationHistory.read("a", 21, 30, seen(4, "2"));
    assertViolation();
  }
}
