package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.network.view.PublishedPort.Transport;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No other test uses these loopback addresses. */
final class PortReserverTest {
  private static final String FIRST = "127.26.0.1";
  private static final String SECOND = "127.26.0.2";

  private static PublishedPort on(String address, int port) {
    return new PublishedPort(Transport.TCP, port, 80, Optional.of(Ipv4.of(address)));
  }

  private static ServerSocket listen(String address, int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.ofLiteral(address));
  }

  @Test
  void aPortConflictsOnlyWithProgramsOnItsOwnAddress() throws IOException {
    try (ServerSocket other = listen(FIRST, 0);
        PortReserver holder = new PortReserver()) {
      int port = other.getLocalPort();

      assertEquals(
          Set.of(on(FIRST, port)), holder.hold(List.of(on(FIRST, port), on(SECOND, port))));

      String refusal = holder.refusal(on(FIRST, port)).orElseThrow();
      assertTrue(refusal.startsWith("port " + FIRST + ":" + port + "/tcp of this node is held by"));
      assertEquals(Optional.empty(), holder.refusal(on(SECOND, port)));
      assertThrows(BindException.class, () -> listen(SECOND, port).close());
      assertEquals(Set.of(), holder.hold(List.of()));
      listen(SECOND, port).close();
    }
  }

  @Test
  void bindingANonLocalAddressFailsWithAnErrorThatNamesIt() {
    PublishedPort elsewhere = on("203.0.113.26", 5432);
    try (PortReserver holder = new PortReserver()) {
      assertEquals(Set.of(elsewhere), holder.hold(List.of(elsewhere)));
      assertEquals(
          Optional.of(
              "cannot publish port 203.0.113.26:5432/tcp: this node does not have that address"),
          holder.refusal(elsewhere));
    }
  }

  private static boolean isFree(String address, int port) {
    try {
      listen(address, port).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void holdDoesNotWaitForIp6tablesAndOpensIpv6OnlyAfterTheRulesExist(@TempDir Path directory)
      throws Exception {
    assumeTrue(isFree("::1", 0), "this machine has no IPv6 loopback address");
    // Replaces every command: it waits until the file "go" exists, and records its input.
    String script = "cd \"$0\" && until [ -e go ]; do sleep 0.01; done; cat >> rules";
    Path rules = directory.resolve("rules");
    int port;
    try (ServerSocket free = listen("::", 0)) {
      port = free.getLocalPort();
    }
    var ports = List.of(new PublishedPort(Transport.TCP, port, 80, Optional.empty()));
    CountDownLatch filtered = new CountDownLatch(1);
    try (ExecutorService threads = Executors.newCachedThreadPool();
        PortReserver holder = new PortReserver()) {
      holder.acceptIpv6Clients(
          new KernelPrograms(List.of("sh", "-c", script, directory.toString()), threads),
          filtered::countDown);

      assertEquals(Set.of(), holder.hold(ports));
      assertFalse(isFree(FIRST, port));
      assertTrue(isFree("::1", port));

      Files.createFile(directory.resolve("go"));
      assertTrue(filtered.await(1, TimeUnit.MINUTES));
      assertTrue(Files.readString(rules).contains("--dport " + port + " -j DOCKER-USER"));
      assertEquals(Set.of(), holder.hold(ports));
      assertFalse(isFree("::1", port));
    }
  }
}
