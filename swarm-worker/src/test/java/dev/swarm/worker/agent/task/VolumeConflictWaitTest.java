package dev.swarm.worker.agent.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.os.MemoryDisk;
import dev.swarm.worker.scripted.ScriptedEngine;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VolumeConflictWaitTest implements TaskSet.Listener {
  private static final Mount DATA = mount("VOLUME data");
  private static final Task OLD = task("old", 1, DATA);
  private static final Task NEW = task("new", 1, DATA);

  private final VirtualTime loop = new VirtualTime();
  private final ScriptedEngine engine = new ScriptedEngine(loop);
  private final Map<String, TaskStatus> reported = new HashMap<>();
  private MemoryDisk disk = new MemoryDisk();
  private TaskSet tasks = open();

  private TaskSet open() {
    return new TaskSet(engine, disk, loop, loop, () -> AssignmentSet.EMPTY, this);
  }

  @BeforeEach
  void start() throws IOException {
    tasks.restore();
    tasks.heard();
  }

  private void restartAgent() throws IOException {
    tasks.close();
    tasks = open();
    start();
  }

  @Override
  public void status(Task task, TaskStatus status) {
    reported.put(task.getId(), status);
  }

  @Override
  public void gone(String taskId) {}

  /** Parses "TYPE source", optionally followed by "ro" or a subpath. */
  private static Mount mount(String text) {
    List<String> words = List.of(text.split(" ", -1));
    Mount.Builder mount = Mount.newBuilder().setTarget("/data").setSource(words.get(1));
    mount.setTypeValue(
        mount
            .getDescriptorForType()
            .findFieldByName("type")
            .getEnumType()
            .findValueByName(words.get(0))
            .getNumber());
    if (words.getLast().equals("ro")) {
      mount.setReadonly(true);
    } else if (words.size() > 2) {
      mount.getVolumeOptionsBuilder().setSubpath(words.getLast());
    }
    return mount.build();
  }

  /** Each task belongs to a service of its own. */
  private static Task task(String id, int slot, Mount mount) {
    Task.Builder task =
        Task.newBuilder()
            .setId(id)
            .setServiceId("service-" + id)
            .setSlot(slot)
            .setDesiredState(TaskState.RUNNING);
    task.getServiceAnnotationsBuilder().setName("db");
    task.getStatusBuilder().setState(TaskState.ASSIGNED);
    task.getSpecBuilder().getContainerBuilder().addMounts(mount);
    return task.build();
  }

  private static Task shutDown(Task task) {
    return task.toBuilder().setDesiredState(TaskState.SHUTDOWN).build();
  }

  private void assign(Task... assigned) {
    tasks.apply(new TaskChanges(List.of(assigned), List.of(), List.of()));
    loop.passMillis(1000);
  }

  private void unassign(String id) {
    tasks.apply(new TaskChanges(List.of(), List.of(), List.of(id)));
  }

  private TaskStatus statusOfNew() {
    return Objects.requireNonNull(reported.get("new"));
  }

  private void assertWaitsAfter(long millis) {
    loop.passMillis(millis);
    assertTrue(engine.isRunning("old"));
    assertEquals(TaskState.READY, statusOfNew().getState());
    assertEquals(
        "waiting for task db.1.old to stop: that task writes to volume data",
        statusOfNew().getErr());
  }

  private void assertRunsAloneAfter(long millis) {
    loop.passMillis(millis);
    assertEquals(TaskState.RUNNING, statusOfNew().getState());
    assertEquals("", statusOfNew().getErr());
    assertEquals(1, engine.mostConcurrent);
  }

  @Test
  void newTaskWaitsWhileOldTaskOnSameVolumeTakes90SecondsToStop() {
    assign(OLD);
    engine.stopMillis = 90_000;
    assign(NEW, shutDown(OLD));
    assertWaitsAfter(88_000);
    assertRunsAloneAfter(2000);
  }

  @Test
  void newTaskDoesNotStartWhileOldTaskOnSameVolumeCannotBeStopped() {
    assign(OLD);
    engine.stopFails = true;
    assign(shutDown(OLD), NEW);
    assertWaitsAfter(3_600_000);
    engine.stopFails = false;
    assertRunsAloneAfter(20_000);
  }

  @Test
  void redeployedTaskStartsOnlyAfterRemovedTaskOnSameVolumeStops() {
    assign(OLD);
    engine.stopMillis = 15_000;
    unassign("old");
    assign(NEW);
    assertWaitsAfter(13_000);
    assertRunsAloneAfter(2000);
  }

  @Test
  void newTaskWaitsForRemovedTaskToStopEvenAfterAgentRestart() throws IOException {
    assign(OLD);
    engine.stopFails = true;
    engine.removeFails = true;
    unassign("old");
    assign(NEW);
    restartAgent();
    assign(NEW);
    assertWaitsAfter(600_000);
    engine.removeFails = false;
    assertRunsAloneAfter(20_000);
  }

  @Test
  void stoppedButUnremovableContainerDoesNotDelayNewTask() {
    assign(OLD);
    engine.removeFails = true;
    engine.stopMillis = 5000;
    unassign("old");
    assign(NEW);
    assertRunsAloneAfter(5000);
  }

  @Test
  void newTaskWaitsUntilContainerOfFailedTaskOnSameVolumeHasStopped() throws IOException {
    Task.Builder limited = OLD.toBuilder();
    limited.getServiceAnnotationsBuilder().putLabels(OnDisconnect.LABEL, "stop=10s");
    assign(limited.build());
    engine.stopFails = true;
    loop.passMillis(20_000);
    assertEquals(TaskState.FAILED, Objects.requireNonNull(reported.get("old")).getState());
    assign(NEW);
    assertWaitsAfter(60_000);
    restartAgent();
    assign(NEW);
    assertWaitsAfter(60_000);
    engine.stopFails = false;
    assertRunsAloneAfter(20_000);
  }

  @Test
  void orphanContainerIsRemovedBeforeTaskWithVolumeStarts() throws IOException {
    assign(OLD);
    engine.removeMillis = 5000;
    disk = new MemoryDisk();
    restartAgent();
    assign(NEW);
    assertTrue(statusOfNew().getErr().contains("leftover containers"), statusOfNew()::getErr);
    assertRunsAloneAfter(5000);
  }

  @Test
  void aStartFirstUpdateDoesNotWaitForTheTaskThatItReplaces() {
    assign(OLD);
    assign(NEW);
    assertEquals(TaskState.RUNNING, statusOfNew().getState());
    assign(shutDown(OLD));
    assertFalse(engine.isRunning("old"));
    assertTrue(engine.isRunning("new"));
  }

  @Test
  void taskWaitingForBusyVolumeCanBeShutDown() {
    assign(OLD);
    engine.stopMillis = 90_000;
    assign(shutDown(OLD), NEW);
    engine.stopMillis = 20;
    assign(shutDown(NEW));
    assertEquals(TaskState.SHUTDOWN, statusOfNew().getState());
    loop.passMillis(100_000);
    assertEquals(1, engine.starts);
  }

  @ParameterizedTest
  @CsvSource({
    "VOLUME data, VOLUME data, true",
    "VOLUME data, VOLUME other, false",
    "VOLUME data ro, VOLUME data, false",
    "VOLUME data, VOLUME data ro, false",
    "'VOLUME ', 'VOLUME ', false",
    "VOLUME data a, VOLUME data b, false",
    "VOLUME data a, VOLUME data, true",
    "VOLUME data-{{.Task.Slot}}, VOLUME data-{{.Task.Slot}}, false",
    "VOLUME data-{{.Task.Slot}}, VOLUME data-1, true",
    "BIND /srv/db, BIND /srv//db/, true",
    "BIND /srv, BIND /srv/db, true",
    "BIND /srv/db, BIND /srv/db2, false",
    "BIND /var/run/docker.sock, BIND /var/run/docker.sock, false"
  })
  void onlyOverlappingWritableMountsConflict(String stopping, String starting, boolean waits) {
    Task old = task("old", 1, mount(stopping));
    assign(old);
    engine.stopMillis = 90_000;
    assign(shutDown(old), task("new", 2, mount(starting)));
    assertEquals(waits ? TaskState.READY : TaskState.RUNNING, statusOfNew().getState());
  }
}
