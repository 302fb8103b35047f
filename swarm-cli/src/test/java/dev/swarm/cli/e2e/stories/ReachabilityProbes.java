package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Asserts that a client can or cannot reach a server. Any reply line counts as reachable. */
final class ReachabilityProbes {
  private static final String CALL =
      "exec 3<>/dev/$0/$1/$2 && printf 'GET / HTTP/1.0\\r\\n\\r\\n' >&3 && head -n 1 <&3";

  private final Map<String, CompletableFuture<String>> blocked = new LinkedHashMap<>();

  /** Returns the server's reply, or an empty string if none arrives within two seconds. */
  private static String call(EchoClient from, String protocol, String address, int port) {
    List<String> command =
        List.of("timeout", "2", "bash", "-c", CALL, protocol, address, Integer.toString(port));
    return from.place().apply(command).out().strip();
  }

  static String answer(EchoClient from, String protocol, String address, int port) {
    String[] answer = {""};
    Poller.await(
        "%s:%d/%s answers".formatted(address, port, protocol),
        SwarmDriver.LIMIT,
        () -> {
          answer[0] = call(from, protocol, address, port);
          return !answer[0].isEmpty();
        });
    return answer[0];
  }

  /** Starts a call that must fail. The calls wait for their timeouts concurrently. */
  ReachabilityProbes blocked(
      String client, EchoClient from, String protocol, String address, int port) {
    blocked.put(
        "%s reaches %s:%d/%s".formatted(client, address, port, protocol),
        CompletableFuture.supplyAsync(
            () -> call(from, protocol, address, port), Thread::startVirtualThread));
    return this;
  }

  void assertAllBlocked() {
    assertEquals(
        List.of(),
        blocked.entrySet().stream()
            .filter(call -> !call.getValue().join().isEmpty())
            .map(Map.Entry::getKey)
            .toList());
  }
}
