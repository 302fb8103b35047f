package dev.swarm.worker.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.worker.api.UnavailableException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FailoverManagerCallerTest {
  private static String ask(String... managers) {
    return FailoverManagerCaller.ask(
        List.of(managers),
        address ->
            switch (address) {
              case "lost" ->
                  throw Status.UNAVAILABLE.withDescription("no route").asRuntimeException();
              case "frozen" -> throw Status.DEADLINE_EXCEEDED.asRuntimeException();
              case "refusing" -> throw Status.INVALID_ARGUMENT.asRuntimeException();
              default -> address;
            });
  }

  @Test
  void unreachableManagerIsSkippedButRejectionIsThrown() {
    assertEquals("well", ask("lost", "frozen", "well"));
    assertThrows(StatusRuntimeException.class, () -> ask("refusing", "well"));
  }

  @Test
  void errorListsManagersIfNoneResponds() {
    String message =
        String.valueOf(assertThrows(UnavailableException.class, () -> ask("lost")).getMessage());
    assertTrue(message.contains("none responds (lost: no route)"), message);
  }
}
