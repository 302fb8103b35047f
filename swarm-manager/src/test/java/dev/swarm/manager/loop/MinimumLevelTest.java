package dev.swarm.manager.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.cluster.FeatureLevels;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.log.v1.Entry;
import dev.swarm.manager.raft.MemoryLog;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.ServiceSpec;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The elected leader of a swarm at level 9, which has a service without tasks. */
class MinimumLevelTest {
  private static final ServiceId SERVICE = new ServiceId("web");

  private final VirtualTime time = new VirtualTime();
  private final Instant lastEntry = time.now().minus(Duration.ofHours(1));
  private final MemoryLog log = new MemoryLog(new Peer("m", "m:2377"), time::execute);
  private final List<byte[]> proposed = new ArrayList<>();
  private final List<String> reported = new ArrayList<>();
  private int ids;
  private final ReplicatedLog recording =
      (ReplicatedLog)
          Proxy.newProxyInstance(
              ReplicatedLog.class.getClassLoader(),
              new Class<?>[] {ReplicatedLog.class},
              (_, method, arguments) -> {
                if (method.getName().equals("propose")) {
                  proposed.add((byte[]) arguments[0]);
                }
                return method.invoke(log, arguments);
              });
  private final ControlLoop control =
      new ControlLoop(recording, time, time, () -> "id" + ++ids, Controllers.ALL);

  @BeforeEach
  void elect() {
    control.listen(
        new CommitListener() {
          @Override
          public void committed(Snapshot snapshot, List<Delta> deltas) {}

          @Override
          public void elected(boolean leads) {
            reported.add("elected " + leads);
          }

          @Override
          public void leading(boolean leads) {
            reported.add("leading " + leads);
          }
        });
    var object = docker.swarmkit.v1.Cluster.newBuilder().setFeatureLevel(9).build();
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("web");
    spec.getTaskBuilder().getContainerBuilder().setImage("nginx");
    spec.getReplicatedBuilder().setReplicas(1);
    Service service = Service.create(SERVICE, spec.build(), Endpoint.getDefaultInstance(), 1);
    List<Change> changes =
        List.of(
            new Change.PutCluster(new Cluster("c", Meta.NONE, object)),
            new Change.PutService(service));
    control.stateMachine().committed(EntryCodec.encode(9, 1, lastEntry, changes));
    log.start(control.stateMachine());
    time.passMillis(50);
  }

  private String error(CompletionStage<?> reply) {
    time.passMillis(50);
    return String.valueOf(reply.toCompletableFuture().exceptionNow().getMessage());
  }

  @Test
  void leaderWritesNothingAndNamesTheWaysForward() {
    String request =
        error(
            control.submit(
                (_, _) -> Verdict.accept(List.of(new Change.RemoveService(SERVICE)), _ -> true)));
    TaskStatus failed = TaskStatus.of(TaskState.FAILED, time.now(), "");
    String report = error(control.report(new NodeId("n"), Map.of(new TaskId("t"), failed)));
    time.pass(Duration.ofHours(1));

    assertTrue(request.contains("it has feature level 9"), request);
    assertTrue(request.contains("all managers at once"), request);
    assertTrue(request.contains("release by release"), request);
    assertEquals(request, report);
    assertEquals(List.of(), proposed);
    assertEquals(List.of("elected true"), reported);
  }

  @Test
  void leaderThatStaysBelowTheMinimumIsStalledAndServesReads() {
    assertFalse(control.isStalled());
    time.pass(Duration.ofSeconds(2));
    assertTrue(control.isStalled());

    var read = control.read().toCompletableFuture();
    time.passMillis(50);
    assertTrue(read.resultNow().services().contains(SERVICE));
  }

  @Test
  void raiseIsAloneInAnEntryThatOlderManagersRejectAndThenControllersRun()
      throws InvalidProtocolBufferException {
    var _ = control.submit(FeatureLevels.raise(List.of(FeatureLevel.known())));
    time.pass(Duration.ofSeconds(5));

    Entry raise = Entry.parseFrom(proposed.getFirst());
    assertEquals(FeatureLevel.MINIMUM, raise.getFormat());
    assertEquals(1, raise.getChangesCount());
    assertEquals(lastEntry.toEpochMilli(), raise.getAtEpochMillis());
    assertEquals(FeatureLevel.MINIMUM, control.snapshot().featureLevel());
    assertEquals(List.of("elected true", "leading true"), reported);
    assertEquals(1, control.snapshot().tasks().size());
    assertFalse(control.isStalled());
  }
}
