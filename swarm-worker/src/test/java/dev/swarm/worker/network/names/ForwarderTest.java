package dev.swarm.worker.network.names;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.SystemClock;
import dev.swarm.worker.network.names.Forwarder.Transport;
import dev.swarm.worker.network.names.Servers.Server;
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

/** Tests the forwarding of DNS queries to upstream servers, over loopback sockets. */
class ForwarderTest {
  static final Forwarder.Door DOOR =
      new Forwarder.Door() {
        @Override
        public DatagramChannel datagrams(Server server) throws IOException {
          return DatagramChannel.open();
        }

        @Override
        public SocketChannel stream(Server server) throws IOException {
          return SocketChannel.open();
        }
      };
  private static final byte[] QUERY = Messages.extended("Example.org", Type.A, 4096);

  private Forwarder forwarder = forwarder(Duration.ofSeconds(4));

  private static Forwarder forwarder(Duration timeout) {
    return new Forwarder(
        DOOR, new Random(5), timeout, Thread::startVirtualThread, new SystemClock());
  }

  private Message ask(Transport transport, Upstream... servers) {
    return ask(transport, Stream.of(servers).map(Upstream::address).toList());
  }

  private Message ask(Transport transport, List<InetSocketAddress> servers) {
    byte[] answer =
        forwarder.ask(
            Messages.read(QUERY),
            servers.stream().map(address -> new Server(address, Optional.empty())).toList(),
            transport);
    assertEquals(
        Messages.parse(QUERY).getHeader().getID(), Messages.parse(answer).getHeader().getID());
    return Messages.parse(answer);
  }

  private static String given(Message answer) {
    return answer.getSection(Section.ANSWER).get(0).rdataToString();
  }

  private static Optional<byte[]> failing(byte[] query) {
    return Optional.of(
        Replies.failure(
            Messages.read(query).header(),
            Optional.of(Messages.read(query).asked()),
            Rcode.SERVFAIL));
  }

  @ParameterizedTest
  @EnumSource(Transport.class)
  void queryIsForwardedUnchangedExceptForItsId(Transport transport) throws Exception {
    try (Upstream server =
        new Upstream(query -> Optional.of(Messages.answer(query, "192.0.2.1")))) {
      Message answer = ask(transport, server);

      assertEquals("192.0.2.1", given(answer));
      assertEquals(77, answer.getSection(Section.ANSWER).get(0).getTTL());
      byte[] heard = server.heard().remove();
      assertArrayEquals(
          Arrays.copyOfRange(QUERY, 2, QUERY.length), Arrays.copyOfRange(heard, 2, heard.length));
      assertFalse(Arrays.equals(QUERY, heard));
    }
  }

  @ParameterizedTest
  @EnumSource(Transport.class)
  void nextServerIsTriedAfterAnErrorOrTimeout(Transport transport) throws Exception {
    InetSocketAddress nobody;
    try (Upstream gone = new Upstream(_ -> Optional.empty())) {
      nobody = gone.address();
    }
    try (Upstream failing = new Upstream(ForwarderTest::failing);
        Upstream silent = new Upstream(_ -> Optional.empty());
        Upstream good = new Upstream(query -> Optional.of(Messages.answer(query, "192.0.2.2")))) {
      assertEquals(
          "192.0.2.2",
          given(
              ask(
                  transport,
                  List.of(nobody, failing.address(), silent.address(), good.address()))));
    }
  }

  @Test
  void servfailIsReturnedIfAllServersFail() throws Exception {
    assertEquals(Rcode.SERVFAIL, ask(Transport.UDP, List.of()).getRcode());
    try (Upstream failing = new Upstream(ForwarderTest::failing)) {
      assertEquals(Rcode.SERVFAIL, ask(Transport.UDP, failing, failing).getRcode());
      assertEquals(2, failing.heard().size());
    }
  }

  @Test
  void responseThatDoesNotMatchTheQueryIsIgnored() throws Exception {
    List<byte[]> wrong =
        List.of(
            new byte[0],
            new byte[Header.LENGTH],
            Messages.answer(Messages.query("other.org", Type.A), "192.0.2.3"),
            QUERY);
    for (byte[] reply : wrong) {
      try (Upstream server = new Upstream(_ -> Optional.of(reply))) {
        assertEquals(Rcode.SERVFAIL, ask(Transport.TCP, server).getRcode());
      }
    }
    try (Upstream server =
        new Upstream(
            query -> {
              byte[] reply = Messages.answer(query, "192.0.2.3");
              reply[0]++; // a spoofed response with a wrong ID
              return Optional.of(reply);
            })) {
      assertEquals(Rcode.SERVFAIL, ask(Transport.UDP, server).getRcode());
    }
  }

  @ParameterizedTest
  @EnumSource(Transport.class)
  void slowFirstServerWinsOverFastSecondServer(Transport transport) throws Exception {
    CompletableFuture<Void> secondWasQueried = new CompletableFuture<>();
    try (Upstream slow =
            new Upstream(
                query -> {
                  secondWasQueried.join();
                  return Optional.of(Messages.answer(query, "192.0.2.1"));
                });
        Upstream fast =
            new Upstream(
                query -> {
                  secondWasQueried.complete(null);
                  return Optional.of(Messages.answer(query, "192.0.2.2"));
                })) {
      assertEquals("192.0.2.1", given(ask(transport, slow, fast)));
    }
  }

  @Test
  void formatErrorWithoutAQuestionIsReturnedAndEndsTheSearch() throws Exception {
    forwarder = forwarder(Duration.ofMinutes(1));
    try (Upstream old =
            new Upstream(
                query ->
                    Optional.of(
                        Replies.failure(
                            Messages.read(query).header(), Optional.empty(), Rcode.FORMERR)));
        Upstream next = new Upstream(query -> Optional.of(Messages.answer(query, "192.0.2.2")))) {
      assertEquals(Rcode.FORMERR, ask(Transport.UDP, old, next).getRcode());
      assertTrue(next.heard().isEmpty());
    }
  }
}
