package dev.swarm.core.store.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.IssuedCertificates;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.User;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.UserSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TimeRewindTest {
  private static final Duration ERROR = Duration.ofDays(3650);

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId node = cluster.node("a");
  private final ServiceId web = cluster.running(ServiceSpecFixtures.replicated("web", 1));

  private void rewind() {
    cluster.startFrom(TimeRewind.apply(cluster.snapshot(), cluster.snapshot().at().minus(ERROR)));
    cluster.settle();
  }

  private Task task() {
    return cluster.only(cluster.liveTasks(web));
  }

  @Test
  void restartDelayKeepsItsRemainingDuration() {
    cluster.advanceTime(ERROR);
    cluster.report(task().id(), TaskState.FAILED);
    cluster.settle();
    Duration left = Duration.between(cluster.now(), RestartDelay.dueAt(task()));
    assertTrue(left.isPositive());

    rewind();

    cluster.advanceTime(left.minusMillis(1));
    assertEquals(TaskState.READY, task().desired());
    cluster.advanceTime(Duration.ofMillis(1));
    cluster.run();
    assertEquals(TaskState.RUNNING, task().state());
  }

  @Test
  void timesKeepTheirOrderAndOldOnesStay() {
    Instant created = cluster.service(web).meta().createdAt();
    cluster.advanceTime(ERROR);
    NodeId first = cluster.node("first");
    cluster.advanceTime(Duration.ofSeconds(1));
    NodeId second = cluster.node("second");
    cluster.advanceTime(Duration.ofDays(2));
    cluster.state(node, Node.State.DOWN);

    rewind();

    assertEquals(created, cluster.service(web).meta().createdAt());
    assertEquals(cluster.now(), cluster.node(node).status().since());
    Instant later = cluster.node(second).meta().createdAt();
    assertTrue(cluster.node(first).meta().createdAt().isBefore(later));
    assertFalse(later.isAfter(cluster.now()));
  }

  @Test
  void certificatesStayRevokedUntilTheirRealExpiry() {
    cluster.advanceTime(ERROR);
    Instant until = cluster.now().plus(Duration.ofDays(90));
    var issued =
        new IssuedCertificates(
            until, List.of(new IssuedCertificates.ManagerCertificate("1", until, true)));
    cluster.apply(
        new Change.RemoveNode(node), new Change.PutNode(cluster.node(node).withIssued(issued)));
    cluster.cluster(FeatureLevel.known(), 5);
    var swarm = cluster.snapshot().cluster().orElseThrow();
    var revoked =
        docker.swarmkit.v1.BlacklistedCertificate.newBuilder()
            .setExpiry(Durations.toWire(until))
            .build();
    cluster.apply(
        new Change.PutCluster(
            swarm.withObject(
                swarm.object().toBuilder().putBlacklistedCertificates("gone", revoked).build())));

    rewind();

    assertEquals(issued, cluster.node(node).issued());
    assertEquals(
        Map.of("gone", revoked),
        cluster.snapshot().cluster().orElseThrow().object().getBlacklistedCertificatesMap());
  }

  @Test
  void credentialsKeepTheirLifetimeWhicheverClockIssuedThem() {
    cluster.cluster(8, 5);
    Duration lifetime = Duration.ofDays(90);
    Instant until = cluster.now().plus(lifetime);
    for (String name : List.of("before", "during")) {
      cluster.advanceTime(name.equals("during") ? ERROR : Duration.ZERO);
      cluster.apply(
          new Change.Put<>(
              StoredKinds.USERS,
              new User(
                  Meta.NONE,
                  UserSpec.newBuilder().setName(name).build(),
                  cluster.now().plus(lifetime),
                  "",
                  "")));
    }

    rewind();

    assertEquals(
        List.of(until, until),
        cluster.snapshot().table(StoredKinds.USERS).stream().map(User::until).toList());
  }
}
