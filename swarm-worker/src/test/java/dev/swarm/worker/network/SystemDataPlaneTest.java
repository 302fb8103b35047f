package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.network.kernel.Settings;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.sim.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script replaces the networking commands, and a directory the host's filesystem. */
class SystemDataPlaneTest {
  private static final String TOOL =
      """
      cd "$0"
      echo "$*" >>calls
      [ "$1" != unshare ] || [ -e proc/modules ]
      """;

  private final VirtualTime loop = new VirtualTime();
  @TempDir Path root;

  private SystemDataPlane start(List<String> prefix) {
    SystemKernel kernel =
        new SystemKernel(
            new KernelPrograms(prefix, Thread::startVirtualThread), new KernelFeatures(root));
    SystemDataPlane plane =
        new SystemDataPlane(
            loop,
            kernel,
            root.resolve("networks"),
            new SystemDataPlane.Watcher() {
              @Override
              public void coming(NetworkView view) {}

              @Override
              public void inPlace(NetworkView view) {}

              @Override
              public boolean tellsStock() {
                return false;
              }
            });
    plane.serve(List::of);
    loop.passMillis(1);
    return plane;
  }

  @Test
  void modulesLoadedLaterAreNoticedWithoutIdleCommands() throws IOException {
    try (SystemDataPlane plane = start(List.of("sh", "-c", TOOL, root.toString()))) {
      assertNotEquals("", plane.encryptionUnsupported());
      String calls = Files.readString(root.resolve("calls"));
      loop.passMillis(60_000);
      assertEquals(calls, Files.readString(root.resolve("calls")));

      Files.createDirectories(root.resolve("proc/sys/net/bridge/bridge-nf-call-iptables"));
      Files.writeString(root.resolve("proc/modules"), "br_netfilter 1 0\nesp4 1 0\n");
      loop.passMillis(10_000);
      assertEquals(Set.of(Settings.FILTER_BRIDGES), plane.facts().settings());
      assertEquals("", plane.encryptionUnsupported());
    }
  }

  @Test
  void overlaysBecomeAvailableOnceTheToolsAreInstalled() throws IOException {
    Path tool = root.resolve("tool");
    try (SystemDataPlane plane = start(List.of(tool.toString()))) {
      assertTrue(plane.unavailable().contains("cannot run sysctl"), plane.unavailable());
      Files.createSymbolicLink(tool, Path.of("/bin/true"));
      loop.passMillis(10_000);
      assertEquals("", plane.unavailable());
    }
  }
}
