package dev.swarm.core.network.gossip;

import java.util.ArrayList;
import java.util.List;

/** An outgoing gossip message, not yet encrypted. */
public sealed interface Sending {
  MemberAddress to();

  record Datagram(MemberAddress to, byte[] plain) implements Sending {}

  /** A TCP message that expects no reply. */
  record Telling(MemberAddress to, Message message) implements Sending {}

  /** A TCP request, whose reply must be passed to {@link GossipMember#answered}. */
  record Asking(MemberAddress to, Message message) implements Sending {}

  final class Outbox {
    private List<Sending> waiting = new ArrayList<>();

    void add(Sending sending) {
      waiting.add(sending);
    }

    void datagram(MemberAddress to, Message... messages) {
      List<byte[]> parts = new ArrayList<>();
      for (Message message : messages) {
        parts.add(MessageCodec.write(message));
      }
      add(new Datagram(to, MessageCodec.compound(parts)));
    }

    List<Sending> take() {
      List<Sending> taken = waiting;
      waiting = new ArrayList<>();
      return taken;
    }
  }
}
