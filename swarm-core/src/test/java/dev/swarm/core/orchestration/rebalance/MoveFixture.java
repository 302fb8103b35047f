package dev.swarm.core.orchestration.rebalance;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.RebalanceRequest;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Sends rebalance requests to a {@link ClusterFixture} and carries out the moves. */
final class MoveFixture {
  private final ClusterFixture cluster;

  MoveFixture(ClusterFixture cluster) {
    this.cluster = cluster;
  }

  Decision<MovePlan> request(boolean dryRun, ServiceId... services) {
    RebalanceRequest.Builder request = RebalanceRequest.newBuilder().setDryRun(dryRun);
    for (ServiceId service : services) {
      request.addServiceIds(service.value());
    }
    return Rebalancer.plan(cluster.snapshot(), request.build(), cluster.now());
  }

  MovePlan rebalance(ServiceId... services) {
    MovePlan plan = cluster.accept(request(false, services));
    finish();
    return plan;
  }

  /** Runs the cluster until no move is left. */
  void finish() {
    cluster.run();
    for (int i = 0;
        cluster.snapshot().tasksOf().stream().anyMatch(of -> !of.moves().isEmpty());
        i++) {
      if (i == 100) {
        throw new AssertionError("the moves do not finish");
      }
      cluster.advanceTime(Duration.ofSeconds(10));
      cluster.run();
    }
  }

  String rejection(Decision<?> decision) {
    var context = new Decision.Context(cluster.now(), cluster.snapshot().index() + 1, () -> "id");
    Verdict<?> verdict = decision.decide(cluster.snapshot(), context);
    return assertInstanceOf(Verdict.Rejected.class, verdict).rejection().message();
  }

  /** Returns the number of the service's tasks by node. */
  Map<String, Integer> counts(ServiceId service) {
    Map<String, Integer> counts = new TreeMap<>();
    cluster.liveTasks(service).forEach(task -> counts.merge(task.node().value(), 1, Integer::sum));
    return counts;
  }

  int count(ServiceId service, NodeId node) {
    return counts(service).getOrDefault(node.value(), 0);
  }
}
