package dev.swarm.compose.build;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class ConcurrentStepsTest {
  private static final List<String> SERVICES = List.of("base", "web", "other");

  private final List<String> ended = new CopyOnWriteArrayList<>();

  @Test
  void independentStepOvertakesOneThatWaits() throws IOException {
    Semaphore otherEnded = new Semaphore(0);
    Map<String, String> results =
        ConcurrentSteps.run(
            SERVICES,
            (name, earlier) -> name.equals("web"),
            name -> {
              if (name.equals("base")) {
                assertDoesNotThrow(() -> otherEnded.acquire());
              }
              ended.add(name);
              otherEnded.release();
              return name + ":1";
            });
    assertEquals(List.of("other", "base", "web"), ended);
    assertEquals(Map.of("base", "base:1", "web", "web:1", "other", "other:1"), results);
  }

  @Test
  void failureIsThrownAfterTheRunningStepsAndStartsNoOther() {
    IOException failure = new IOException();
    ConcurrentSteps.Step step =
        name -> {
          if (name.equals("base")) {
            throw failure;
          }
          ended.add(name);
          return name;
        };
    assertSame(
        failure,
        assertThrows(
            IOException.class,
            () -> ConcurrentSteps.run(SERVICES, (name, earlier) -> name.equals("web"), step)));
    assertEquals(List.of("other"), ended);
  }
}
