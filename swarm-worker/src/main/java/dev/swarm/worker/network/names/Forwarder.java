package dev.swarm.worker.network.names;

import dev.swarm.worker.network.names.Servers.Server;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.xbill.DNS.Header;
import org.xbill.DNS.Rcode;

/**
 * Passes questions on to other servers, as they came: by the same transport, with all their
 * options. Each has a port and an id of its own by chance, and only an answer to that very question
 * counts. Blocks its caller: for virtual threads.
 */
final class Forwarder {
  /** Engines wait 4 s for us before they ask somebody else. */
  static final Duration PATIENCE = Duration.ofMillis(3_600);

  private static final int STRAYS_MAX = 16;
  private static final int STREAM_BYTES_MAX = 65_535;
  private static final int DATAGRAM_BYTES_MAX = 8_192; // twice what servers send

  private final Door door;
  private final RandomGenerator random;
  private final Duration patience;

  /** Makes sockets where a server is reached from. */
  interface Door {
    DatagramChannel datagrams(Server server) throws IOException;

    SocketChannel stream(Server server) throws IOException;
  }

  /** How a question came, and goes on. */
  enum Transport {
    UDP,
    TCP
  }

  /**
   * @param random unforeseeable: ids of queries come from it
   * @param patience with all servers together
   */
  Forwarder(Door door, RandomGenerator random, Duration patience) {
    this.door = door;
    this.random = random;
    this.patience = patience;
  }

  /** The first answer that is one, else the last server's refusal, else a failure of our own. */
  byte[] ask(Query query, List<Server> servers, Transport transport) {
    byte[] failure = Replies.failure(query.header(), Optional.of(query.asked()), Rcode.SERVFAIL);
    int millis = Math.toIntExact(patience.toMillis() / Math.max(1, servers.size()));
    for (Server server : servers) {
      try {
        byte[] answer = exchange(query, server, transport, millis);
        if (isAnswer(answer)) {
          return answer;
        }
        failure = answer;
      } catch (IOException e) {
        // Its silence or refusal is the next one's turn.
      }
    }
    return failure;
  }

  private static boolean isAnswer(byte[] reply) {
    int code = reply[3] & 0xf;
    return code == Rcode.NOERROR || code == Rcode.NXDOMAIN;
  }

  private byte[] exchange(Query query, Server server, Transport transport, int millis)
      throws IOException {
    byte[] question = query.bytes().clone();
    ByteBuffer.wrap(question).putShort((short) random.nextInt());
    byte[] answer =
        switch (transport) {
          case UDP -> byDatagram(question, query, server, millis);
          case TCP -> byStream(question, query, server, millis);
        };
    answer[0] = query.bytes()[0];
    answer[1] = query.bytes()[1];
    return answer;
  }

  private byte[] byDatagram(byte[] question, Query query, Server server, int millis)
      throws IOException {
    try (DatagramChannel channel = door.datagrams(server);
        DatagramSocket socket = channel.socket()) {
      socket.connect(server.address());
      socket.send(new DatagramPacket(question, question.length));
      socket.setSoTimeout(millis);
      DatagramPacket packet = new DatagramPacket(new byte[DATAGRAM_BYTES_MAX], DATAGRAM_BYTES_MAX);
      for (int strays = 0; strays < STRAYS_MAX; strays++) {
        packet.setLength(DATAGRAM_BYTES_MAX);
        socket.receive(packet);
        byte[] answer = Arrays.copyOf(packet.getData(), packet.getLength());
        if (answers(answer, question, query)) {
          return answer;
        }
      }
      throw new SocketTimeoutException(
          server.address() + " sent a DNS response that does not match the query");
    }
  }

  private byte[] byStream(byte[] question, Query query, Server server, int millis)
      throws IOException {
    try (SocketChannel channel = door.stream(server);
        Socket socket = channel.socket()) {
      socket.connect(server.address(), millis);
      socket.setSoTimeout(millis);
      socket.getOutputStream().write(Streams.framed(question));
      byte[] answer = Streams.read(socket.getInputStream(), STREAM_BYTES_MAX);
      if (!answers(answer, question, query)) {
        throw new IOException(
            server.address() + " sent a DNS response that does not match the query");
      }
      return answer;
    }
  }

  /** Whether it is an answer with our id to our question, whose letters may differ in case. */
  private static boolean answers(byte[] reply, byte[] question, Query query) {
    int end = Header.LENGTH + query.asked().getName().length() + 2 * Short.BYTES;
    if (reply.length < end || question.length < end) {
      return false;
    }
    boolean same = reply[0] == question[0] && reply[1] == question[1] && reply[2] < 0;
    for (int i = Header.LENGTH; i < end; i++) {
      same &= lower(reply[i]) == lower(question[i]);
    }
    return same;
  }

  private static int lower(byte letter) {
    return letter >= 'A' && letter <= 'Z' ? letter + ('a' - 'A') : letter;
  }
}
