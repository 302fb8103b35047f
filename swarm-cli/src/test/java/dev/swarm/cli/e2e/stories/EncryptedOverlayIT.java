package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsVirtualMachine;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.VirtualMachine;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.store.Table;
import docker.swarmkit.v1.EncryptionKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Encrypted overlays under Debian's kernel, checked by a packet capture between the nodes. The
 * worker's data plane configures the nodes alpha and beta, which run the containers "one" and
 * "two". A third node has the xfrm objects that a Docker Engine installed for the same keys.
 *
 * <p>The guest is slow to boot, so this is one scenario. Each step continues from the previous one.
 */
@NeedsVirtualMachine
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@FullSuiteOnly
final class EncryptedOverlayIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String NAME = "encrypted-overlay";
  private static final String SECRET = "secret";
  private static final String PLAIN = "plain";
  private static final String INGRESS = "ingress";
  private static final int FIRST_KEY = 24832;
  private static final ServiceId WEB = new ServiceId("web");
  private static final String ONE = "10.20.1.5";
  private static final String TWO = "10.20.1.6";
  private static final String DOCKER_TASK = "10.20.1.7";
  private static final String VIP = "10.20.1.100";
  private static final String DOCKER_MARK =
      "nft add rule ip docker out udp dport 4789 meta mark set 0xd0c4e3";

  private static final String HOSTS =
      """
      modprobe -a bridge br_netfilter vxlan veth
      ip link add wire up type bridge
      ip address add 10.74.0.254/24 dev wire
      number=0
      for host in alpha docker beta; do
        number=$((number + 1))
        ip netns add $host
        ip link add $host up master wire type veth peer name eth0 netns $host
        ip -n $host -batch - <<END
      link set lo up
      link set eth0 up
      address add 10.74.0.$number/24 dev eth0
      address add fd74::$number/64 dev eth0 nodad
      END
      done
      tcpdump -i wire -Z root -nlt --immediate-mode -s 200 -B 16384 'ip or (ip6 and not icmp6 and not ip6 multicast)' \\
        >>/tmp/capture 2>/tmp/tcpdump &
      until grep -q listening /tmp/tcpdump; do sleep 0.1; done
      """;

  private ScenarioLog log;
  private VirtualMachine guest;
  private VirtualMachineNode alpha;
  private VirtualMachineNode beta;
  private int captures;

  @BeforeAll
  void startNodes() throws Exception {
    Path records = Path.of(System.getProperty("swarm.e2e.records", "target/e2e"));
    log = ScenarioLog.of(NAME, records.resolve(NAME));
    guest = new VirtualMachine(NAME);
    log.step("the nodes");
    guest.run(HOSTS).ok();
    alpha = new VirtualMachineNode(guest, "alpha", Ipv4.of("10.74.0.1"));
    beta = new VirtualMachineNode(guest, "beta", Ipv4.of("10.74.0.3"));
    alpha.expect("one", SECRET, Ipv4.of(ONE));
    beta.expect("two", SECRET, Ipv4.of(TWO));
    rotateTo(FIRST_KEY, alpha);
    rotateTo(FIRST_KEY, beta);
    alpha.start("one", Ipv4.of(ONE));
    beta.start("two", Ipv4.of(TWO));
    configureDockerNode();
    guest.run("mkdir /www; head -c 300000 /dev/zero >/www/file").ok();
    in("two", "httpd -h /www").ok();
  }

  @AfterAll
  void stopGuest() {
    guest.close();
  }

  /** The SPIs were recorded from Docker Engine 20.10 and 28.5. */
  private void configureDockerNode() {
    String outgoing = "src 10.74.0.2 dst 10.74.0.1";
    String incoming = "src 10.74.0.1 dst 10.74.0.2";
    String commands =
        dockerState(incoming, "31a1da0d", FIRST_KEY)
            + dockerState(incoming, "a336352e", FIRST_KEY + 1)
            + dockerState(incoming, "2420c28b", FIRST_KEY + 2)
            + dockerState(outgoing, "a5b8ee8e", FIRST_KEY + 1)
            + """
            xfrm policy add %1$s proto udp dport 4789 dir out mark 0xd0c4e3 mask 0xffffffff \
            tmpl %1$s proto esp spi 0xa5b8ee8e reqid 0xd0c4e3 mode transport
            link add vx address 02:42:0a:14:01:07 mtu 1424 up type vxlan id 5001 dstport 4789
            address add 10.20.1.7/24 dev vx
            neighbour add 10.20.1.5 lladdr 02:42:0a:14:01:05 dev vx
            """
                .formatted(outgoing);
    in("docker", "ip -batch - <<END\n" + commands + "END").ok();
    in("docker", "bridge fdb add 02:42:0a:14:01:05 dev vx dst 10.74.0.1").ok();
    String chain = "add chain ip docker out { type route hook output priority mangle; }";
    in("docker", "nft 'add table ip docker; " + chain + "'").ok();
    in("docker", DOCKER_MARK).ok();
  }

  private static String dockerState(String addresses, String spi, int time) {
    return ("xfrm state add %s proto esp spi 0x%s reqid 0xd0c4e3 mode transport"
            + " aead rfc4106(gcm(aes)) 0x%s%s 64\n")
        .formatted(addresses, spi, HexFormat.of().formatHex(secret(time).toByteArray()), spi);
  }

  @Test
  void trafficIsNeverSentInClearTextThroughFaultsAndReconfiguration() {
    log.step("an unencrypted network");
    unencryptedNetworkBetweenTheSameNodesUsesNoEsp();
    log.step("an encrypted network");
    trafficIsEncryptedAndFullSizePacketsAreNotFragmented();
    log.step("a peer with Docker's configuration");
    aPeerWithDockersConfigurationIsReachable();
    log.step("missing IPsec policies");
    missingIpsecPolicyBlocksTrafficInsteadOfSendingClearText();
    log.step("clear text from a peer, and flushed rules");
    clearTextIsNeitherAcceptedNorSentEvenAfterTheHostsRulesAreFlushed();
    log.step("a datagram from a host process");
    aDatagramFromAHostProcessIsNeverEncrypted();
    log.step("a daemon restart");
    aRestartedDaemonWithoutKeysRestoresTheRulesAndKeepsTrafficEncrypted();
    log.step("a key rotation");
    trafficStaysEncryptedDuringKeyRotation();
    log.step("the swarm's setting changes");
    runningContainersFollowAChangeOfTheSwarmsSetting();
    log.step("an encrypted ingress network");
    aPublishedPortReachesAnotherNodeOnlyThroughEsp();
    log.step("a node that cannot encrypt");
    aNodeWithoutIpsecKeepsItsNetworksToItself();
    log.step("a node behind NAT");
    aNodeBehindNatIsReachable();
    log.step("IPv6 addresses");
    nodesWithIpv6AddressesEncrypt();
    log.step("leaving all networks");
    leavingAllNetworksRemovesIpsecAndNftRulesExceptThoseOfOtherPrograms();
  }

  private void unencryptedNetworkBetweenTheSameNodesUsesNoEsp() {
    NetworkView both =
        new NetworkView(
            1, new TreeMap<>(Map.of(SECRET, network(SECRET, 1), PLAIN, network(PLAIN, 2))));
    alpha.apply(both);
    beta.apply(both);
    List<String> packets =
        capture(() -> assertReaches(alpha.facts().namespaceOf(PLAIN), "10.20.2.203"));
    alpha.apply(view());
    beta.apply(view());

    assertTrue(String.join("\n", packets).contains("vni 5002"), packets::toString);
    assertEquals(List.of(), esp(packets));
  }

  private void trafficIsEncryptedAndFullSizePacketsAreNotFragmented() {
    assertEquals("", alpha.encryption().unsupported());
    assertTrue(in("one", "ip link show eth0").ok().contains(" mtu 1424 "));

    List<String> packets =
        capture(() -> {
          assertReaches("one", "-s 1396 " + TWO);
          assertReaches("two", "10.20.1.201");
          assertEquals("300000", in("one", "wget -qO- " + VIP + "/file | wc -c").line());
        });

    assertOnlyEsp(packets);
    assertTrue(packets.stream().anyMatch(line -> line.endsWith("length 1480")), packets::toString);
    // Later steps expect an idle network.
    for (String container : List.of("one", "two")) {
      Poller.await(
          "the connection is closed in " + container,
          LIMIT,
          () -> !in(container, "netstat -tn").ok().matches("(?s).*(ESTAB|FIN_|CLOS|LAST_ACK).*"));
    }
  }

  private void aPeerWithDockersConfigurationIsReachable() {
    assertOnlyEsp(capture(() -> assertReaches("one", DOCKER_TASK)));
  }

  private void missingIpsecPolicyBlocksTrafficInsteadOfSendingClearText() {
    alpha.run("ip xfrm policy flush").ok();
    assertEquals(List.of(), capture(() -> assertLost("one", TWO)), "with only the nftables rules");
    alpha.audit();
    assertOnlyEsp(capture(() -> assertReaches("one", TWO)));

    alpha.run("ip xfrm policy deleteall dst 10.74.0.3/32; nft flush ruleset").ok();
    assertEquals(List.of(), capture(() -> assertLost("one", TWO)), "with only the block policy");
    alpha.audit();
    assertOnlyEsp(capture(() -> assertReaches("one", TWO)));
  }

  private void clearTextIsNeitherAcceptedNorSentEvenAfterTheHostsRulesAreFlushed() {
    in("docker", "nft flush chain ip docker out").ok();
    String before = icmpCounters("one");
    assertLost("docker", ONE);
    alpha.run("nft flush ruleset").ok();
    assertLost("docker", ONE);
    assertEquals(before, icmpCounters("one"));
    assertOnlyEsp(capture(() -> assertLost("one", TWO)));

    // Without the last guard, the same packets do arrive.
    in(alpha.facts().namespaceOf(SECRET), "nft delete table bridge swarm-ipsec").ok();
    String unguarded = icmpCounters("one");
    var _ = in("docker", "ping -c 1 -W 1 " + ONE);
    assertNotEquals(unguarded, icmpCounters("one"));

    in("docker", DOCKER_MARK).ok();
    alpha.audit();
    assertOnlyEsp(capture(() -> assertReaches("docker", ONE)));
  }

  private void aDatagramFromAHostProcessIsNeverEncrypted() {
    // A VXLAN header with the encrypted network's ID.
    String send = "printf \"\\x08\\0\\0\\0\\0\\x13\\x89\\0%064d\" 0 >/dev/udp/10.74.0.3/4789";
    alpha.run("nft delete table ip swarm").ok();
    assertEquals(List.of(), capture(() -> alpha.run(send + " || true").ok()));

    alpha.run("nft flush ruleset").ok();
    List<String> packets = capture(() -> alpha.run(send).ok());
    assertTrue(String.join("\n", packets).contains("vni 5001"), packets::toString);
    assertEquals(List.of(), esp(packets));
  }

  private void aRestartedDaemonWithoutKeysRestoresTheRulesAndKeepsTrafficEncrypted() {
    alpha.restartDaemon();
    alpha.apply(view());
    assertEquals("", alpha.encryption().problem());
    assertOnlyEsp(capture(() -> assertReaches("one", TWO)));
  }

  private void trafficStaysEncryptedDuringKeyRotation() {
    List<String> packets =
        capture(() -> {
          String ping = in("one", "ping -i 0.1 " + TWO + " >/dev/null 2>&1 & echo $!").line();
          rotateTo(FIRST_KEY + 1, alpha);
          assertReaches("one", TWO);
          assertReaches("one", DOCKER_TASK);
          rotateTo(FIRST_KEY + 1, beta);
          rotateTo(FIRST_KEY + 2, beta);
          assertReaches("one", TWO);
          rotateTo(FIRST_KEY + 2, alpha);
          assertReaches("one", TWO);
          guest.run("kill " + ping).ok();
        });

    assertOnlyEsp(packets);
    assertTrue(packets.toString().contains("spi=0x2420c28b"), "alpha sent with the third key");
    assertEquals("8", alpha.run("ip xfrm state count | tr -dc 0-9").line(), "four for each peer");
  }

  private void runningContainersFollowAChangeOfTheSwarmsSetting() {
    NetworkState secret = network(SECRET, 1);
    NetworkView plain =
        new NetworkView(
            1,
            new TreeMap<>(
                Map.of(
                    SECRET,
                    new NetworkState(
                        shape(SECRET, 1, false, false),
                        secret.endpoints(),
                        secret.services(),
                        secret.nodes()))));
    alpha.apply(plain);
    beta.restartDaemon();
    beta.apply(plain);
    assertEquals(List.of(), esp(capture(() -> assertReaches("one", TWO))));

    // Containers that started on the plain network have its MTU.
    List.of("one", "two").forEach(name -> in(name, "ip link set eth0 mtu 1450").ok());
    rotateTo(FIRST_KEY + 2, alpha);
    rotateTo(FIRST_KEY + 2, beta);
    assertOnlyEsp(
        capture(() -> {
          assertReaches("one", "-s 1422 " + TWO);
          assertEquals("300000", in("one", "wget -qO- " + VIP + "/file | wc -c").line());
        }));
    List.of("one", "two").forEach(name -> in(name, "ip link set eth0 mtu 1424").ok());
  }

  private void aPublishedPortReachesAnotherNodeOnlyThroughEsp() {
    String address = "10.20.3.5";
    Table.Builder<TaskId, NetworkEndpoint> tasks = Table.<TaskId, NetworkEndpoint>empty().edit();
    tasks.put(new TaskId(address), task(address, beta.id(), true));
    Table.Builder<ServiceId, NetworkService> services =
        Table.<ServiceId, NetworkService>empty().edit();
    PublishedPort port = new PublishedPort(PublishedPort.Transport.TCP, 8080, 80);
    services.put(WEB, new NetworkService(WEB, "web", Optional.empty(), List.of(port)));
    NetworkState ingress =
        new NetworkState(
            shape(INGRESS, 3, true, true),
            tasks.build(),
            services.build(),
            network(INGRESS, 3).nodes());
    NetworkView both =
        new NetworkView(1, new TreeMap<>(Map.of(SECRET, network(SECRET, 1), INGRESS, ingress)));
    beta.expect("three", INGRESS, Ipv4.of(address));
    alpha.apply(both);
    beta.apply(both);
    beta.start("three", Ipv4.of(address));
    in("three", "ip route add default via 10.20.3.203").ok();
    in("three", "httpd -h /www").ok();

    // The capture omits the client's own packets.
    assertOnlyEsp(
        capture(() ->
            assertEquals(
                "300000", guest.run("timeout 30 wget -qO- 10.74.0.1:8080/file | wc -c").line())));
    alpha.apply(view());
    beta.apply(view());
  }

  private void aNodeWithoutIpsecKeepsItsNetworksToItself() {
    alpha.run("ip xfrm policy flush; ip xfrm state flush").ok();
    alpha.restartDaemonWithoutIpsec();
    alpha.apply(view());
    assertNotEquals("", alpha.encryption().unsupported());
    assertEquals("", alpha.encryption().problem());
    assertReaches("one", "10.20.1.201");
    assertEquals(List.of(), capture(() -> assertLost("one", TWO)));

    in("docker", "nft flush chain ip docker out").ok();
    String before = icmpCounters("one");
    assertLost("docker", ONE);
    assertEquals(before, icmpCounters("one"));

    alpha.restartDaemon();
    rotateTo(FIRST_KEY + 2, alpha);
    assertReaches("one", TWO);
  }

  private void aNodeBehindNatIsReachable() {
    guest
        .run(
            """
            ip link set beta nomaster
            ip address add 192.168.74.254/24 dev beta
            ip address add 10.74.0.3/24 dev wire
            ip -n beta address del 10.74.0.3/24 dev eth0
            ip -n beta address add 192.168.74.3/24 dev eth0
            ip -n beta route add default via 192.168.74.254
            ip -n alpha neighbour flush dev eth0
            sysctl -q net.ipv4.ip_forward=1
            nft -f - <<END
            table ip nat {
              chain in { type nat hook prerouting priority -100; ip daddr 10.74.0.3 dnat to 192.168.74.3; }
              chain out { type nat hook postrouting priority 100; ip saddr 192.168.74.3 snat to 10.74.0.3; }
            }
            END
            """)
        .ok();
    beta.setAddresses(Ipv4.of("10.74.0.3"), Ipv4.of("192.168.74.3"));
    beta.apply(view());

    assertOnlyEsp(capture(() -> assertReaches("one", TWO)));
  }

  private void nodesWithIpv6AddressesEncrypt() {
    guest.run("ip link set beta master wire").ok();
    IpAddress first = IpAddress.parse("fd74::1").orElseThrow();
    IpAddress second = IpAddress.parse("fd74::3").orElseThrow();
    alpha.setAddresses(first, first);
    beta.setAddresses(second, second);
    alpha.apply(view());
    beta.apply(view());

    List<String> packets = capture(() -> assertReaches("one", "-s 1376 " + TWO));

    assertOnlyEsp(packets);
    assertTrue(packets.stream().allMatch(line -> line.startsWith("IP6 ")), packets::toString);
  }

  private void leavingAllNetworksRemovesIpsecAndNftRulesExceptThoseOfOtherPrograms() {
    alpha.run("ip xfrm policy add src 192.0.2.1 dst 192.0.2.2 dir out").ok();
    alpha.restartDaemon();
    alpha.apply(NetworkView.EMPTY);

    String left = alpha.run("ip -o xfrm state; ip -o xfrm policy; nft list tables").line();
    assertEquals(1, left.lines().count(), left);
    assertTrue(left.startsWith("src 192.0.2.1/32"), left);
  }

  private static ByteString secret(int time) {
    return ByteString.copyFromUtf8("secret key " + time);
  }

  private void rotateTo(int oldest, VirtualMachineNode node) {
    node.encryption()
        .keys(
            IntStream.range(oldest, oldest + 3)
                .mapToObj(time ->
                    EncryptionKey.newBuilder()
                        .setSubsystem("networking:ipsec")
                        .setLamportTime(time)
                        .setKey(secret(time))
                        .build())
                .toList());
    node.apply(view());
    assertEquals("", node.encryption().problem());
  }

  private NetworkView view() {
    return new NetworkView(1, new TreeMap<>(Map.of(SECRET, network(SECRET, 1))));
  }

  private NetworkState network(String id, int number) {
    boolean encrypted = id.equals(SECRET);
    String subnet = "10.20." + number + ".";
    NodeId docker = new NodeId("docker");
    Table.Builder<NodeId, NetworkNode> nodes = Table.<NodeId, NetworkNode>empty().edit();
    nodes.put(alpha.id(), node(alpha.id(), alpha.advertised(), subnet + 201));
    nodes.put(docker, node(docker, Ipv4.of("10.74.0.2"), subnet + 202));
    nodes.put(beta.id(), node(beta.id(), beta.advertised(), subnet + 203));
    Table.Builder<TaskId, NetworkEndpoint> tasks = Table.<TaskId, NetworkEndpoint>empty().edit();
    Table.Builder<ServiceId, NetworkService> services =
        Table.<ServiceId, NetworkService>empty().edit();
    if (encrypted) {
      List.of(
              task(ONE, alpha.id(), false),
              task(TWO, beta.id(), true),
              task(DOCKER_TASK, docker, false))
          .forEach(task -> tasks.put(task.task(), task));
      services.put(WEB, new NetworkService(WEB, "web", Optional.of(Ipv4.of(VIP)), List.of()));
    }
    return new NetworkState(
        shape(id, number, false, encrypted), tasks.build(), services.build(), nodes.build());
  }

  private static NetworkShape shape(String id, int number, boolean ingress, boolean encrypted) {
    List<Ipv4Prefix> subnets = List.of(Ipv4Prefix.of("10.20." + number + ".0/24"));
    return new NetworkShape(
        id, id, subnets, 5000 + number, OptionalInt.empty(), ingress, false, encrypted);
  }

  private static NetworkNode node(NodeId id, IpAddress advertised, String onOverlay) {
    return new NetworkNode(id, advertised, Optional.of(Ipv4.of(onOverlay)), false);
  }

  private static NetworkEndpoint task(String address, NodeId node, boolean backend) {
    return new NetworkEndpoint(
        new TaskId(address), Ipv4.of(address), node, WEB, List.of(), List.of(), false, backend);
  }

  private CommandResult in(String namespace, String command) {
    return guest.run("nsenter --net=/run/netns/" + namespace + " " + command);
  }

  private void assertReaches(String namespace, String target) {
    Poller.await(
        namespace + " reaches " + target,
        LIMIT,
        () -> !in(namespace, "ping -c 1 -W 3 " + target).ok().isEmpty());
  }

  private void assertLost(String namespace, String target) {
    CommandResult ping = in(namespace, "ping -c 1 -W 1 " + target);
    assertTrue(ping.out().contains("1 packets transmitted, 0 packets received"), ping::toString);
  }

  private String icmpCounters(String namespace) {
    return in(namespace, "grep ^Icmp: /proc/net/snmp").ok();
  }

  private List<String> capture(Runnable action) {
    String start = delimit();
    action.run();
    String end = delimit();
    return guest
        .run("cat /tmp/capture")
        .ok()
        .lines()
        .dropWhile(line -> !line.contains(start))
        .takeWhile(line -> !line.contains(end))
        .filter(line -> !line.contains("10.74.0.254") && !line.contains("igmp"))
        .toList();
  }

  /** Sends a unique datagram, and returns text that identifies it once it has been captured. */
  private String delimit() {
    int port = 20_000 + captures++;
    String text = "10.74.0.2." + port + ":";
    guest
        .run(
            "echo >/dev/udp/10.74.0.2/%d; until grep -qF %s /tmp/capture; do sleep 0.05; done"
                .formatted(port, text))
        .ok();
    return text;
  }

  private static List<String> esp(List<String> packets) {
    return packets.stream().filter(line -> line.matches("IP6? \\S+ > \\S+ ESP\\(.*")).toList();
  }

  private static void assertOnlyEsp(List<String> packets) {
    assertFalse(packets.isEmpty(), "no packets were captured");
    assertEquals(esp(packets), packets);
  }
}
