package dev.swarm.worker.lifecycle;

import dev.swarm.host.grpc.GrpcStatusText;
import dev.swarm.worker.api.UnavailableException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Tries a call on each manager in turn until one responds. */
final class FailoverManagerCaller {
  private FailoverManagerCaller() {}

  /**
   * Applies the idempotent {@code call} to each address until a manager answers.
   *
   * @throws UnavailableException if none answers
   */
  static <T> T ask(List<String> addresses, Function<String, T> call) {
    List<String> failures = new ArrayList<>();
    for (String address : addresses) {
      try {
        return call.apply(address);
      } catch (StatusRuntimeException e) {
        Status.Code code = e.getStatus().getCode();
        if (code != Status.Code.UNAVAILABLE && code != Status.Code.DEADLINE_EXCEEDED) {
          throw e;
        }
        failures.add(address + ": " + GrpcStatusText.of(e.getStatus()));
      }
    }
    throw new UnavailableException(
        "this operation requires a swarm manager, but none responds ("
            + String.join("; ", failures)
            + ")");
  }
}
