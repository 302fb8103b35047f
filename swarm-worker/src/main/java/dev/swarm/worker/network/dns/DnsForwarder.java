package dev.swarm.worker.network.dns;

import dev.swarm.core.api.Clock;
import dev.swarm.host.SystemClock;
import dev.swarm.worker.network.dns.UpstreamSelector.Server;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/**
 * Forwards DNS queries to upstream servers with their transport and options unchanged. Each query
 * gets a random port and ID, and only a matching response counts. Blocks the caller.
 *
 * <p>Docker Engine's embedded resolver waits 4 s for each server in turn. This daemon is one of
 * those servers, so it has only 4 s for all its own upstream servers, and its waits overlap. The
 * next server is queried when half of the remaining time has passed, and its response is used only
 * if all earlier servers fail or time out. As in Docker Engine, a slow server with private zones
 * takes precedence over a fast fallback.
 */
final class DnsForwarder {
  /** The time for all servers together, which must be less than the engine's timeout of 4 s. */
  static final Duration TOTAL_TIMEOUT = Duration.ofMillis(3_600);

  private static final int STRAYS_MAX = 16;
  private static final int STREAM_BYTES_MAX = 65_535;
  private static final int DATAGRAM_BYTES_MAX = 8_192; // twice what servers send

  private final SocketOpener socketOpener;
  private final RandomGenerator random;
  private final Duration timeout;
  private final Executor workers;
  private final Clock clock;

  /** Opens sockets in the network namespace from which a server is reachable. */
  interface SocketOpener {
    DatagramChannel datagrams(Server server) throws IOException;

    SocketChannel stream(Server server) throws IOException;
  }

  enum Transport {
    UDP,
    TCP
  }

  /**
   * Creates a forwarder.
   *
   * @param random must be unpredictable, because it generates query IDs
   * @param timeout the timeout for all servers together
   * @param workers runs each query on its own virtual thread
   */
  DnsForwarder(
      SocketOpener socketOpener,
      RandomGenerator random,
      Duration timeout,
      Executor workers,
      Clock clock) {
    this.workers = workers;
    this.clock = clock;
    this.socketOpener = socketOpener;
    this.random = random;
    this.timeout = timeout;
  }

  /** Creates a forwarder for a single upstream server, which needs no other threads. */
  DnsForwarder(SocketOpener socketOpener, RandomGenerator random, Duration timeout) {
    this(socketOpener, random, timeout, Runnable::run, new SystemClock());
  }

  /**
   * Queries the servers, and returns the response of the first in the list that answers without
   * SERVFAIL or REFUSED. Otherwise returns the last error response, or SERVFAIL.
   */
  byte[] ask(DnsQuery dnsQuery, List<Server> servers, Transport transport) {
    long deadline = clock.nanoTime() + timeout.toNanos();
    byte[] result = DnsResponseEncoder.failure(dnsQuery, DnsWire.SERVFAIL);
    CompletableFuture<Void> answered = new CompletableFuture<>();
    List<Attempt> attempts = new ArrayList<>();
    try {
      for (Server server : servers) {
        Attempt attempt = start(dnsQuery, server, transport, deadline, answered);
        attempts.add(attempt);
        await(CompletableFuture.anyOf(attempt.response(), answered), millisUntil(deadline) / 2);
        if (answered.isDone()) {
          break;
        }
      }
      for (Attempt attempt : attempts) {
        await(attempt.response(), millisUntil(deadline));
        result = attempt.response().getNow(Optional.empty()).orElse(result);
        if (isAnswer(result)) {
          break;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      // An interrupt closes the attempt's socket.
      attempts.forEach(attempt -> attempt.task().cancel(true));
    }
    return result;
  }

  /** The response is empty after a timeout or a network error. */
  private record Attempt(FutureTask<?> task, CompletableFuture<Optional<byte[]>> response) {}

  private Attempt start(
      DnsQuery dnsQuery,
      Server server,
      Transport transport,
      long deadline,
      CompletableFuture<Void> answered) {
    CompletableFuture<Optional<byte[]>> response = new CompletableFuture<>();
    Runnable exchange =
        () -> {
          try {
            byte[] reply = exchange(dnsQuery, server, transport, millisUntil(deadline));
            if (isAnswer(reply)) {
              answered.complete(null);
            }
            response.complete(Optional.of(reply));
          } catch (IOException | UnsupportedAddressTypeException e) {
            response.complete(Optional.empty());
          }
        };
    FutureTask<Boolean> task = new FutureTask<>(exchange, true);
    workers.execute(task);
    return new Attempt(task, response);
  }

  private static void await(CompletableFuture<?> done, int millis) throws InterruptedException {
    try {
      var _ = done.get(millis, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      // The caller checks whether there is a response.
    }
  }

  /** Returns the time left, but at least 1 ms, because a socket timeout of 0 is infinite. */
  private int millisUntil(long deadline) {
    return Math.clamp((deadline - clock.nanoTime()) / 1_000_000, 1, Integer.MAX_VALUE);
  }

  /**
   * Whether the reply is final. Only SERVFAIL and REFUSED make the forwarder try the next server.
   */
  private static boolean isAnswer(byte[] reply) {
    int code = DnsWire.responseCode(reply);
    return code != DnsWire.SERVFAIL && code != DnsWire.REFUSED;
  }

  private byte[] exchange(DnsQuery dnsQuery, Server server, Transport transport, int millis)
      throws IOException {
    byte[] question = dnsQuery.bytes().clone();
    ByteBuffer.wrap(question).putShort((short) random.nextInt());
    byte[] answer =
        switch (transport) {
          case UDP -> byDatagram(question, dnsQuery, server, millis);
          case TCP -> byStream(question, dnsQuery, server, millis);
        };
    answer[0] = dnsQuery.bytes()[0];
    answer[1] = dnsQuery.bytes()[1];
    return answer;
  }

  private byte[] byDatagram(byte[] question, DnsQuery dnsQuery, Server server, int millis)
      throws IOException {
    try (DatagramChannel channel = socketOpener.datagrams(server);
        DatagramSocket socket = channel.socket()) {
      socket.connect(server.address());
      socket.send(new DatagramPacket(question, question.length));
      socket.setSoTimeout(millis);
      DatagramPacket packet = new DatagramPacket(new byte[DATAGRAM_BYTES_MAX], DATAGRAM_BYTES_MAX);
      for (int strays = 0; strays < STRAYS_MAX; strays++) {
        packet.setLength(DATAGRAM_BYTES_MAX);
        socket.receive(packet);
        byte[] answer = Arrays.copyOf(packet.getData(), packet.getLength());
        if (answers(answer, question, dnsQuery)) {
          return answer;
        }
      }
      throw new SocketTimeoutException(
          server.address() + " sent a DNS response that does not match the query");
    }
  }

  private byte[] byStream(byte[] question, DnsQuery dnsQuery, Server server, int millis)
      throws IOException {
    try (SocketChannel channel = socketOpener.stream(server);
        Socket socket = channel.socket()) {
      socket.connect(server.address(), millis);
      socket.setSoTimeout(millis);
      socket.getOutputStream().write(DnsTcpFraming.framed(question));
      byte[] answer = DnsTcpFraming.read(socket.getInputStream(), STREAM_BYTES_MAX);
      if (!answers(answer, question, dnsQuery)) {
        throw new IOException(
            server.address() + " sent a DNS response that does not match the query");
      }
      return answer;
    }
  }

  private static boolean answers(byte[] reply, byte[] question, DnsQuery dnsQuery) {
    // A server that cannot parse a query, such as one with EDNS, may return only a header.
    boolean unparsed =
        reply.length == DnsWire.HEADER_BYTES
            && DnsWire.responseCode(reply) != DnsWire.NOERROR
            && DnsWire.responseCode(reply) != DnsWire.NXDOMAIN;
    int end = unparsed ? DnsWire.HEADER_BYTES : dnsQuery.questionEnd();
    if (reply.length < end || question.length < end) {
      return false;
    }
    boolean same = reply[0] == question[0] && reply[1] == question[1] && reply[2] < 0;
    for (int i = DnsWire.HEADER_BYTES; i < end; i++) {
      same &= lower(reply[i]) == lower(question[i]);
    }
    return same;
  }

  private static int lower(byte letter) {
    return letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter;
  }
}
