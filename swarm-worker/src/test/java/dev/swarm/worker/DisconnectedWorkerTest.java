package dev.swarm.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Duration;
import dev.swarm.core.api.Clock;
import dev.swarm.core.model.HealthCheckError;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.SlowStart;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.TaskLease;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.scripted.FaultyDisk;
import dev.swarm.worker.scripted.ScriptedEngine;
import dev.swarm.worker.scripted.ScriptedManager;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.RestartPolicy;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DisconnectedWorkerTest {
  private static final RestartPolicy ALWAYS = policy(RestartCondition.ANY).build();

  private final VirtualTime loop = new VirtualTime();
  private final ScriptedEngine engine = new ScriptedEngine(loop);
  private final FaultyDisk disk = new FaultyDisk();
  private final ScriptedManager manager = new ScriptedManager(loop);
  private final SteppedClock clock = new SteppedClock();
  private Worker worker = open();

  /** The virtual time, with a wall clock that can be set. */
  private final class SteppedClock implements Clock {
    private long aheadSeconds;

    @Override
    public Instant now() {
      return loop.now().plusSeconds(aheadSeconds);
    }

    @Override
    public long nanoTime() {
      return loop.nanoTime();
    }
  }

  private static RestartPolicy.Builder policy(RestartCondition condition) {
    return RestartPolicy.newBuilder()
        .setCondition(condition)
        .setDelay(Duration.newBuilder().setSeconds(5));
  }

  private Worker open() {
    return Worker.builder()
        .nodeId(() -> "n1")
        .hostname("host-1")
        .engine(engine)
        .disk(disk)
        .eventLoop(loop)
        .clock(clock)
        .random(new SplittableRandom(1))
        .links(manager::connect)
        .managers(List.of("m1:2377"))
        .build();
  }

  @BeforeEach
  void start() {
    worker.start();
    loop.passMillis(100);
  }

  private void run(RestartPolicy policy) {
    manager.assign(task("t1", TaskState.RUNNING, policy));
    loop.passMillis(1000);
    assertEquals(TaskState.RUNNING, last("t1").getState());
  }

  private void loseManager() {
    manager.refusing = true;
    manager.reset();
    loop.passMillis(1000);
  }

  private void findManager() {
    manager.refusing = false;
    loop.passMillis(5000);
  }

  @Test
  void containerIsReportedAsRunningOnlyWhileItsEngineResponds() {
    Task.Builder task = task("t1", TaskState.RUNNING, ALWAYS).toBuilder();
    task.getSpecBuilder().getContainerBuilder().setImage("web");
    manager.assign(task.build());
    loop.passMillis(1000);
    int before = manager.reports("t1").size();

    engine.reportAway(true);
    loseManager();
    findManager();
    assertEquals(before, manager.reports("t1").size(), "a new session repeats the known statuses");

    engine.reportAway(false);
    loop.passMillis(5000);
    assertTrue(manager.reports("t1").size() > before);
    assertEquals(TaskState.RUNNING, last("t1").getState());
  }

  @Test
  void crashedTaskIsRestartedLocallyWhileDisconnected() {
    run(ALWAYS);
    loseManager();
    engine.exit("t1", 1);
    loop.passMillis(60_000);
    assertEquals(2, engine.starts);
    assertTrue(engine.isRunning("t1"));
    findManager();
    assertEquals(2, engine.starts);
    assertEquals(TaskState.RUNNING, last("t1").getState());
    assertTrue(manager.reports("t1").stream().allMatch(s -> s.getState() != TaskState.FAILED));
  }

  @Test
  void localRestartWithoutTheFileSystemIsReportedAsAFailure() {
    run(ALWAYS);
    loseManager();
    engine.prepareWaits = new TaskReason.AwaitsFileSystem("/disk/db", "/disk").error();
    engine.exit("t1", 1);
    loop.passMillis(60_000);
    findManager();
    assertEquals(1, engine.starts);
    assertEquals(TaskState.FAILED, last("t1").getState());
    assertEquals(engine.prepareWaits, last("t1").getErr());
  }

  @Test
  void statusNamesAHangingMountUntilItAnswers() {
    engine.hangingTask = "t1";
    engine.healthMillis = 60_000;
    manager.assign(task("t1", TaskState.RUNNING, ALWAYS));
    loop.passMillis(11_000);
    assertEquals("waiting for the mount of volume media", last("t1").getErr());

    engine.fileServer.complete(null);
    loop.passMillis(1000);
    assertEquals(TaskState.STARTING, last("t1").getState());
    assertEquals("", last("t1").getErr());
  }

  @Test
  void taskThatHangsInItsMountDelaysNoNewTaskAfterALongDisconnect() {
    engine.hangingTask = "t1";
    manager.assign(task("t1", TaskState.RUNNING, ALWAYS));
    loop.passMillis(11_000);
    loseManager();
    loop.passMillis(120_000);
    manager.assign(task("t1", TaskState.SHUTDOWN, ALWAYS));
    manager.assign(task("t2", TaskState.RUNNING, ALWAYS));

    findManager();
    loop.passMillis(10_000);

    assertEquals(TaskState.RUNNING, last("t2").getState());
    assertEquals("waiting for the mount of volume media", last("t1").getErr());
  }

  @Test
  void quickReconnectReportsFailureInsteadOfRestartingLocally() {
    run(ALWAYS);
    loseManager();
    engine.exit("t1", 1);
    loop.passMillis(2000);
    findManager();
    assertEquals(TaskState.FAILED, last("t1").getState());
    loop.passMillis(60_000);
    assertEquals(1, engine.starts);
  }

  @Test
  void taskAlreadyReportedAsFailedIsNotRestartedLocally() {
    run(ALWAYS);
    manager.standingUnresponsive = true; // the report is sent but never acknowledged
    engine.exit("t1", 1);
    loop.passMillis(100);
    loseManager();
    loop.passMillis(60_000);
    assertEquals(1, engine.starts);
    manager.standingUnresponsive = false;
    findManager();
    assertEquals(TaskState.FAILED, last("t1").getState());
  }

  @Test
  void restartPolicyNonePreventsLocalRestart() {
    run(policy(RestartCondition.NONE).build());
    loseManager();
    engine.exit("t1", 1);
    loop.passMillis(60_000);
    assertEquals(1, engine.starts);
    findManager();
    assertEquals(TaskState.FAILED, last("t1").getState());
  }

  @Test
  void localRestartCountSurvivesWorkerRestart() {
    run(policy(RestartCondition.ON_FAILURE).setMaxAttempts(2).build());
    loseManager();
    engine.exit("t1", 1);
    loop.passMillis(60_000);
    assertEquals(2, engine.starts);
    worker.close();
    loop.passMillis(100);
    worker = open();
    worker.start();
    for (int i = 0; i < 4; i++) {
      loop.passMillis(60_000);
      engine.exit("t1", 1);
    }
    assertEquals(3, engine.starts);
    findManager();
    assertEquals(TaskState.FAILED, last("t1").getState());
  }

  @Test
  void locallyRestartedTaskIsShutDownOnRequestAfterReconnect() {
    run(ALWAYS);
    loseManager();
    engine.exit("t1", 1);
    loop.passMillis(60_000);
    manager.assigned.put("t1", task("t1", TaskState.SHUTDOWN, ALWAYS));
    findManager();
    assertEquals(TaskState.SHUTDOWN, last("t1").getState());
    assertFalse(engine.isRunning("t1"));
    assertEquals(2, engine.starts);
  }

  @Test
  void afterLongDisconnectUnassignedTasksStopBeforeNewOnesStart() {
    run(ALWAYS);
    loseManager();
    loop.passMillis(7_200_000);
    manager.assigned.remove("t1");
    manager.assigned.put("t0", task("t0", TaskState.RUNNING, ALWAYS));
    findManager();
    assertTrue(engine.isRunning("t0"));
    assertFalse(engine.boxes.containsKey("t1"));
    assertEquals(1, engine.mostConcurrent);
  }

  @Test
  void unstoppableStaleTaskDelaysNewTasksOnlyUntilTimeout() {
    run(ALWAYS);
    loseManager();
    loop.passMillis(7_200_000);
    engine.stopFails = true;
    manager.assigned.put("t1", task("t1", TaskState.SHUTDOWN, ALWAYS));
    manager.assigned.put("t0", task("t0", TaskState.RUNNING, ALWAYS));
    findManager();
    assertFalse(engine.isRunning("t0"));
    loop.passMillis(60_000);
    assertTrue(engine.isRunning("t0"));
  }

  private void runWith(int slot, Mount.Builder mount) {
    Task.Builder task = task("t1", TaskState.RUNNING, ALWAYS).toBuilder().setSlot(slot);
    task.getSpecBuilder().getContainerBuilder().addMounts(mount.setTarget("/data"));
    manager.assign(task.build());
    loop.passMillis(1000);
    assertEquals(TaskState.RUNNING, last("t1").getState());
  }

  private static Mount.Builder mount(String source) {
    return Mount.newBuilder()
        .setType(source.startsWith("/") ? Mount.Type.BIND : Mount.Type.VOLUME)
        .setSource(source);
  }

  @ParameterizedTest
  @CsvSource({
    "1, /srv/data, false, false",
    "1, nfs,       false, false",
    "1, nfs,       true,  true",
    "1, /srv/data, true,  true",
    "0, /srv/data, false, true",
    "1, local,     false, true"
  })
  void afterABootOnlyAReplicaThatWritesSharedDataWaitsForAManager(
      int slot, String source, boolean readOnly, boolean restarts) {
    engine.volumes.add(Storage.describe("nfs", "local", Map.of("type", "nfs")));
    runWith(slot, mount(source).setReadonly(readOnly));
    manager.refusing = true;
    worker.close();
    loop.passMillis(100);
    engine.exit("t1", 255);
    worker = open();
    worker.start();
    loop.passMillis(600_000);
    assertEquals(restarts, engine.isRunning("t1"));

    findManager();
    loop.passMillis(60_000);
    assertEquals(restarts ? TaskState.RUNNING : TaskState.FAILED, last("t1").getState());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writerOfSharedDataWaitsForAManagerIfItEndedWithItsEngine(boolean engineStops) {
    runWith(1, mount("/srv/data"));
    loseManager();
    if (engineStops) {
      engine.disconnect();
      loop.passMillis(60_000);
    }
    engine.exit("t1", 1);
    engine.away = false;
    loop.passMillis(60_000);
    assertEquals(!engineStops, engine.isRunning("t1"));
  }

  @ParameterizedTest
  @EnumSource(names = {"RUNNING", "FAILED"})
  void returningNodeRepeatsRunningOnlyIfItsEngineConfirmsThat(TaskState actual) {
    run(policy(RestartCondition.NONE).build());
    loseManager();
    engine.disconnect();
    loop.passMillis(1000);
    int before = manager.reports("t1").size();
    engine.describesWhileAway = true;
    findManager();
    assertEquals(before, manager.reports("t1").size());

    engine.exit(actual == TaskState.FAILED ? "t1" : "", 1);
    engine.away = false;
    loop.passMillis(5000);
    assertEquals(
        List.of(actual),
        manager.reports("t1").stream().skip(before).map(TaskStatus::getState).distinct().toList());
  }

  private static Task limited(TaskState desired) {
    Task.Builder task = task("t1", desired, ALWAYS).toBuilder();
    task.getServiceAnnotationsBuilder().putLabels(OnDisconnect.LABEL, "stop=30s");
    return task.build();
  }

  @Test
  void taskIsStoppedWhenItsDisconnectLimitPasses() {
    manager.assign(limited(TaskState.RUNNING));
    loop.passMillis(60_000);
    assertTrue(engine.isRunning("t1"));
    loseManager();
    loop.passMillis(28_000);
    assertTrue(engine.isRunning("t1"));
    loop.passMillis(3000);
    assertFalse(engine.isRunning("t1"));
    loop.passMillis(600_000);
    assertEquals(1, engine.starts);
    findManager();
    assertEquals(TaskState.FAILED, last("t1").getState());
    assertTrue(last("t1").getErr().contains("no manager answered this node for 30 s"));
  }

  @Test
  void taskWithDisconnectLimitIsStoppedIfRestartedWorkerFindsNoManager() {
    manager.assign(limited(TaskState.RUNNING));
    loop.passMillis(1000);
    manager.refusing = true;
    worker.close();
    loop.passMillis(100);
    worker = open();
    worker.start();
    loop.passMillis(7000);
    assertFalse(engine.isRunning("t1"));
  }

  @Test
  void restartedWorkerContinuesTheStopAfterADisconnect() {
    manager.assign(limited(TaskState.RUNNING));
    loop.passMillis(60_000);
    engine.stopMillis = 90_000;
    loseManager();
    loop.passMillis(35_000);
    worker.close();
    engine.stopMillis = 20;
    manager.refusing = false;
    worker = open();
    worker.start();
    loop.passMillis(3000);

    assertFalse(engine.isRunning("t1"));
    assertTrue(last("t1").getErr().contains("no manager answered this node for 30 s"));
  }

  private TaskStatus last(String taskId) {
    return manager.reports(taskId).getLast();
  }

  private static Task task(String id, TaskState desired, RestartPolicy policy) {
    Task.Builder task =
        Task.newBuilder()
            .setId(id)
            .setServiceId("svc")
            .setNodeId("n1")
            .setDesiredState(desired)
            .setStatus(TaskStatus.newBuilder().setState(TaskState.ASSIGNED));
    task.getSpecBuilder().setRestart(policy);
    return task.build();
  }

  private static Task leased(TaskState desired) {
    Task.Builder task = task("t1", desired, ALWAYS).toBuilder();
    task.getSpecBuilder().getGenericBuilder().setKind("outbox");
    task.getServiceAnnotationsBuilder()
        .putLabels(OnDisconnect.LABEL, "stop=12s")
        .putLabels(TaskLease.LABEL, "12s");
    return task.build();
  }

  @Test
  void taskStopsAtTheEndOfItsLeaseWithoutFailing() {
    manager.assign(leased(TaskState.RUNNING));
    loop.passMillis(20_000);
    loseManager();
    loop.passMillis(7000);
    assertTrue(engine.isRunning("t1"));

    loop.passMillis(700);
    assertFalse(engine.isRunning("t1"));

    findManager();
    assertEquals(TaskState.SHUTDOWN, last("t1").getState());
    assertEquals(TaskReason.LEASE_ENDED_ERROR, last("t1").getErr());
  }

  @ParameterizedTest
  @CsvSource({"-3600, true", "4, true", "9, false"})
  void wallClocksStepBeyondTheLeaseStopsTheTask(long seconds, boolean continues) {
    manager.assign(leased(TaskState.RUNNING));
    loop.passMillis(20_000);
    loseManager();

    clock.aheadSeconds = seconds;
    loop.passMillis(2000);

    assertEquals(continues, engine.isRunning("t1"));
  }

  @Test
  void taskStartsOnlyWhenAConfirmedLeaderHasRenewedItsLease() {
    manager.unconfirmedMillis = 60_000;
    loop.passMillis(10_000);
    manager.assign(leased(TaskState.RUNNING));
    loop.passMillis(3000);
    assertEquals(0, engine.starts);

    manager.unconfirmedMillis = 0;
    loop.passMillis(1000);
    assertTrue(engine.isRunning("t1"));
  }

  @Test
  void taskThatTheLeaderEndedDuringAnOutageDoesNotStartWithTheNewLease() {
    manager.unconfirmedMillis = 60_000;
    loop.passMillis(10_000);
    manager.assign(leased(TaskState.RUNNING));
    loop.passMillis(1000);
    loseManager();

    manager.assigned.put("t1", leased(TaskState.SHUTDOWN));
    manager.unconfirmedMillis = 0;
    findManager();

    assertEquals(0, engine.starts);
  }

  @Test
  void slowLocalRestartIsNotTreatedAsHealthyEvenAfterTheDaemonRestarts() {
    Task.Builder slow = task("t1", TaskState.RUNNING, ALWAYS).toBuilder();
    slow.getServiceAnnotationsBuilder().putLabels(SlowStart.LABEL, SlowStart.ALWAYS);
    manager.assign(slow.build());
    loop.passMillis(1000);
    loseManager();
    engine.startWaits = HealthCheckError.PLAIN;
    engine.exit("t1", 1);
    loop.passMillis(60_000);
    worker.close();
    loop.passMillis(100);
    worker = open();
    worker.start();
    findManager();
    assertFalse(last("t1").getMessage().contains("restarted"));

    engine.startWaits = "";
    loop.passMillis(5000);

    assertTrue(last("t1").getMessage().contains("restarted"), "its start has completed");
    assertEquals(2, engine.starts);
  }
}
