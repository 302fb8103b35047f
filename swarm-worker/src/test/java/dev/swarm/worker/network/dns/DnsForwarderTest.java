package dev.swarm.worker.network.dns;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.SystemClock;
import dev.swarm.worker.network.dns.DnsForwarder.Transport;
import dev.swarm.worker.network.dns.UpstreamSelector.Server;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class DnsForwarderTest {
  static final DnsForwarder.SocketOpener SOCKET_OPENER =
      new DnsForwarder.SocketOpener() {
        @Override
        public DatagramChannel datagrams(Server server) throws IOException {
          return DatagramChannel.open();
        }

        @Override
        public SocketChannel stream(Server server) throws IOException {
          return SocketChannel.open();
        }
      };
  private static final byte[] QUERY = DnsMessages.extended("Example.org", Type.A, 4096);

  private DnsForwarder dnsForwarder = forwarder(Duration.ofSeconds(4));

  private static DnsForwarder forwarder(Duration timeout) {
    return new DnsForwarder(
        SOCKET_OPENER, new Random(5), timeout, Thread::startVirtualThread, new SystemClock());
  }

  private Message ask(Transport transport, FakeDnsServer... servers) {
    return ask(transport, Stream.of(servers).map(FakeDnsServer::address).toList());
  }

  private Message ask(Transport transport, List<InetSocketAddress> servers) {
    byte[] answer =
        dnsForwarder.ask(
            DnsMessages.read(QUERY),
            servers.stream().map(address -> new Server(address, Optional.empty())).toList(),
            transport);
    assertEquals(
        DnsMessages.parse(QUERY).getHeader().getID(),
        DnsMessages.parse(answer).getHeader().getID());
    return DnsMessages.parse(answer);
  }

  private static String given(Message answer) {
    return answer.getSection(Section.ANSWER).get(0).rdataToString();
  }

  private static Optional<byte[]> failing(byte[] query) {
    return Optional.of(DnsResponseEncoder.failure(DnsMessages.read(query), Rcode.SERVFAIL));
  }

  @ParameterizedTest
  @EnumSource(Transport.class)
  void queryIsForwardedUnchangedExceptForItsId(Transport transport) throws Exception {
    try (FakeDnsServer server =
        new FakeDnsServer(query -> Optional.of(DnsMessages.answer(query, "192.0.2.1")))) {
      Message answer = ask(transport, server);

      assertEquals("192.0.2.1", given(answer));
      assertEquals(77, answer.getSection(Section.ANSWER).get(0).getTTL());
      byte[] received = server.received().remove();
      assertArrayEquals(
          Arrays.copyOfRange(QUERY, 2, QUERY.length),
          Arrays.copyOfRange(received, 2, received.length));
      assertFalse(Arrays.equals(QUERY, received));
    }
  }

  @ParameterizedTest
  @EnumSource(Transport.class)
  void nextServerIsTriedAfterAnErrorOrTimeout(Transport transport) throws Exception {
    InetSocketAddress nobody;
    try (FakeDnsServer gone = new FakeDnsServer(bytes -> Optional.empty())) {
      nobody = gone.address();
    }
    try (FakeDnsServer failing = new FakeDnsServer(DnsForwarderTest::failing);
        FakeDnsServer unresponsive = new FakeDnsServer(bytes -> Optional.empty());
        FakeDnsServer good =
            new FakeDnsServer(query -> Optional.of(DnsMessages.answer(query, "192.0.2.2")))) {
      assertEquals(
          "192.0.2.2",
          given(
              ask(
                  transport,
                  List.of(nobody, failing.address(), unresponsive.address(), good.address()))));
    }
  }

  @Test
  void servfailIsReturnedIfAllServersFail() throws Exception {
    assertEquals(Rcode.SERVFAIL, ask(Transport.UDP, List.of()).getRcode());
    try (FakeDnsServer failing = new FakeDnsServer(DnsForwarderTest::failing)) {
      assertEquals(Rcode.SERVFAIL, ask(Transport.UDP, failing, failing).getRcode());
      assertEquals(2, failing.received().size());
    }
  }

  @Test
  void responseThatDoesNotMatchTheQueryIsIgnored() throws Exception {
    List<byte[]> wrong =
        List.of(
            new byte[0],
            new byte[Header.LENGTH],
            DnsMessages.answer(DnsMessages.query("other.org", Type.A), "192.0.2.3"),
            QUERY);
    for (byte[] reply : wrong) {
      try (FakeDnsServer server = new FakeDnsServer(bytes -> Optional.of(reply))) {
        assertEquals(Rcode.SERVFAIL, ask(Transport.TCP, server).getRcode());
      }
    }
    try (FakeDnsServer server =
        new FakeDnsServer(query -> {
          byte[] reply = DnsMessages.answer(query, "192.0.2.3");
          reply[0]++; // a spoofed response with a wrong ID
          return Optional.of(reply);
        })) {
      assertEquals(Rcode.SERVFAIL, ask(Transport.UDP, server).getRcode());
    }
  }

  @ParameterizedTest
  @EnumSource(Transport.class)
  void answerOfFirstServerIsPreferredEvenIfSecondServerIsFaster(Transport transport)
      throws Exception {
    CompletableFuture<Void> secondWasQueried = new CompletableFuture<>();
    try (FakeDnsServer slow =
            new FakeDnsServer(query -> {
              secondWasQueried.join();
              return Optional.of(DnsMessages.answer(query, "192.0.2.1"));
            });
        FakeDnsServer fast =
            new FakeDnsServer(query -> {
              secondWasQueried.complete(null);
              return Optional.of(DnsMessages.answer(query, "192.0.2.2"));
            })) {
      assertEquals("192.0.2.1", given(ask(transport, slow, fast)));
    }
  }

  @Test
  void formerrWithoutAQuestionIsReturnedWithoutTryingTheNextServer() throws Exception {
    dnsForwarder = forwarder(Duration.ofMinutes(1));
    try (FakeDnsServer old =
            new FakeDnsServer(
                query -> Optional.of(DnsResponseEncoder.headerOnly(query, Rcode.FORMERR)));
        FakeDnsServer next =
            new FakeDnsServer(query -> Optional.of(DnsMessages.answer(query, "192.0.2.2")))) {
      assertEquals(Rcode.FORMERR, ask(Transport.UDP, old, next).getRcode());
      assertTrue(next.received().isEmpty());
    }
  }
}
