package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.core.network.kernel.KernelCommand;
import dev.swarm.core.network.kernel.KernelState;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.MacAddress;
import dev.swarm.host.NodeThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes a real network namespace, which needs root, iproute2 and nftables. */
@EnabledForJreRange(min = JRE.JAVA_25)
@Tag("root")
class KernelWatchTest {
  private final String name = "swarm-test-" + UUID.randomUUID();

  private boolean run(String script) throws IOException, InterruptedException {
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-ec", script.replace("NS", name))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    shell.environment().put("PATH", KernelPrograms.PATH);
    return shell.start().waitFor() == 0;
  }

  @BeforeEach
  void createNamespace() throws Exception {
    assumeTrue(
        run(
"""
nft --version; ip netns add NS
ip -n NS link add br0 type bridge; ip -n NS link add one type veth peer name two
ip -n NS link set one master br0; ip -n NS link set lo up
"""),
        "needs root, iproute2 and nftables");
  }

  @AfterEach
  void deleteNamespaces() throws Exception {
    run("ip netns delete NS-2 || true; ip netns delete NS");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ip -n NS link set one mtu 1400",
        "ip -n NS link delete one",
        "ip -n NS address add 10.0.0.1/24 dev br0",
        "ip -n NS route add 10.1.0.0/24 dev lo table 7",
        "ip -n NS rule add fwmark 1 table 7",
        "ip -n NS neighbour add 10.0.0.2 lladdr 02:00:00:00:00:02 dev br0",
        "bridge -n NS fdb add 02:00:00:00:00:03 dev one master permanent",
        "nsenter --net=/run/netns/NS sysctl net.ipv4.conf.default.rp_filter=3",
        "nsenter --net=/run/netns/NS nft add table ip other",
        "ip netns delete NS",
        "ip netns delete NS; ip netns add NS"
      })
  void quietWatchNoticesAChange(String change) throws Exception {
    try (KernelWatch watch = quietWatch()) {
      assertTrue(run(change));
      assertFalse(watch.isQuiet());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "raw, PREROUTING, false",
    "nat, DOCKER, false",
    "filter, DOCKER, false",
    "filter, FORWARD, true",
    "filter, DOCKER-USER, true",
    "swarm, DOCKER, true"
  })
  void onlyTheEnginesOwnRulesAreIgnored(String table, String chain, boolean matters)
      throws Exception {
    String nft = "nsenter --net=/run/netns/NS nft ";
    assertTrue(run(nft + "'add table %1$s; add chain %1$s %2$s'".formatted(table, chain)));
    try (NetlinkSocket events =
        NamespaceSockets.in(Path.of("/run/netns", name), NetlinkSocket::subscribeToNftables)) {
      assertTrue(run(nft + "add rule %s %s ip daddr 10.0.0.1 drop".formatted(table, chain)));
      assertEquals(matters, events.awaitEvents(NftEvents::matter));
      assertTrue(run(nft + "'flush table %s; add table firewalld'".formatted(table)));
      assertTrue(events.awaitEvents(NftEvents::matter), "a later change in the same batch");
    }
  }

  @Test
  void cacheRereadsOnlyTheNamespacesThatHaveChanged() throws Exception {
    KernelReader reader = new KernelReader(new KernelPrograms(List.of(), NodeThreads::start));
    try (KernelStateCache cache = new KernelStateCache(reader)) {
      assertEquals(reader.read(name), cache.read(name));
      assertFalse(cache.readAhead(name));

      assertTrue(run("ip netns add NS-2"));
      assertTrue(cache.readAhead(name));
      assertFalse(cache.readAhead(name));
      cache.forget(name);
      assertTrue(cache.readAhead(name));
      assertFalse(cache.readAhead(name));

      for (String change :
          List.of(
              "ip -n NS-2 link add br0 type bridge",
              "ip -n NS address add 10.0.0.1/24 dev br0",
              "ip netns delete NS-2",
              "ip netns add NS-2")) {
        KernelState before = cache.read(name);
        assertTrue(run(change));
        assertNotEquals(before, cache.read(name), change);
        assertEquals(reader.read(name), cache.read(name), change);
      }
    }
  }

  @Test
  void sysctlIsWrittenOnlyInItsNamespace() throws Exception {
    String key = "net.ipv4.conf.default.rp_filter";
    var onHost = Sysctls.read(List.of(key));

    assertTrue(Sysctls.write(name, List.of(new KernelCommand.PutSetting(name, key, "3"))));

    assertTrue(run("test $(nsenter --net=/run/netns/NS sysctl -n " + key + ") = 3"));
    assertEquals(onHost, Sysctls.read(List.of(key)));
    assertFalse(Sysctls.write(name, List.of(new KernelCommand.PutSetting(name, key, "text"))));
    assertFalse(Sysctls.write(name, List.of(new KernelCommand.PutSetting(name, "net.no", "1"))));
  }

  @Test
  void portThatIsAlreadyGoneCountsAsDeleted() throws Exception {
    List<KernelCommand> deletions =
        List.of(
            new KernelCommand.DeleteBridgeRow(name, MacAddress.of(Ipv4.of("10.0.0.5")), "one"),
            new KernelCommand.DeleteLink(name, "one"));
    try (NetlinkWriter writer = new NetlinkWriter()) {
      assertEquals(0, writer.apply(deletions), "the port exists, but lacks the entry");
      assertTrue(run("ip -n NS link delete two"));
      assertEquals(2, writer.apply(deletions));
    }
  }

  @Test
  void learnedForwardingEntryIsNoChange() throws Exception {
    assertTrue(run("for link in br0 one two; do ip -n NS link set $link up; done"));
    boolean quiet = false;
    for (int attempt = 10; attempt < 99 && !quiet; attempt++) {
      try (KernelWatch watch = quietWatch()) {
        assertTrue(
            run("bridge -n NS fdb add 02:00:00:00:00:" + attempt + " dev one master dynamic"));
        quiet = watch.isQuiet();
      }
    }
    assertTrue(quiet);
  }

  /** Other programs may change the host's own namespace at any time. */
  private KernelWatch quietWatch() {
    for (int attempt = 0; attempt < 100; attempt++) {
      KernelWatch watch = new KernelWatch(name);
      if (watch.isQuiet()) {
        return watch;
      }
      watch.close();
    }
    throw new AssertionError("the watch is never quiet");
  }
}
