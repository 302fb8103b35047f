package dev.swarm.cli.daemon.tasksocket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.cli.daemon.api.FakeEngine;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests remounting the API socket in running containers. A process in its own mount namespace
 * simulates a container.
 */
@Tag("root")
final class SocketRemounterTest {
  private final List<AutoCloseable> open = new ArrayList<>();
  @TempDir Path directory;
  private TaskApiSocketFile socket;
  private Path client;
  private Path target;

  @BeforeEach
  void createFiles() throws Exception {
    assumeTrue(TaskApiSocketFile.isSupported(), "needs root");
    assumeTrue(
        new ProcessBuilder("unshare", "--mount", "true").start().waitFor() == 0,
        "needs mount namespaces");
    socket =
        new TaskApiSocketFile(directory.resolve("api/task.sock"), directory.resolve("engine.sock"));
    socket.prepare();
    client = directory.resolve("client.sock");
    target = Files.createFile(directory.resolve("target"));
    // In most images the mount point is behind an absolute link: /var/run points to /run.
    Files.createSymbolicLink(directory.resolve("link"), directory);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T opened(T resource) {
    open.add(resource);
    return resource;
  }

  private ServerSocketChannel listen(Path path) throws IOException {
    Files.deleteIfExists(path);
    return opened(ServerSocketChannel.open(StandardProtocolFamily.UNIX))
        .bind(UnixDomainSocketAddress.of(path));
  }

  private Process container(Path source) throws IOException {
    String script = "mount --bind \"$0\" \"$1\" && echo mounted && exec cat";
    Process process =
        new ProcessBuilder(
                "unshare", "--mount", "sh", "-c", script, source.toString(), target.toString())
            .start();
    open.add(() -> process.destroyForcibly().waitFor());
    assertEquals("mounted", process.inputReader().readLine());
    return process;
  }

  private void report(FakeEngine engine, String status, long pid, Path source) {
    String mounts =
        "\"Mounts\":[{\"Source\":\"%s\",\"Destination\":\"%s\",\"RW\":false}]"
            .formatted(source, directory.resolve("link/target"));
    engine.reply("/containers/json", "[{\"Id\":\"c\",%s}]".formatted(mounts));
    engine.reply(
        "/containers/c/json",
        "{\"State\":{\"Status\":\"%s\",\"Pid\":%d},%s}".formatted(status, pid, mounts));
  }

  private SocketRemounter mounts(boolean servesTasks) {
    return opened(new SocketRemounter(socket, servesTasks, List.of(client), Thread::new));
  }

  private Path inside(Process container) {
    return Path.of("/proc/" + container.pid() + "/root" + target);
  }

  private boolean connects(Process container) {
    try (SocketChannel channel =
        SocketChannel.open(UnixDomainSocketAddress.of(inside(container)))) {
      return channel.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void runningContainerCanConnectAfterEachDaemonRestart() throws Exception {
    FakeEngine engine = opened(new FakeEngine(socket.engine()));
    ServerSocketChannel daemon = listen(socket.path());
    Process container = container(socket.path());
    report(engine, "running", container.pid(), socket.path());
    for (int restart = 0; restart < 3; restart++) {
      daemon.close();
      daemon = listen(socket.path());
      assertFalse(connects(container));
      mounts(true).reconcile();
      assertTrue(connects(container));
    }
    assertEquals(
        List.of("ro"),
        Files.readAllLines(Path.of("/proc/" + container.pid() + "/mountinfo")).stream()
            .map(line -> line.split(" "))
            .filter(fields -> fields[4].equals(target.toString()))
            .map(fields -> fields[5].substring(0, 2))
            .toList());
    assertTrue(Files.isRegularFile(target), "the host's mounts must not change");
  }

  @Test
  void apiSocketIsRemountedOnceTheEngineBecomesReachable() throws Exception {
    listen(socket.path());
    ServerSocketChannel previous = listen(client);
    Process container = container(client);
    previous.close();
    listen(client);
    SocketRemounter mounts = mounts(true);
    mounts.reconcile();
    assertFalse(connects(container));
    report(opened(new FakeEngine(socket.engine())), "running", container.pid(), client);
    mounts.reconcile();
    assertTrue(Files.isSameFile(client, inside(container)));
  }

  @Test
  void socketOfAStartingContainerIsRemountedOnceItRuns() throws Exception {
    FakeEngine engine = opened(new FakeEngine(socket.engine()));
    ServerSocketChannel previous = listen(socket.path());
    Process container = container(socket.path());
    previous.close();
    listen(socket.path());
    report(engine, "created", 0, socket.path());
    SocketRemounter mounts = mounts(true);
    mounts.reconcile();
    report(engine, "running", container.pid(), socket.path());
    mounts.reconcile();
    assertTrue(connects(container));
  }

  @Test
  void containerGetsTheEngineSocketWhenItsSwarmApiSocketIsDisabled() throws Exception {
    FakeEngine engine = opened(new FakeEngine(socket.engine()));
    listen(socket.path());
    Process container = container(socket.path());
    report(engine, "running", container.pid(), socket.path());
    socket.delete();
    mounts(false).reconcile();
    assertTrue(Files.isSameFile(socket.engine(), inside(container)));
  }

  @Test
  void liveSocketAtTheMountPointIsNotReplaced() throws Exception {
    FakeEngine engine = opened(new FakeEngine(socket.engine()));
    listen(socket.path());
    Process container = container(socket.engine());
    report(engine, "running", container.pid(), socket.path());
    mounts(true).reconcile();
    assertTrue(Files.isSameFile(socket.engine(), inside(container)));
  }

  @Test
  void readOnlySocketIsReplacedOnlyByAReadOnlySocket() throws Exception {
    FakeEngine engine = opened(new FakeEngine(socket.engine()));
    Path readOnly = socket.readOnly().path();
    ServerSocketChannel previous = listen(readOnly);
    Process container = container(readOnly);
    report(engine, "running", container.pid(), readOnly);
    previous.close();
    listen(socket.path());
    listen(readOnly);

    mounts(false).reconcile();
    assertFalse(connects(container));

    mounts(true).reconcile();
    assertTrue(Files.isSameFile(readOnly, inside(container)));
  }
}
