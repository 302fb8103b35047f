package dev.swarm.worker.network.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.dns.Answer;
import dev.swarm.core.network.dns.Names;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.network.dns.DnsForwarder.Transport;
import dev.swarm.worker.network.dns.DnsQueryHandler.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.xbill.DNS.Type;

class MalformedDnsQueryProperties {
  private static final NodeId SELF = new NodeId("self");
  private static final ServiceId WEB = new ServiceId("web1");
  private static final int TASKS = 90;
  private static final int PLAIN_BYTES = 512;
  private static final int EXTENDED_BYTES = 1232;

  private final Ipv4 asking = address(1);
  private final DnsQueryHandler dnsQueryHandler = answering(view());

  private static Ipv4 address(int task) {
    return Ipv4.of("10.0.1." + (10 + task));
  }

  /** Returns a network with one service of many tasks; the first task is the client. */
  private static NetworkView view() {
    NetworkShape shape =
        new NetworkShape(
            "network1",
            "net1",
            List.of(Ipv4Prefix.of("10.0.1.0/24")),
            4097,
            OptionalInt.empty(),
            false,
            false);
    SortedMap<TaskId, Optional<NetworkEndpoint>> endpoints = new TreeMap<>();
    for (int task = 1; task <= TASKS; task++) {
      endpoints.put(new TaskId("task" + task), Optional.of(endpoint(task)));
    }
    NetworkService service =
        new NetworkService(WEB, "web", Optional.of(Ipv4.of("10.0.1.2")), List.of());
    NetworkChange change =
        new NetworkChange(
            Optional.empty(),
            endpoints,
            new TreeMap<>(Map.of(WEB, Optional.of(service))),
            new TreeMap<>());
    NetworkState state = NetworkState.of(shape).apply(change);
    return new NetworkView(1, new TreeMap<>(Map.of(shape.id(), state)));
  }

  private static NetworkEndpoint endpoint(int task) {
    return new NetworkEndpoint(
        new TaskId("task" + task),
        address(task),
        SELF,
        WEB,
        List.of("web." + task),
        List.of("store"),
        false,
        true);
  }

  private static final Path NOTHING = Path.of("/dev/null");

  private static DnsQueryHandler answering(NetworkView view) {
    Names names = Names.none(SELF).after(view);
    Random random = new Random(7);
    return new DnsQueryHandler(
        () -> names,
        new UpstreamSelector(
            (_, _) -> List.of(), new DnsDefaults(NOTHING, NOTHING, new VirtualTime()), _ -> false),
        new DnsForwarder(DnsForwarderTest.SOCKET_OPENER, random, Duration.ZERO),
        random);
  }

  private void send(byte[] message) {
    Outcome outcome = dnsQueryHandler.handle("network1", asking, message, Transport.UDP);
    byte[] reply =
        switch (outcome) {
          case Outcome.Ignore ignore -> new byte[0];
          case Outcome.Reply(byte[] bytes) -> bytes;
          case Outcome.Forward forward -> dnsQueryHandler.forward(forward);
        };
    if (reply.length == 0) {
      assertTrue(message.length < 12 || message.length > 4096 || message[2] < 0);
      return;
    }
    assertTrue(reply.length <= EXTENDED_BYTES);
    assertTrue(reply[2] < 0, "it is an answer");
    assertEquals(message[0], reply[0]);
    assertEquals(message[1], reply[1]);
    DnsMessages.parse(reply);
  }

  @Property(tries = 5_000)
  void arbitraryBytesGetAValidResponseOrNone(@ForAll @Size(max = 600) byte[] message) {
    send(message);
  }

  @Property(tries = 20_000)
  void corruptedQueryGetsAValidResponseOrNone(@ForAll long seed) {
    Random random = new Random(seed);
    String name =
        List.of("web", "tasks.store.net1", "5.1.0.10.in-addr.arpa").get(random.nextInt(3));
    byte[] message = DnsMessages.extended(name, Type.A, random.nextInt(1 << 16));
    for (int i = random.nextInt(4); i >= 0; i--) {
      message[random.nextInt(message.length)] = (byte) random.nextInt();
    }
    send(random.nextInt(4) == 0 ? Arrays.copyOf(message, random.nextInt(80)) : message);
  }

  @Property
  void responseWithoutEdnsIsTruncatedTo512Bytes(@ForAll @Size(max = 200) byte[] hosts) {
    List<Ipv4> addresses = new ArrayList<>();
    for (byte host : hosts) {
      addresses.add(new Ipv4(host));
    }
    if (addresses.isEmpty()) {
      return;
    }
    DnsQuery dnsQuery = DnsMessages.read(DnsMessages.query("tasks.web", Type.A));
    byte[] reply =
        DnsResponseEncoder.of(dnsQuery, new Answer.Addresses(addresses), dnsQuery.bytesMax());

    assertTrue(reply.length <= PLAIN_BYTES);
    boolean whole = DnsMessages.parse(reply).getSection(1).size() == addresses.size();
    assertEquals(!whole, (reply[2] & 2) != 0, "it says when there are more");
  }
}
