package com.example.billing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.billing.Copy.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks what must be true after each step of a deployment. */
final class Verifier {
  private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(30);

  private final Deployment deployment;
  private final Database database;
  private final List<String> slowSteps = new ArrayList<>();

  Verifier(Deployment deployment, Database database) {
    this.deployment = deployment;
    this.database = database;
  }

  /** Waits until the swarm is healthy, and all shards write the price of one allowed build. */
  void verify(String step, Build... allowed) throws Exception {
    Duration recovery =
        Await.until(() -> {
          assertOneReadySwarm(step);
          assertShardsWrite(step, allowed);
          assertHealthy(step);
        });
    String result = step + ": recovered in " + recovery.toMillis() + " ms";
    System.out.printf("%tT %s%n", System.currentTimeMillis(), result);
    if (recovery.compareTo(RECOVERY_LIMIT) > 0) {
      slowSteps.add(result);
    }
    assertEquals(List.of(), database.staleWriters(), step + ": stale writes");
    assertEquals(List.of(), database.unreadableTasks(), step + ": build 2's tasks on build 1");
  }

  /** Runs at the end of a test, so that a slow step does not hide a later step's wrong result. */
  void assertNoStepWasSlow() {
    assertEquals(List.of(), slowSteps);
  }

  void assertShardsWrite(String step, Build... allowed) throws Exception {
    List<String> writers = database.sampleWriters();
    List<String> shards = writers.stream().filter(row -> row.startsWith("subscriptions")).toList();
    assertTrue(
        Stream.of(allowed).map(Verifier::shardsOf).anyMatch(shards::equals),
        step + ": the writers are " + writers);

    List<String> others = writers.stream().filter(row -> !shards.contains(row)).toList();
    if (deployment.builds().length == 1) {
      assertEquals(List.of(ownServiceOf(allowed[0])), others, step);
    } else if (allowed.length == 1) {
      assertTrue(others.contains(ownServiceOf(allowed[0])), step + ": the writers are " + writers);
    }
  }

  private void assertOneReadySwarm(String step) {
    String swarm = deployment.peers().getFirst().probe("/ready").text();
    for (Copy copy : deployment.copies()) {
      assertEquals(new Response(200, swarm), copy.probe("/ready"), step + ": " + copy.hostname());
    }
  }

  private void assertHealthy(String step) {
    for (Copy peer : deployment.peers()) {
      assertEquals(new Response(200, "3 managers, problems: []"), peer.probe("/health"), step);
    }
  }

  private static List<String> shardsOf(Build build) {
    String price = build == Build.V1 ? "900 USD" : "800 EUR";
    return IntStream.rangeClosed(1, 6).mapToObj(n -> "subscriptions." + n + " " + price).toList();
  }

  private static String ownServiceOf(Build build) {
    return build == Build.V1 ? "postage.1 80 USD" : "reminders.1 250 EUR";
  }
}
