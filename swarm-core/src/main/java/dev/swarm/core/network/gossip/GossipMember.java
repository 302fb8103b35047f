package dev.swarm.core.network.gossip;

import dev.swarm.core.network.gossip.Message.Ack;
import dev.swarm.core.network.gossip.Message.Alive;
import dev.swarm.core.network.gossip.Message.Dead;
import dev.swarm.core.network.gossip.Message.Exchange;
import dev.swarm.core.network.gossip.Message.Failure;
import dev.swarm.core.network.gossip.Message.IndirectPing;
import dev.swarm.core.network.gossip.Message.Nack;
import dev.swarm.core.network.gossip.Message.Ping;
import dev.swarm.core.network.gossip.Message.Suspect;
import dev.swarm.core.network.gossip.Message.User;
import dev.swarm.core.network.gossip.Sending.Outbox;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A participant in Docker Engine's gossip protocol, as a deterministic state machine: it takes
 * received messages and the current time, and returns the messages to send. Not thread-safe.
 */
public final class GossipMember {
  /** The interval at which {@link #tick} must be called. */
  public static final int TICK_MILLIS = 200;

  private static final int EXCHANGE_EVERY = 30_000;
  private static final int MANY_MEMBERS = 32;
  private static final int JOIN_RETRY_MILLIS = 1_000;
  private static final int JOIN_RETRY_MILLIS_MAX = 8_000;

  private final String name;
  private final Outbox out = new Outbox();
  private final SwimMembership swimMembership;
  private final NetworkDbTables tables;
  private final Map<MemberAddress, JoinRetry> joinRetries = new TreeMap<>();
  private long nextExchange;
  private long now;

  private record JoinRetry(long at, long pause) {
    static JoinRetry from(long now) {
      return new JoinRetry(now, JOIN_RETRY_MILLIS);
    }

    JoinRetry next(long now) {
      return new JoinRetry(now + pause, Math.min(2 * pause, JOIN_RETRY_MILLIS_MAX));
    }
  }

  /**
   * Creates a member.
   *
   * @param name must be new at each start: peers would discard updates under an old name as stale
   * @param now milliseconds of a monotonic clock, like all times in this class
   */
  public GossipMember(String name, MemberAddress address, RandomGenerator random, long now) {
    this.name = name;
    this.now = now;
    swimMembership = new SwimMembership(name, address, random, out, this::went);
    tables = new NetworkDbTables(name, swimMembership, random, out);
    nextExchange = now + random.nextInt(EXCHANGE_EVERY);
  }

  private void went(String node) {
    tables.leftNetwork(node);
  }

  public String name() {
    return name;
  }

  /**
   * Sets the peers to contact. Each is retried with exponential backoff until it is a live member.
   */
  public void seek(Set<MemberAddress> partners) {
    joinRetries.keySet().retainAll(partners);
    partners.forEach(partner -> joinRetries.putIfAbsent(partner, JoinRetry.from(now)));
  }

  Set<TableRow> rowsOn(String network) {
    return tables.rowsOn(network);
  }

  /**
   * Returns the NetworkDB entries of other nodes by overlay network, oldest first; empty if nothing
   * changed since the last call. Omits networks whose first sync is still pending.
   */
  public Optional<SortedMap<String, List<TableRow>>> news() {
    return tables.news();
  }

  /**
   * Sets the overlay networks that this node gossips about, and its own NetworkDB entries on each.
   * Returns the messages to send.
   *
   * @param later the current monotonic time in milliseconds
   */
  public List<Sending> have(SortedMap<String, ? extends Collection<TableRow>> rows, long later) {
    now = later;
    tables.publish(rows, now);
    return out.take();
  }

  /**
   * Returns the ack for a SWIM ping, or empty if the ping is for another member. It is static so
   * that the caller can reply immediately: a late ack makes this member look dead.
   */
  public static Optional<Sending> answer(String name, Ping ping, MemberAddress from) {
    return ping.node().isEmpty() || ping.node().equals(name)
        ? Optional.of(
            new Sending.Datagram(
                ping.replyTo().orElse(from), MessageCodec.write(new Ack(ping.sequence()))))
        : Optional.empty();
  }

  /** Handles a UDP message other than a ping, and returns the messages to send. */
  public List<Sending> received(Message message, MemberAddress from, long later)
      throws MalformedException {
    now = later;
    switch (message) {
      case Alive alive -> swimMembership.alive(alive, now);
      case Suspect suspect -> swimMembership.suspect(suspect, now);
      case Dead dead -> swimMembership.dead(dead, now);
      case IndirectPing ping -> swimMembership.ask(ping, from, now);
      case Ack ack -> swimMembership.answered(ack.sequence(), now);
      case User user -> tables.receive(user.payload(), from, now);
      case Ping ping -> {}
      case Nack nack -> {}
      case Failure failure -> {}
      case Exchange exchange -> {}
    }
    return out.take();
  }

  /**
   * Handles the first message of an incoming TCP stream and returns the reply, if any. {@link
   * #take} returns any further messages to send.
   *
   * @param from the sender's IP address and listening port
   */
  public Optional<Message> asked(Message message, MemberAddress from, long later)
      throws MalformedException {
    now = later;
    return switch (message) {
      case Exchange exchange -> {
        Message localState = exchange(exchange.joins());
        merge(exchange, from);
        yield Optional.of(localState);
      }
      case Ping ping ->
          ping.node().isEmpty() || ping.node().equals(name)
              ? Optional.of(new Ack(ping.sequence()))
              : Optional.empty();
      case User user -> {
        tables.receive(user.payload(), from, now);
        yield Optional.empty();
      }
      case Alive alive -> Optional.empty();
      case Suspect suspect -> Optional.empty();
      case Dead dead -> Optional.empty();
      case IndirectPing ping -> Optional.empty();
      case Ack ack -> Optional.empty();
      case Nack nack -> Optional.empty();
      case Failure failure -> Optional.empty();
    };
  }

  /** Handles the reply on a TCP stream that this member opened to {@code from}. */
  public void answered(Message message, MemberAddress from, long later) throws MalformedException {
    now = later;
    switch (message) {
      case Exchange exchange -> merge(exchange, from);
      case Ack ack -> swimMembership.answered(ack.sequence(), now);
      case Alive alive -> {}
      case Suspect suspect -> {}
      case Dead dead -> {}
      case IndirectPing ping -> {}
      case Ping ping -> {}
      case Nack nack -> {}
      case User user -> {}
      case Failure failure -> {}
    }
  }

  private Exchange exchange(boolean joins) {
    return new Exchange(joins, swimMembership.all(), tables.state(joins));
  }

  private void merge(Exchange other, MemberAddress from) throws MalformedException {
    swimMembership.merge(other.peers(), now);
    if (!other.state().isEmpty()) {
      tables.receive(other.state(), from, now);
      tables.met();
    }
  }

  /**
   * Performs the periodic gossip work that is due, such as probes and state syncs, and returns the
   * messages to send.
   */
  public List<Sending> tick(long later) {
    now = later;
    swimMembership.tick(now);
    tables.tick(now);
    joinRetries.replaceAll((partner, joinRetry) -> {
      if (swimMembership.isLive(partner)) {
        return JoinRetry.from(now);
      }
      if (now < joinRetry.at()) {
        return joinRetry;
      }
      out.add(new Sending.Asking(partner, exchange(true)));
      return joinRetry.next(now);
    });
    if (now >= nextExchange) {
      int further = (swimMembership.count() - 1) / MANY_MEMBERS;
      nextExchange =
          now + EXCHANGE_EVERY * (1L + Integer.SIZE - Integer.numberOfLeadingZeros(further));
      swimMembership
          .randomMembers(1)
          .forEach(node ->
              swimMembership
                  .addressOf(node)
                  .ifPresent(to -> out.add(new Sending.Asking(to, exchange(false)))));
    }
    return out.take();
  }

  public List<Sending> take() {
    return out.take();
  }

  /** Queues a leave announcement, which the next tick or two will send. */
  public void leave() {
    tables.leave();
    swimMembership.leave();
  }
}
