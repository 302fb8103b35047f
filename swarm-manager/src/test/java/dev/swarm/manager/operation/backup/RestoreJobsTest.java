package dev.swarm.manager.operation.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupJobStatus.State;
import dev.swarm.v1.VolumeRestore;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores a volume on a fast and on a slow node. */
class RestoreJobsTest {
  private static final NodeId FAST = new NodeId("fast");
  private static final NodeId SLOW = new NodeId("slow");

  private final VirtualTime time = new VirtualTime();
  private final Set<NodeId> asked = new HashSet<>();
  private final Set<NodeId> installed = new HashSet<>();
  private State slowDownload = State.RUNNING;
  private boolean quiet;

  private CompletableFuture<List<String>> start() {
    Snapshot state =
        Snapshot.EMPTY.apply(1, time.now(), List.of(join(FAST), join(SLOW))).snapshot();
    BackupHost host =
        (BackupHost)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {BackupHost.class},
                (proxy, method, args) -> ask((NodeId) args[0], (BackupJob) args[1]));
    return new RestoreJobs(
            List.of(job(FAST), job(SLOW)), new JobPoller(() -> state, host, time, time), time)
        .install(() -> quiet)
        .toCompletableFuture();
  }

  private Change join(NodeId id) {
    return new Change.PutNode(
        new Node(
            id,
            Meta.NONE,
            NodeSpec.getDefaultInstance(),
            NodeDescription.getDefaultInstance(),
            new Node.Status(Node.State.READY, "", "", time.now()),
            Certificate.getDefaultInstance(),
            NodeRole.WORKER));
  }

  private static BackupJob job(NodeId node) {
    return BackupJob.newBuilder()
        .addRestores(VolumeRestore.newBuilder().setName("data").setNodeId(node.value()))
        .build();
  }

  private CompletionStage<BackupJobStatus> ask(NodeId node, BackupJob job) {
    asked.add(node);
    BackupJobStatus.Builder status =
        BackupJobStatus.newBuilder().setState(node.equals(SLOW) ? slowDownload : State.DOWNLOADED);
    if (job.getInstall()) {
      installed.add(node);
      status.setState(State.DONE).addKept("data");
    }
    return CompletableFuture.completedStage(status.build());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nodesKeepTheirDownloadsUntilAllHaveThemAndTheTasksHaveStopped(boolean tasksStopFirst) {
    quiet = tasksStopFirst;
    slowDownload = tasksStopFirst ? State.RUNNING : State.DOWNLOADED;
    CompletableFuture<List<String>> kept = start();
    for (int i = 0; i < 100; i++) {
      asked.clear();
      time.pass(Duration.ofSeconds(10));
      assertEquals(Set.of(FAST, SLOW), asked);
    }
    assertEquals(Set.of(), installed);
    quiet = true;
    slowDownload = State.DOWNLOADED;
    time.pass(Duration.ofSeconds(1));
    assertEquals(
        List.of(NodeVolume.id("data", FAST), NodeVolume.id("data", SLOW)), kept.getNow(List.of()));
  }

  @Test
  void failedDownloadEndsTheRestoreBeforeAnyInstall() {
    quiet = true;
    slowDownload = State.FAILED;
    CompletableFuture<List<String>> kept = start();
    time.pass(Duration.ofSeconds(1));
    assertTrue(kept.isCompletedExceptionally());
    assertEquals(Set.of(), installed);
  }
}
