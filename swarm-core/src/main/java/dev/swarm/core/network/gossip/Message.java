package dev.swarm.core.network.gossip;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/**
 * A message of the memberlist (SWIM) protocol. Members are identified by names, which change at
 * each start.
 */
public sealed interface Message {
  /**
   * A probe that checks whether {@code node} is alive.
   *
   * @param node a member with another name does not reply
   * @param replyTo the address for the ack; the sender's address if absent
   */
  record Ping(long sequence, String node, Optional<MemberAddress> replyTo, String from)
      implements Message {}

  /**
   * A request to ping another member on the sender's behalf.
   *
   * @param wantsNack whether to send a nack if the target does not reply
   */
  record IndirectPing(
      long sequence,
      String node,
      MemberAddress target,
      boolean wantsNack,
      Optional<MemberAddress> replyTo,
      String from)
      implements Message {}

  record Ack(long sequence) implements Message {}

  /** A report that the target of an indirect ping did not reply. */
  record Nack(long sequence) implements Message {}

  /** A report by {@code from} that {@code node} does not answer probes. */
  record Suspect(long incarnation, String node, String from) implements Message {}

  /**
   * A report that {@code node} is dead, or has left gracefully if {@code from} is the node itself.
   */
  record Dead(long incarnation, String node, String from) implements Message {}

  /**
   * An announcement that {@code node} is alive.
   *
   * @param incarnation a counter that the node increases to refute a suspicion
   */
  record Alive(long incarnation, String node, MemberAddress address) implements Message {}

  /** An application message, which carries NetworkDB data. */
  record User(ByteString payload) implements Message {}

  /**
   * A push/pull sync with the sender's full state. Sent over TCP only; the reply is the receiver's
   * state.
   */
  record Exchange(boolean joins, List<Peer> peers, ByteString state) implements Message {
    public Exchange {
      peers = List.copyOf(peers);
    }
  }

  /** One entry of a member list in a push/pull sync. */
  record Peer(String name, MemberAddress address, long incarnation, State state) {}

  /** A member's SWIM state. The ordinals are the numbers on the wire. */
  enum State {
    ALIVE,
    SUSPECT,
    DEAD,
    LEFT
  }

  /** An error reply on a TCP stream. */
  record Failure(String text) implements Message {}
}
