package dev.swarm.cli.node.daemon;

import dev.swarm.cli.node.engineapi.http.ApiRejection;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Asks managers in turn until one answers: any of them may be lost. */
final class AnyManager {
  private AnyManager() {}

  /**
   * @param call is given an address; it must do no harm if it is done twice
   * @throws ApiRejection if none answers
   */
  static <T> T ask(List<String> addresses, Function<String, T> call) {
    List<String> silences = new ArrayList<>();
    for (String address : addresses) {
      try {
        return call.apply(address);
      } catch (StatusRuntimeException e) {
        Status.Code code = e.getStatus().getCode();
        if (code != Status.Code.UNAVAILABLE && code != Status.Code.DEADLINE_EXCEEDED) {
          throw e;
        }
        silences.add(address + ": " + e.getStatus().getDescription());
      }
    }
    throw ApiRejection.unavailable(
        "this operation requires a swarm manager, but none responds ("
            + String.join("; ", silences)
            + ")");
  }
}
