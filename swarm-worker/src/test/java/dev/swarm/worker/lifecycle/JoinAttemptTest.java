package dev.swarm.worker.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import dev.swarm.worker.identity.JoinException;
import dev.swarm.worker.identity.JoinException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JoinAttemptTest {
  private static final int TRIES = 10;

  private final List<Duration> pauses = new ArrayList<>();

  private JoinAttempt failing(Kind kind) {
    return new JoinAttempt(
        () -> {
          throw new JoinException(kind, "because");
        },
        issuedIdentity -> {},
        pause -> {
          pauses.add(pause);
          if (pauses.size() == TRIES) {
            throw new InterruptedException();
          }
        });
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void onlyTemporaryFailuresAreRetriedWithBackoff(Kind kind) {
    JoinAttempt attempt = failing(kind);
    attempt.start(Runnable::run);
    assertTrue(attempt.isRefused());
    SwarmException end =
        assertThrows(SwarmException.class, () -> attempt.await(Duration.ofSeconds(1)));
    switch (kind) {
      case UNREACHABLE, TIMEOUT -> {
        assertEquals(
            List.of(500L, 1000L, 2000L, 4000L, 8000L, 10_000L, 10_000L, 10_000L, 10_000L, 10_000L),
            pauses.stream().map(Duration::toMillis).toList());
        assertEquals(UnavailableException.class, end.getClass());
      }
      case ADDRESS, FINGERPRINT, LOCAL, TOKEN, REFUSED -> {
        assertEquals(List.of(), pauses);
        assertEquals("because", String.valueOf(end.getMessage()));
      }
    }
  }

  @Test
  void missingClassEndsTheAttemptAndIsNamed() {
    JoinAttempt attempt =
        new JoinAttempt(
            () -> {
              throw new NoClassDefFoundError("io/netty/Gone");
            },
            issuedIdentity -> {},
            pause -> {});
    attempt.start(Runnable::run);
    SwarmException end = assertThrows(SwarmException.class, () -> attempt.await(Duration.ZERO));
    assertTrue(String.valueOf(end.getMessage()).endsWith("NoClassDefFoundError: io/netty/Gone"));
  }

  @Test
  void cancelInterruptsAttemptDuringBackoff() throws Exception {
    CountDownLatch waiting = new CountDownLatch(1);
    JoinAttempt attempt =
        new JoinAttempt(
            () -> {
              throw new JoinException(Kind.UNREACHABLE, "nobody there");
            },
            issuedIdentity -> {},
            pause -> {
              waiting.countDown();
              new CountDownLatch(1).await();
            });
    attempt.start(task -> Thread.ofVirtual().start(task));
    waiting.await();
    assertEquals("nobody there", attempt.lastError());
    assertFalse(attempt.await(Duration.ZERO));
    attempt.cancel();
    assertTrue(attempt.isRefused());
    attempt.cancel();
  }
}
