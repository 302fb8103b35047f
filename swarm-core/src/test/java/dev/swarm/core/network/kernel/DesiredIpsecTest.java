package dev.swarm.core.network.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.kernel.XfrmState.Association;
import dev.swarm.core.network.kernel.XfrmState.Policy;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkView;
import docker.swarmkit.v1.EncryptionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The expected SPIs and MTUs were recorded from Docker Engine 20.10 and 28.5. */
class DesiredIpsecTest {
  private static final Ipv4 SELF = Ipv4.of("10.74.0.2");
  private static final Ipv4 PEER = Ipv4.of("10.74.0.1");
  private static final int OLDEST = 24832;
  private static final NodeFacts FACTS =
      new NodeFacts(new NodeId("n1"), SELF, 4789, 1500, Set.of(), new TreeMap<>());

  /** Every byte of a key is the last byte of its Lamport time. */
  private static Optional<IpsecKeys> keys(int oldest) {
    List<EncryptionKey> keys = new ArrayList<>();
    for (String subsystem : List.of("networking:gossip", "networking:ipsec")) {
      for (int time : List.of(oldest + 2, oldest, oldest + 1)) {
        keys.add(
            EncryptionKey.newBuilder()
                .setSubsystem(subsystem)
                .setLamportTime(time)
                .setKey(ByteString.fromHex("%02x".formatted(time & 0xff).repeat(16)))
                .build());
      }
    }
    return IpsecKeys.of(keys);
  }

  private static DesiredIpsec desired(Ipv4 local, Optional<IpsecKeys> keys) {
    return new DesiredIpsec(
        new TreeSet<>(Set.of(4097)), new TreeSet<>(), Set.of(PEER), SELF, local, 4789, keys);
  }

  private static XfrmState installed() {
    return desired(SELF, keys(OLDEST)).from(XfrmState.EMPTY).result();
  }

  private static List<String> verbs(DesiredIpsec.Change change) {
    return change.commands().lines().map(line -> line.substring(5, line.indexOf(" src"))).toList();
  }

  @Test
  void allThreeKeysDecryptOnlyTheSecondEncryptsAndSpisMatchDocker() {
    DesiredIpsec.Change change = desired(SELF, keys(OLDEST)).from(XfrmState.EMPTY);

    Association outgoing = new Association(SELF, PEER, 0xa5b8ee8e);
    assertEquals(
        Set.of(
            new Association(PEER, SELF, 0x31a1da0d),
            new Association(PEER, SELF, 0xa336352e),
            new Association(PEER, SELF, 0x2420c28b),
            outgoing),
        change.result().associations());
    assertEquals(Set.of(new Policy(outgoing, 4789)), change.result().policies());
    assertTrue(change.commands().contains("(aes)) 0x" + "01".repeat(16) + "a5b8ee8e 64\n"));
    assertTrue(change.commands().lines().findFirst().orElseThrow().contains("action block"));
    assertEquals("", desired(SELF, keys(OLDEST)).from(change.result()).commands());
  }

  @Test
  void keyRotationAddsNewAssociationsThenSwitchesPolicyThenDeletesOldOnes() {
    assertEquals(
        List.of("state add", "state add", "policy update", "state delete", "state delete"),
        verbs(desired(SELF, keys(OLDEST + 1)).from(installed())));
  }

  @Test
  void nodeBehindNatDerivesSpiFromAdvertisedAddressButUsesLocalOneForIpsec() {
    Ipv4 local = Ipv4.of("192.168.0.2");
    DesiredIpsec.Change change = desired(local, keys(OLDEST)).from(installed());

    assertTrue(change.result().associations().contains(new Association(PEER, local, 0x31a1da0d)));
    assertTrue(change.result().associations().contains(new Association(local, PEER, 0xa5b8ee8e)));
    assertEquals("state delete", verbs(change).getFirst(), "the outgoing SPI is reused");
  }

  @Test
  void nodeWithoutKeysKeepsExistingIpsecStateAndBlocksPeersThatHaveNone() {
    DesiredIpsec keyless = desired(SELF, Optional.empty());
    assertEquals("", keyless.from(installed()).commands());
    assertEquals(0, keyless.unreachablePeers(installed()));

    XfrmState afterReboot = keyless.from(XfrmState.EMPTY).result();
    assertEquals(new XfrmState(Set.of(), Set.of(), Set.of(), Set.of("0.0.0.0/0")), afterReboot);
    assertEquals(1, keyless.unreachablePeers(afterReboot));
  }

  @Test
  void withoutEncryptedNetworksAllIpsecStateIsRemovedEvenWithoutKeys() {
    DesiredIpsec none = DesiredIpsec.of(NetworkView.EMPTY, FACTS, Optional.empty());
    assertEquals(XfrmState.EMPTY, none.from(installed()).result());
    assertEquals(6, verbs(none.from(installed())).size());
  }

  @Test
  void securityAssociationLeftByDockerIsDeletedOnlyIfItsSpiConflicts() {
    String state =
        "src 10.74.0.1 dst 10.74.0.2\\\tproto esp spi 0x%s reqid %d mode transport\\\treplay-window"
            + " 0 \\\taead rfc4106(gcm(aes)) <<Keys hidden>> 64\\\tsel src 0.0.0.0/0 dst"
            + " 0.0.0.0/0\n";
    XfrmState have =
        XfrmListing.parse(
            state.formatted("31a1da0d", 0xd0c4e3)
                + state.formatted("00001000", 0xd0c4e3)
                + state.formatted("00002000", 1)
                + state.formatted("a336352e", Ipsec.REQUEST_ID)
                + "src 0.0.0.0/0 dst 0.0.0.0/0 \\\tdir out action block priority 0 ptype main"
                + " \\\n");

    String commands = desired(SELF, keys(OLDEST)).from(have).commands();

    assertEquals(
        List.of("xfrm state delete src 10.74.0.1 dst 10.74.0.2 proto esp spi 0x31a1da0d"),
        commands.lines().filter(line -> line.contains("delete")).toList());
    assertFalse(commands.contains("a336352e"), "this association exists");
  }

  @Test
  void toStringRevealsNoKeyMaterial() {
    DesiredIpsec desired = desired(SELF, keys(OLDEST));
    String text = desired + " " + desired.from(XfrmState.EMPTY);
    assertFalse(text.contains("0101") || text.contains("ByteString"), text);
  }

  @Test
  void encryptedNetworkMtuMatchesDockerEngine() {
    assertEquals(1424, FACTS.mtuOf(encrypted(OptionalInt.empty())));
    assertEquals(1324, FACTS.mtuOf(encrypted(OptionalInt.of(1401))));
  }

  private static NetworkShape encrypted(OptionalInt mtu) {
    return new NetworkShape("id", "name", List.of(), 4097, mtu, false, false, true);
  }
}
