package dev.swarm.node.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.testkit.TestCluster;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.engine.SimpleEngine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ApplyChangesTest {
  /** The payload and the shard count of each running task, by its ID. */
  private final Map<String, String> running = new ConcurrentHashMap<>();

  @AutoClose
  private final TestCluster cluster =
      TestCluster.start(
          1,
          node ->
              SimpleEngine.of(
                  "shard",
                  task -> {
                    boolean sharded =
                        task.task().getServiceAnnotations().containsLabels("dev.swarm.sharded");
                    running.put(
                        task.task().getId(),
                        task.payload() + (sharded ? " of " + task.shards() : ""));
                    try {
                      new CountDownLatch(1).await();
                    } finally {
                      running.remove(task.task().getId());
                    }
                  }));

  private final SwarmClient client = cluster.client();
  private final Services services = client.services();

  @Test
  void secretWithADriverIsRejectedIfTheLeaderLacksThePlugin() {
    var refusal =
        assertThrows(
            InvalidRequestException.class, () -> client.secrets().createWithDriver("db", "vault"));
    assertTrue(refusal.getMessage().contains("secret driver"), refusal.getMessage());
    assertEquals(List.of(), client.secrets().list());
  }

  @Test
  void suspendedJobStaysSuspended() {
    ServiceBuilder job = app("p1").job(1, 1).schedule(JobSchedule.cron("* * * * *"));
    services.applyChanges(job);
    client.jobs().suspend("app");
    int runs = client.jobs().runs("app").getRunsCount();
    services.applyChanges(job.label("team", "a").payload("p2"));
    cluster.advance(Duration.ofMinutes(2));
    assertEquals(runs, client.jobs().runs("app").getRunsCount());
    assertEquals(1, services.list(Map.of("team", "a")).size());
  }

  @Test
  void shardCountStaysUntilTheDeclaredCountChanges() {
    services.applyChanges(app("p1").sharded());
    services.scale("app", 3);
    assertEquals(List.of("p2 of 3", "p2 of 3", "p2 of 3"), deploy(app("p2").sharded()));
    assertEquals(List.of("p2 of 1"), deploy(app("p2").sharded().replicas(1)));
  }

  @Test
  void rotatedSecretKeepsItsNewValue() {
    client.secrets().create("key", "old".getBytes(UTF_8));
    client.secrets().create("other", "other".getBytes(UTF_8));
    deploy(app("p1").secret("key"));
    String rotated = client.secrets().rotate("key", "new".getBytes(UTF_8), false).id();
    for (ServiceBuilder next :
        List.of(app("p2").secret("key"), app("p2").secret("key").secret("other"))) {
      assertEquals(List.of("p2", "p2"), deploy(next));
      assertEquals(
          rotated,
          services.get("app").getSpec().getTask().getGeneric().getSecrets(0).getSecretId());
    }
  }

  @Test
  void changedDeclarationTakesTheCurrentVersionOfItsSecret() {
    client.secrets().create("key", "old".getBytes(UTF_8));
    deploy(app("p1").secret("key"));
    var changed =
        client.secrets().get("key").getSpec().toBuilder().setData(ByteString.copyFromUtf8("new"));
    client.secrets().apply(changed.build(), false);
    assertEquals(List.of("p2", "p2"), deploy(app("p2").secret("key")));
    assertEquals(
        client.secrets().get("key").getId(),
        services.get("app").getSpec().getTask().getGeneric().getSecrets(0).getSecretId());
  }

  @Test
  void applyOfTheSameDeclarationWithASecretKeepsTheReplicas() {
    client.secrets().create("key", "old".getBytes(UTF_8));
    services.applyChanges(app("p1").secret("key"));
    services.scale("app", 3);
    assertEquals(
        3,
        services.apply(app("p1").secret("key")).service().getSpec().getReplicated().getReplicas());
  }

  @Test
  void repeatedDeclarationDoesNotPromoteItsCanary() {
    deploy(app("p1").canaries(1));
    assertEquals(List.of("p1", "p1", "p2"), deploy(app("p2").canaries(1)));
    assertEquals(List.of("p1", "p1", "p2"), deploy(app("p2").canaries(1)));
    client.updates().promote("app");
    assertEquals(List.of("p2", "p2"), deploy(app("p2").canaries(1)));
  }

  @Test
  void onDisconnectReplacesTheTasksOnlyWhenItChanges() {
    ServiceBuilder service = app("p1");
    deploy(service);
    Set<String> first = Set.copyOf(running.keySet());
    assertEquals(List.of("p1", "p1"), deploy(service.label(OnDisconnect.LABEL, "stop=30s")));
    Set<String> second = Set.copyOf(running.keySet());
    assertTrue(first.stream().noneMatch(second::contains));
    deploy(service.label("team", "a"));
    assertEquals(second, running.keySet());
  }

  @Test
  void ignoredOlderVersionGetsAWarningUnlessItDeclaresTheSame() {
    services.apply(app("p2"), 2);
    assertEquals(List.of(), services.apply(app("p2"), 1).warnings());
    Rollout ignored = services.apply(app("p1"), 1);
    assertEquals(app("p2").build(), ignored.service().getSpec());
    assertTrue(
        ignored
            .warnings()
            .getFirst()
            .startsWith("version 1's declaration of service app was ignored"));
  }

  private List<String> deploy(ServiceBuilder service) {
    services.applyChanges(service);
    cluster.advance(Duration.ofSeconds(40));
    return running.values().stream().sorted().toList();
  }

  private static ServiceBuilder app(String payload) {
    return Specs.generic("app", "shard", payload).replicas(2);
  }
}
