package dev.swarm.cli.e2e.stories;

import dev.swarm.cli.e2e.lab.Poller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * A program that runs named DNS servers over UDP. A TXT answer is the name of the server. Queries
 * under {@code slow.test} take 1.5 s, and server NAME ignores those under {@code NAME.drop.test}
 * and refuses those under {@code NAME.refuse.test}. Names outside {@code test} do not exist.
 */
final class FakeUpstreamDns {
  private static final int BYTES = 4096;

  private FakeUpstreamDns() {}

  /** Returns the command line for servers that are given as {@code NAME=ADDRESS}. */
  static List<String> program(String... servers) {
    List<String> words = new ArrayList<>(DnsLookupProgram.program(FakeUpstreamDns.class));
    words.addAll(List.of(servers));
    return words;
  }

  public static void main(String[] servers) throws IOException {
    for (String server : servers) {
      String[] parts = server.split("=", 2);
      DatagramSocket socket = new DatagramSocket(new InetSocketAddress(parts[1], 53));
      Thread.ofPlatform().start(() -> serve(parts[0], socket));
    }
  }

  private static void serve(String server, DatagramSocket socket) {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[BYTES], BYTES);
        socket.receive(packet);
        Thread.startVirtualThread(() -> reply(server, socket, packet));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void reply(String server, DatagramSocket socket, DatagramPacket packet) {
    try {
      Message query = new Message(Arrays.copyOf(packet.getData(), packet.getLength()));
      String name = query.getQuestion().getName().toString();
      if (name.endsWith(server + ".drop.test.")) {
        return;
      }
      if (name.endsWith("slow.test.")) {
        Poller.pause(Duration.ofMillis(1_500));
      }
      byte[] reply = response(server, query).toWire();
      socket.send(new DatagramPacket(reply, reply.length, packet.getSocketAddress()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Message response(String server, Message query) throws IOException {
    Record question = query.getQuestion();
    Name name = question.getName();
    Message reply = new Message(query.getHeader().getID());
    reply.getHeader().setFlag(Flags.QR);
    reply.getHeader().setFlag(Flags.RA);
    reply.addRecord(question, Section.QUESTION);
    if (name.toString().endsWith(server + ".refuse.test.")) {
      reply.getHeader().setRcode(Rcode.REFUSED);
    } else if (!name.toString().endsWith(".test.") && question.getType() != Type.PTR) {
      reply.getHeader().setRcode(Rcode.NXDOMAIN);
    } else {
      String data =
          switch (question.getType()) {
            case Type.A -> "192.0.2.1";
            case Type.AAAA -> "2001:db8::1";
            case Type.MX -> "1 upstream.test.";
            case Type.SRV -> "0 0 80 upstream.test.";
            case Type.PTR, Type.NS -> "upstream.test.";
            default -> server;
          };
      int type = question.getType() == Type.ANY ? Type.TXT : question.getType();
      reply.addRecord(
          Record.fromString(name, type, DClass.IN, 60, data, Name.root), Section.ANSWER);
    }
    return reply;
  }
}
