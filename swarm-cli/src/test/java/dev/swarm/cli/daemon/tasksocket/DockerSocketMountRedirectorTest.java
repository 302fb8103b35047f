package dev.swarm.cli.daemon.tasksocket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.worker.agent.task.AssignmentSet;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("root")
final class DockerSocketMountRedirectorTest {
  private final List<Task> received = new ArrayList<>();
  @TempDir Path directory;
  private TaskApiSocketFile socket;
  private Engine engine;

  @BeforeEach
  void open() throws IOException {
    socket =
        new TaskApiSocketFile(
            directory.resolve("api/docker.sock"), directory.resolve("engine.sock"));
    socket.prepare();
    Files.createFile(socket.path());
    Files.createFile(socket.engine());
    Engine recording =
        (Engine)
            Proxy.newProxyInstance(
                Engine.class.getClassLoader(),
                new Class<?>[] {Engine.class},
                (_, _, arguments) -> {
                  received.add((Task) arguments[0]);
                  return CompletableFuture.completedFuture(Unit.NONE);
                });
    engine =
        new DockerSocketMountRedirector(
            recording,
            socket,
            new UnrestrictedSockets(
                List.of(
                    socket.path(),
                    socket.engine(),
                    Files.createFile(directory.resolve("client.sock"))),
                Runnable::run));
  }

  private static Task mounting(String source) {
    Task.Builder task = Task.newBuilder().setId("t");
    task.getSpecBuilder()
        .getContainerBuilder()
        .addMounts(bind("/etc/localtime", "/etc/localtime"))
        .addMounts(bind(source, "/var/run/docker.sock").setReadonly(true));
    return task.build();
  }

  private static Mount.Builder bind(String source, String target) {
    return Mount.newBuilder().setType(Mount.Type.BIND).setSource(source).setTarget(target);
  }

  private Task prepared(Task task) {
    engine.prepare(task, AssignmentSet.EMPTY).toCompletableFuture().join();
    return received.getLast();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/var/run/docker.sock", "/run/docker.sock", "//var/run/./docker.sock"})
  void mountOfTheDockerSocketIsRedirected(String source) {
    assertEquals(mounting(socket.path().toString()), prepared(mounting(source)));
  }

  @Test
  void taskThatMountsTheEngineSocketGetsTheSwarmApiSocket() {
    assertEquals(
        mounting(socket.path().toString()), prepared(mounting(socket.engine().toString())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/var/run", "/var/run/swarm.sock", "/srv/docker.sock", "", "/a\0b"})
  void otherMountsAreUnchanged(String source) {
    assertEquals(mounting(source), prepared(mounting(source)));
  }

  @Test
  void optOutLabelKeepsTheEngineSocketMount() {
    Task.Builder task = mounting("/var/run/docker.sock").toBuilder();
    task.getSpecBuilder().getContainerBuilder().putLabels("dev.swarm.task-socket", "false");
    assertEquals(task.build(), prepared(task.build()));
  }

  @Test
  void socketGetsTheOwnerAndModeOfTheEngineSocketInAPrivateDirectory() throws IOException {
    Files.setPosixFilePermissions(socket.engine(), PosixFilePermissions.fromString("rw-rw---x"));
    if (TaskApiSocketFile.isSupported()) {
      Files.setAttribute(socket.engine(), "unix:uid", 1234);
      Files.setAttribute(socket.engine(), "unix:gid", 999);
    }
    prepared(mounting("/var/run/docker.sock"));
    assertEquals(
        Files.readAttributes(socket.engine(), "unix:uid,gid,mode"),
        Files.readAttributes(socket.path(), "unix:uid,gid,mode"));
    assertEquals(
        PosixFilePermissions.fromString("rwx------"),
        Files.getPosixFilePermissions(directory.resolve("api")));
  }

  @Test
  void taskIsRetriedInsteadOfMountingThePreviousDaemonsSocket() throws IOException {
    socket.prepare();
    Task task = mounting("/var/run/docker.sock");
    assertRetried(engine.prepare(task, AssignmentSet.EMPTY));
    assertRetried(engine.start(task));
    assertEquals(List.of(), received);
    assertEquals(mounting("/srv"), prepared(mounting("/srv")));
  }

  private static void assertRetried(CompletionStage<Unit> call) {
    Throwable error = assertThrows(CompletionException.class, call.toCompletableFuture()::join);
    assertTrue(assertInstanceOf(EngineException.class, error.getCause()).isAway());
  }

  @Test
  void decoratorOverridesEveryDefaultMethodOfEngine() {
    assertEquals(
        List.of(),
        Arrays.stream(DockerSocketMountRedirector.class.getMethods())
            .filter(method -> method.isDefault() && !Modifier.isStatic(method.getModifiers()))
            .map(Method::getName)
            .toList());
  }

  private Task.Builder readOnly(String source) throws IOException {
    Files.write(socket.readOnly().path(), new byte[0]);
    Task.Builder task = mounting(source).toBuilder();
    task.getServiceAnnotationsBuilder().putLabels("dev.swarm.socket", "read-only");
    return task;
  }

  private void assertRejected(Task task) {
    for (var call : List.of(engine.prepare(task, AssignmentSet.EMPTY), engine.start(task))) {
      Throwable error = assertThrows(CompletionException.class, call.toCompletableFuture()::join);
      assertFalse(assertInstanceOf(EngineException.class, error.getCause()).isAway());
    }
    assertEquals(List.of(), received);
  }

  @Test
  void labelledTaskGetsTheReadOnlySocket() throws IOException {
    Task task = prepared(readOnly("//var/run/docker.sock").build());

    assertEquals(mounting(socket.readOnly().path().toString()).getSpec(), task.getSpec());
  }

  @Test
  void labelledTaskCannotOptOut() throws IOException {
    Task.Builder task = readOnly("/var/run/docker.sock");
    task.getSpecBuilder().getContainerBuilder().putLabels("dev.swarm.task-socket", "false");

    assertRejected(task.build());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "api", "api/docker.sock", "client.sock", "symbolic", "hard", "up/.."})
  void labelledTaskCannotReachAnotherSocketUnderAnyName(String name) throws IOException {
    Files.createSymbolicLink(directory.resolve("symbolic"), socket.engine());
    Files.createLink(directory.resolve("hard"), socket.engine());

    assertRejected(readOnly(directory.resolve(name).toString()).build());
  }
}
