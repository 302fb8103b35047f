package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SharedFixture;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.host.SystemClock;
import dev.swarm.worker.agent.task.AssignmentSet;
import dev.swarm.worker.driver.docker.DockerEngine;
import dev.swarm.worker.driver.secret.SecretFiles;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.LogOptions;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.FileTarget;
import docker.swarmkit.v1.HealthConfig;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogStream;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.Version;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the worker's {@link DockerEngine} adapter, which runs tasks, against a real Docker Engine.
 * {@code -Dengine.kind=STOCK} selects the installed engine instead of the newest.
 */
@NeedsHosts
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DockerEngineIT {
  private static final String NODE = "testnode";
  private static final java.time.Duration LIMIT = java.time.Duration.ofMinutes(1);

  @RegisterExtension
  final SharedFixture fixture = new SharedFixture("docker-engine", this::startEngine);

  private Host host;
  private DockerEngine engine;

  @SharedFixture.Initializer
  private void startEngine(TestEnvironment testEnvironment) {
    host = testEnvironment.host("one");
    host.engine().of(EngineKind.valueOf(System.getProperty("engine.kind", "NEWER"))).start();
  }

  private DockerEngine open() {
    return new DockerEngine(
        URI.create(host.engine().url()),
        () -> NODE,
        new SecretFiles(host.disk().resolve("secrets")),
        new SystemClock(),
        false,
        Optional.empty());
  }

  @BeforeEach
  void begin() {
    engine = open();
  }

  @AfterEach
  void clear() throws Exception {
    try {
      for (String id : get(engine.list())) {
        get(engine.remove(id));
      }
      assertEquals(List.of(), get(engine.list()));
    } finally {
      engine.close();
    }
  }

  @Test
  void describeHasPlatformAndMemory() throws Exception {
    EngineOffer offer = get(engine.describe());
    assertEquals("linux", offer.platform().getOs());
    assertTrue(offer.resources().getMemoryBytes() > 0);
    assertTrue(
        offer.engine().getPluginsList().stream().noneMatch(p -> p.getName().equals("overlay")));
  }

  @Test
  void failedContainerReportsExitCodeAndLogs() throws Exception {
    Task task = task("t1", "sh", "-c", "echo out; echo err >&2; exit 7");
    Exit exit = run(task);
    assertEquals(7, exit.unit().container().getExitCode());
    assertEquals("task: non-zero exit (7)", exit.failure());
    BlockingQueue<LogMessage> log = new LinkedBlockingQueue<>();
    engine.logs(
        task, new LogOptions(true, true, false, -1, Optional.empty()), new LogCollector(log));
    LogMessage first = log.poll(10, TimeUnit.SECONDS);
    LogMessage second = log.poll(10, TimeUnit.SECONDS);
    assertTrue(first != null && second != null);
    boolean outFirst = first.getStream() == LogStream.LOG_STREAM_STDOUT;
    assertEquals("out\n", (outFirst ? first : second).getData().toStringUtf8());
    assertEquals("err\n", (outFirst ? second : first).getData().toStringUtf8());
    assertTrue(first.getTimestamp().getSeconds() > 0);
  }

  @Test
  void stopSendsTheConfiguredStopSignal() throws Exception {
    Task task = task("t2", "sh", "-c", "trap 'exit 3' USR1; while :; do sleep 0.1; done");
    task = withContainer(task, task.getSpec().getContainer().toBuilder().setStopSignal("SIGUSR1"));
    assertFalse(
        get(engine.prepare(task, AssignmentSet.EMPTY)).container().getContainerId().isEmpty(),
        "users see the container while it starts");
    Unit unit = get(engine.start(task));
    assertTrue(unit.container().getPid() > 0);
    assertEquals(List.of("t2"), get(engine.list()));
    CompletionStage<Exit> end = engine.await(task);
    assertEquals(3, get(engine.stop(task)).container().getExitCode());
    assertEquals(3, get(end).unit().container().getExitCode());
  }

  @Test
  void runningTaskIsAdoptedAfterAdapterRestart() throws Exception {
    Task task = task("t3", "sleep", "1000");
    get(engine.prepare(task, AssignmentSet.EMPTY));
    int pid = get(engine.start(task)).container().getPid();
    engine.close();
    engine = open();
    get(engine.prepare(task, AssignmentSet.EMPTY));
    assertEquals(pid, get(engine.start(task)).container().getPid());
    CompletionStage<Exit> end = engine.await(task);
    get(engine.stop(task));
    assertEquals("task: non-zero exit (137)", get(end).failure());
  }

  @Test
  void exitCodeZeroIsACompletionOnlyIfTheTaskChoseToExit() throws Exception {
    Task stopped = server("t12");
    host.engine().docker("stop", containerOf(stopped)).ok();
    assertEquals(
        "the task did not finish: its container was stopped from outside the swarm",
        get(engine.await(stopped)).failure());

    Task graceful = server("t16", "SIGUSR1");
    host.engine().docker("stop", containerOf(graceful)).ok();
    assertEquals(get(engine.await(stopped)).failure(), get(engine.await(graceful)).failure());

    Task finished = server("t13");
    Task unwatched = server("t14");
    String container = containerOf(finished);
    engine.close();
    host.engine().docker("kill", "--signal", "USR1", container).ok();
    host.engine().docker("wait", container).ok();
    engine = open();
    assertEquals("", get(engine.await(finished)).failure());

    CompletionStage<Exit> watched = engine.await(server("t15"));
    host.engine().stop();
    host.engine().startAgain();
    for (Exit exit : List.of(get(watched), get(engine.await(unwatched)))) {
      assertEquals(0, exit.unit().container().getExitCode());
      assertEquals("the task did not finish: Docker Engine stopped", exit.failure());
    }
  }

  @Test
  void taskCanCompleteAfterDockerRestart() throws Exception {
    Task task = server("restarted");
    String container = containerOf(task);
    CompletionStage<Exit> exit = engine.await(task);

    host.engine().docker("restart", container).ok();
    Poller.await(
        "the second run handles signals",
        LIMIT,
        () -> host.engine().docker("logs", container).ok().lines().count() == 2);
    host.engine().docker("kill", "--signal", "USR1", container).ok();

    assertEquals("", get(exit).failure());
  }

  @Test
  void containerOfAnEndedTaskIsKilledAfterDockerStart() throws Exception {
    Task task = server("revived");
    String container = containerOf(task);
    CompletionStage<Exit> exit = engine.await(task);
    host.engine().docker("kill", container).ok();
    get(exit);

    host.engine().docker("start", container).ok();

    Poller.await(
        "the container has ended",
        LIMIT,
        () -> host.engine().docker("ps", "-q", "-f", "id=" + container).ok().isBlank());
  }

  @Test
  void jobThatEndedWhileTheDaemonWasStoppedIsNotReportedAsUnfinished() throws Exception {
    List<Task> jobs = new ArrayList<>();
    for (String id : List.of("t18", "t19")) {
      jobs.add(server(id).toBuilder().setJobIteration(Version.newBuilder().setIndex(1)).build());
    }
    List<String> containers = jobs.stream().map(this::containerOf).toList();
    engine.close();
    for (String container : containers) {
      host.engine().docker("kill", "--signal", "USR1", container).ok();
      host.engine().docker("wait", container).ok();
    }
    host.engine().docker("rm", containers.getLast()).ok();
    host.engine().stop();
    host.engine().startAgain();
    engine = open();

    assertEquals(
        TaskPhrase.JOB_EXITED_UNOBSERVED.text(), get(engine.await(jobs.getFirst())).failure());
    Exception removed = assertThrows(Exception.class, () -> get(engine.await(jobs.getLast())));
    assertTrue(
        removed.toString().contains(TaskPhrase.JOB_CONTAINER_REMOVED.text()), removed::toString);
  }

  @Test
  void tasksThatFinishTogetherAllComplete() throws Exception {
    List<CompletionStage<Exit>> exits = new ArrayList<>();
    List<String> finish = new ArrayList<>(List.of("kill", "--signal", "USR1"));
    for (int i = 0; i < 12; i++) {
      Task task = server("job" + i);
      exits.add(engine.await(task));
      finish.add(containerOf(task));
    }

    host.engine().docker(finish.toArray(String[]::new)).ok();

    for (CompletionStage<Exit> exit : exits) {
      assertEquals("", get(exit).failure());
    }
  }

  @Test
  void aPausedContainerIsNotUnhealthy() throws Exception {
    Task.Builder spec =
        task("t17", "sh", "-c", "trap 'exit 0' USR1; touch /tmp/up; sleep 1000 & wait").toBuilder();
    spec.getSpecBuilder()
        .getContainerBuilder()
        .getHealthcheckBuilder()
        .addTest("CMD-SHELL")
        .addTest("test -e /tmp/up")
        .setInterval(Duration.newBuilder().setNanos(300_000_000));
    Task task = spec.build();
    get(engine.prepare(task, AssignmentSet.EMPTY));
    String container = get(engine.start(task)).container().getContainerId();

    host.engine().docker("pause", container).ok();
    CompletableFuture<Exit> exit = engine.await(task).toCompletableFuture();
    try {
      assertThrows(TimeoutException.class, () -> exit.get(1, TimeUnit.SECONDS));
    } finally {
      // With cgroup v1, a paused container would block the host's shutdown.
      host.engine().docker("unpause", container);
    }

    host.engine().docker("kill", "--signal", "USR1", container).ok();
    assertEquals("", get(exit).failure());
  }

  @Test
  void anOomKillIsNamedWithTheMemoryLimit() throws Exception {
    Task.Builder task =
        task("t18", "sh", "-c", "sleep 1; a=x; while :; do a=$a$a; done").toBuilder();
    task.getSpecBuilder().getResourcesBuilder().getLimitsBuilder().setMemoryBytes(32 << 20);

    assertEquals(
        "task: non-zero exit (137): OOM-killed (memory limit 32 MiB)", run(task.build()).failure());
  }

  /** Starts a task that exits with 0 on SIGTERM and on SIGUSR1. */
  private Task server(String id) throws Exception {
    return server(id, "");
  }

  private Task server(String id, String stopSignal) throws Exception {
    Task.Builder spec =
        task(id, "sh", "-c", "trap 'exit 0' TERM USR1; echo up; sleep 1000 & wait").toBuilder();
    spec.getSpecBuilder().getContainerBuilder().setStopSignal(stopSignal);
    Task task = spec.build();
    get(engine.prepare(task, AssignmentSet.EMPTY));
    get(engine.start(task));
    assertEquals("up\n", firstLine(task, true));
    return task;
  }

  private String containerOf(Task task) {
    return host.engine()
        .docker("ps", "-q", "-f", "label=com.docker.swarm.task.id=" + task.getId())
        .line();
  }

  @Test
  void containerReadsSecretAndAMissingSecretIsRejected() throws Exception {
    Task task = task("t4", "sh", "-c", "test \"$(cat /run/secrets/key)\" = hush");
    SecretReference reference =
        SecretReference.newBuilder()
            .setSecretId("s1")
            .setSecretName("key")
            .setFile(FileTarget.newBuilder().setName("key").setMode(0400).setUid("0").setGid("0"))
            .build();
    task = withContainer(task, task.getSpec().getContainer().toBuilder().addSecrets(reference));
    Task bound = task;
    ExecutionException missing =
        assertThrows(
            ExecutionException.class, () -> get(engine.prepare(bound, AssignmentSet.EMPTY)));
    assertTrue(String.valueOf(missing.getMessage()).contains("secret key not found"));
    TreeMap<String, Secret> secrets = new TreeMap<>();
    secrets.put(
        "s1",
        Secret.newBuilder()
            .setId("s1")
            .setSpec(SecretSpec.newBuilder().setData(ByteString.copyFromUtf8("hush")))
            .build());
    get(engine.prepare(task, new AssignmentSet("1", new TreeMap<>(), secrets, new TreeMap<>())));
    get(engine.start(task));
    assertEquals("", get(engine.await(task)).failure());
  }

  @Test
  void startSucceedsIfHealthyButFailsIfUnhealthy() throws Exception {
    Task task = task("t5", "sh", "-c", "touch /tmp/ok; sleep 1000");
    HealthConfig check =
        HealthConfig.newBuilder()
            .addTest("CMD-SHELL")
            .addTest("test -e /tmp/ok")
            .setInterval(Duration.newBuilder().setNanos(300_000_000))
            .setTimeout(Duration.newBuilder().setSeconds(5))
            .setRetries(1)
            .build();
    task =
        withContainer(
            task,
            task.getSpec().getContainer().toBuilder()
                .setHealthcheck(check)
                .setStopGracePeriod(Duration.newBuilder().setNanos(1)));
    get(engine.prepare(task, AssignmentSet.EMPTY));
    get(engine.start(task));
    // The check fails only after the test has read the log and created the file.
    HealthConfig.Builder failing =
        check.toBuilder()
            .setTimeout(Duration.newBuilder().setSeconds(60))
            .setTest(1, "until test -e /tmp/fail; do sleep 0.1; done; echo no database; exit 3");
    Task sick =
        withContainer(
            task.toBuilder().setId("t6").build(),
            task.getSpec().getContainer().toBuilder()
                .setCommand(2, "echo starting; sleep 1000")
                .setHealthcheck(failing));
    String container = get(engine.prepare(sick, AssignmentSet.EMPTY)).container().getContainerId();
    CompletableFuture<Unit> healthy = engine.start(sick).toCompletableFuture();
    get(engine.logAvailable(sick));
    assertEquals("starting\n", firstLine(sick, true));
    assertFalse(healthy.isDone());
    host.engine().docker("exec", container, "touch", "/tmp/fail").ok();
    String error =
        String.valueOf(assertThrows(ExecutionException.class, () -> get(healthy)).getMessage());
    assertTrue(
        error.endsWith(
            "dockerexec: unhealthy container: the last health check exited with code 3: no"
                + " database"),
        error);
    assertEquals("starting\n", firstLine(sick, false));
  }

  private String firstLine(Task task, boolean follow) throws InterruptedException {
    BlockingQueue<LogMessage> log = new LinkedBlockingQueue<>();
    engine.logs(
        task, new LogOptions(true, true, follow, -1, Optional.empty()), new LogCollector(log));
    LogMessage line = log.poll(30, TimeUnit.SECONDS);
    return line == null ? "" : line.getData().toStringUtf8();
  }

  @Test
  void startedContainerReturnsAssignedHostPort() throws Exception {
    Task.Builder task = task("t7", "sleep", "1000").toBuilder();
    task.getEndpointBuilder()
        .addPorts(
            PortConfig.newBuilder().setTargetPort(80).setPublishMode(PortConfig.PublishMode.HOST));
    get(engine.prepare(task.build(), AssignmentSet.EMPTY));
    Unit unit = get(engine.start(task.build()));
    assertTrue(unit.ports().getFirst().getPublishedPort() > 0);
  }

  @Test
  void missingImageFailsWithPullError() {
    Task.Builder task = task("t8", "sleep", "1").toBuilder();
    task.getSpecBuilder().getContainerBuilder().setImage("no/such:image");
    ExecutionException missing =
        assertThrows(
            ExecutionException.class, () -> get(engine.prepare(task.build(), AssignmentSet.EMPTY)));
    String error = String.valueOf(missing.getMessage());
    assertTrue(error.contains("pull failed: "), error);
    assertTrue(error.endsWith("(image no/such:image)"), error);
  }

  @Test
  void warnsAboutALocalImageAndRejectsChangedVolumeOptions() throws Exception {
    List<String> first =
        get(engine.prepare(withVolume("t9", "1m"), AssignmentSet.EMPTY)).warnings();
    assertEquals(1, first.size(), first.toString());
    assertTrue(
        first.getFirst().startsWith("using the local image busybox:latest"), first.toString());
    List<String> unchanged =
        get(engine.prepare(withVolume("t10", "1m"), AssignmentSet.EMPTY)).warnings();
    assertEquals(1, unchanged.size(), unchanged.toString());
    String changed =
        assertThrows(
                ExecutionException.class,
                () -> get(engine.prepare(withVolume("t11", "2m"), AssignmentSet.EMPTY)))
            .toString();
    assertTrue(changed.contains("on this node with other driver options (o)"), changed);
  }

  private static Task withVolume(String id, String size) {
    Task.Builder task = task(id, "true").toBuilder();
    task.getSpecBuilder()
        .getContainerBuilder()
        .addMountsBuilder()
        .setType(Mount.Type.VOLUME)
        .setSource("data")
        .setTarget("/data")
        .getVolumeOptionsBuilder()
        .getDriverConfigBuilder()
        .putAllOptions(Map.of("type", "tmpfs", "device", "tmpfs", "o", "size=" + size));
    return task.build();
  }

  private Exit run(Task task) throws Exception {
    get(engine.prepare(task, AssignmentSet.EMPTY));
    get(engine.start(task));
    return get(engine.await(task));
  }

  private static Task task(String id, String... command) {
    return Task.newBuilder()
        .setId(id)
        .setNodeId(NODE)
        .setSlot(1)
        .setServiceId("svc")
        .setServiceAnnotations(Annotations.newBuilder().setName("web"))
        .setSpec(
            TaskSpec.newBuilder()
                .setContainer(
                    ContainerSpec.newBuilder()
                        .setImage("busybox:latest")
                        .addAllCommand(List.of(command))
                        .setStopGracePeriod(Duration.newBuilder().setSeconds(1))))
        .build();
  }

  private static Task withContainer(Task task, ContainerSpec.Builder spec) {
    return task.toBuilder().setSpec(task.getSpec().toBuilder().setContainer(spec)).build();
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private record LogCollector(BlockingQueue<LogMessage> log)
      implements Flow.Subscriber<LogMessage> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(1000);
    }

    @Override
    public void onNext(LogMessage message) {
      log.add(message);
    }

    @Override
    public void onError(Throwable error) {}

    @Override
    public void onComplete() {}
  }
}
