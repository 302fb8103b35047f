package dev.swarm.cli.terminal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.FakeSleeper;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DeadlineTest {
  private final Deadline threeAttempts = Deadline.afterAttempts(3, Duration.ofNanos(1), "it");
  private int attempts;

  private int fail() throws IOException {
    throw new IOException("attempt " + ++attempts);
  }

  @Test
  void aPollEndsWhenItIsDoneOrAfterTheLimit() throws IOException {
    Deadline deadline =
        Deadline.after(Duration.ofSeconds(5), Duration.ofSeconds(2), new FakeSleeper(), "it");
    assertTrue(deadline.await(() -> ++attempts == 2));
    assertEquals(5, deadline.poll(() -> ++attempts, _ -> false));
  }

  @Test
  void onlyATransientFailureIsRetriedAndTheLastIsThrown() {
    assertEquals(
        "attempt 3",
        assertThrows(IOException.class, () -> threeAttempts.retry(this::fail, _ -> true))
            .getMessage());
    assertThrows(IOException.class, () -> threeAttempts.retry(this::fail, _ -> false));
    assertEquals(4, attempts);
  }

  @Test
  void anInterruptEndsTheWaitAndStaysSet() {
    Thread.currentThread().interrupt();
    assertThrows(InterruptedIOException.class, () -> threeAttempts.retry(this::fail, _ -> true));
    assertTrue(Thread.interrupted());
  }
}
