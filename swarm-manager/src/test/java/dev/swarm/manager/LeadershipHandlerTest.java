package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.raft.MemoryLog;
import dev.swarm.manager.raft.members.LeaderChannel;
import dev.swarm.manager.raft.members.LeaderGate;
import dev.swarm.manager.raft.members.LogVoters;
import dev.swarm.manager.rpc.api.HealthService;
import docker.swarmkit.v1.HealthCheckRequest;
import docker.swarmkit.v1.HealthCheckResponse;
import docker.swarmkit.v1.HealthCheckResponse.ServingStatus;
import docker.swarmkit.v1.NodeSpec;
import io.grpc.stub.StreamObserver;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class LeadershipHandlerTest {
  private final CompletableFuture<Snapshot> founded = new CompletableFuture<>();
  private final List<Throwable> faults = new ArrayList<>();
  private final HealthService health = new HealthService();
  private final LeadershipHandler leadershipHandler = leading();

  private final class PendingBootstrapRequests implements Requests {
    @Override
    public Snapshot snapshot() {
      return Snapshot.EMPTY;
    }

    @Override
    @SuppressWarnings("unchecked") // the only decision here initializes the cluster
    public <R> CompletionStage<R> submit(Decision<R> decision) {
      return (CompletionStage<R>) founded;
    }
  }

  private static final class DirectEventLoop implements EventLoop {
    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
      return () -> {};
    }
  }

  private LeadershipHandler leading() {
    SecureRandom random = new SecureRandom();
    SystemClock clock = new SystemClock();
    ClusterBootstrap bootstrap =
        ClusterBootstrap.create(
            ClusterBootstrap.defaultSpec(),
            NodeSpec.Availability.ACTIVE,
            new RandomIds(random),
            random,
            clock.now());
    ManagerOptions options =
        ManagerOptions.inMemory(new IdentityHolder(bootstrap.identity(), clock), bootstrap);
    String self = options.identity().current().nodeId();
    ReplicatedLog log = new MemoryLog(new Peer(self, "localhost:2377"), Runnable::run);
    LeaderChannel leader =
        new LeaderChannel(
            log,
            self,
            to -> {
              throw new AssertionError("nobody else is there: " + to);
            });
    EventLoop events = new DirectEventLoop();
    return new LeadershipHandler(
        new PendingBootstrapRequests(),
        options,
        new LogVoters(log, false),
        health,
        leader,
        new LeaderGate(() -> false, Optional::empty, events),
        events,
        () -> CompletableFuture.completedFuture(null),
        faults::add);
  }

  private ServingStatus control() {
    List<ServingStatus> told = new ArrayList<>();
    health.check(
        HealthCheckRequest.newBuilder().setService("Control").build(),
        new StreamObserver<>() {
          @Override
          public void onNext(HealthCheckResponse response) {
            told.add(response.getStatus());
          }

          @Override
          public void onError(Throwable failure) {
            throw new AssertionError(failure);
          }

          @Override
          public void onCompleted() {}
        });
    return told.getFirst();
  }

  @Test
  void managerThatWasNeverLeaderReportsNotServing() {
    assertEquals(ServingStatus.NOT_SERVING, control());
  }

  @Test
  void leaderServesOnceTheClusterIsInitialized() {
    leadershipHandler.leading(true);
    assertFalse(leadershipHandler.serves());
    founded.complete(Snapshot.EMPTY);
    assertTrue(leadershipHandler.serves());
    assertTrue(leadershipHandler.ready().isDone());
    assertEquals(ServingStatus.SERVING, control());
    leadershipHandler.leading(false);
    assertFalse(leadershipHandler.serves());
    assertEquals(ServingStatus.NOT_SERVING, control());
  }

  @Test
  void managerDeposedDuringInitializationDoesNotServe() {
    leadershipHandler.leading(true);
    leadershipHandler.leading(false);
    founded.complete(Snapshot.EMPTY);
    assertFalse(leadershipHandler.serves());
    assertFalse(leadershipHandler.ready().isDone());
    assertEquals(ServingStatus.NOT_SERVING, control());
    assertEquals(List.of(), faults);
  }
}
