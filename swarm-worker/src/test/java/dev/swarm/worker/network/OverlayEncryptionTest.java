package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.kernel.NodeFacts;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.store.Table;
import docker.swarmkit.v1.EncryptionKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script replaces {@code ip} and {@code nft}. */
class OverlayEncryptionTest {
  private static final String KEY = "5a".repeat(16);
  private static final NodeId SELF = new NodeId("self");
  private static final NodeFacts FACTS =
      new NodeFacts(SELF, Ipv4.of("192.0.2.1"), 4789, 1500, Set.of(), new TreeMap<>());

  /** Records its arguments. The command in the file "failing" fails and quotes its input. */
  private static final String TOOL =
      """
      cd "$0"
      echo "$*" >>calls
      if [ "$*" = "$(cat failing)" ]; then cat >&2; exit 1; fi
      """;

  @TempDir Path directory;
  private OverlayEncryption encryption;

  @BeforeEach
  void open() throws IOException {
    fail("");
    List<String> prefix = List.of("sh", "-c", TOOL, directory.toString());
    encryption = new OverlayEncryption(new KernelPrograms(prefix, Thread::startVirtualThread));
    encryption.keys(
        List.of(
            EncryptionKey.newBuilder()
                .setSubsystem("networking:ipsec")
                .setKey(ByteString.fromHex(KEY))
                .build()));
  }

  private void fail(String command) throws IOException {
    Files.writeString(directory.resolve("failing"), command);
  }

  private String calls() throws IOException {
    return Files.readString(directory.resolve("calls"));
  }

  private static NetworkView view() {
    return view(true);
  }

  private static NetworkView view(boolean encrypted) {
    NetworkShape shape =
        new NetworkShape(
            "net", "net", List.of(), 4097, OptionalInt.empty(), false, false, encrypted);
    NodeId peer = new NodeId("peer");
    Table.Builder<NodeId, NetworkNode> nodes = Table.<NodeId, NetworkNode>empty().edit();
    nodes.put(peer, new NetworkNode(peer, Ipv4.of("192.0.2.2"), Optional.empty()));
    NetworkState state = new NetworkState(shape, Table.empty(), Table.empty(), nodes.build());
    return new NetworkView(1, new TreeMap<>(Map.of("net", state)));
  }

  private void change(NetworkView view, boolean audit) throws KernelException {
    encryption.beforeChange(view, FACTS, audit);
    encryption.afterChange(view, FACTS, audit);
  }

  @Test
  void anXfrmFailureIsReportedWithoutKeysAndRetriedAtTheNextChange() throws IOException {
    fail("ip -batch -");
    change(view(), false);
    assertTrue(encryption.problem().contains("rfc4106(gcm(aes)) <key> 64"), encryption.problem());
    assertFalse(encryption.problem().contains("5a5a"), encryption.problem());
    assertFalse(calls().contains("5a5a"), calls());

    fail("");
    change(view(), false);
    assertEquals("", encryption.problem());
  }

  @Test
  void aNetworkIsNotCreatedIfClearTextCannotBeBlocked() throws IOException {
    fail("nft -f -");
    assertThrows(KernelException.class, () -> encryption.beforeChange(view(), FACTS, false));
  }

  @Test
  void missingEncryptionKeysAreReportedAsDroppedTraffic() throws IOException {
    encryption.keys(List.of());
    change(view(), true);
    assertEquals(
        "traffic on encrypted networks is dropped until a manager sends the keys",
        encryption.problem());
  }

  @Test
  void noCommandRunsIfEncryptionIsUnchangedOrUnused() throws IOException {
    change(view(), true);
    String installed = calls();
    change(view(), false);
    assertEquals(installed, calls());

    change(NetworkView.EMPTY, false);
    String removed = calls();
    change(NetworkView.EMPTY, true);
    assertEquals(removed, calls());
  }

  @Test
  void nodeWithoutIpsecOnlyBlocksTheTrafficAndHasNoProblem() throws IOException {
    fail("unshare --net ip -batch -");
    change(view(), true);
    assertEquals("", encryption.problem());
    assertTrue(calls().lines().anyMatch("nft -f -"::equals), calls());
    assertFalse(calls().lines().anyMatch(call -> call.startsWith("ip ")), calls());
  }

  @Test
  void rulesOfANetworkThatIsNoLongerEncryptedAreRemovedOnce() throws IOException {
    change(view(), false);
    Files.delete(directory.resolve("calls"));
    change(view(false), false);
    String removal = calls();
    assertTrue(removal.contains(FACTS.namespaceOf("net")), removal);
    change(view(false), true);
    assertEquals(removal, calls());
  }

  @Test
  void failedIpsecSupportCheckNamesTheRequiredKernelModules() throws IOException {
    fail("unshare --net ip -batch -");
    assertTrue(encryption.unsupported().contains("esp4"), encryption.unsupported());
  }
}
