package dev.swarm.core.network.gossip;

import dev.swarm.core.network.gossip.Message.Alive;
import dev.swarm.core.network.gossip.Message.Dead;
import dev.swarm.core.network.gossip.Message.IndirectPing;
import dev.swarm.core.network.gossip.Message.Nack;
import dev.swarm.core.network.gossip.Message.Peer;
import dev.swarm.core.network.gossip.Message.Ping;
import dev.swarm.core.network.gossip.Message.State;
import dev.swarm.core.network.gossip.Message.Suspect;
import dev.swarm.core.network.gossip.Sending.Outbox;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks gossip membership with the SWIM protocol. Each member probes one peer at a time, asks
 * others to probe indirectly if it gets no ack, and broadcasts the result. A wrongly suspected
 * member refutes the suspicion. Times are milliseconds of a monotonic clock.
 */
final class SwimMembership {
  static final int DATAGRAM_BYTES_MAX = 1400;
  private static final int ENCRYPTION_OVERHEAD_BYTES = 29;

  /** The overhead of a datagram with a single message, in bytes. */
  static final int PART_OF_DATAGRAM = ENCRYPTION_OVERHEAD_BYTES + 1;

  private static final int COMPOUND_BYTES = 2;
  private static final int PART_BYTES = 2;
  private static final int PARTS_MAX = 255;

  static final int PROBE_EVERY = 1000;
  private static final int PROBE_ANSWERED_WITHIN = 500;
  private static final int ASKED_IN_PLACE = 3;
  private static final int GOSSIP_FANOUT = 3;
  private static final int SUSPICION_FACTOR = 4;
  private static final int SUSPICION_MAX_FACTOR = 6;
  private static final int GOSSIP_TO_DEAD_MILLIS = 30_000;
  private static final int MEMBERS_MAX = 100_000;
  private static final int IN_PLACE_MAX = 1000;

  private static final class Member {
    private final String name;
    private MemberAddress address;
    private long incarnation;
    private State state = State.ALIVE;
    private long since;
    private long deadAt;

    /** The sequence number of the final ping before this suspect is declared dead. */
    private OptionalLong lastQuestion = OptionalLong.empty();

    private final Set<String> suspectedBy = new HashSet<>();

    Member(String name, MemberAddress address) {
      this.name = name;
      this.address = address;
    }

    boolean isLive() {
      return state == State.ALIVE || state == State.SUSPECT;
    }
  }

  private record Probe(Member node, long sequence, long askedAt, boolean inPlaceAsked) {}

  /** An unanswered ping that was sent on behalf of another member. */
  private record IndirectProbe(
      MemberAddress requester, long sequence, boolean wantsNack, long askedAt) {}

  private final String self;
  private final MemberAddress address;
  private final RandomGenerator random;
  private final Outbox out;
  private final Consumer<String> gone;
  private final Map<String, Member> others = new TreeMap<>();
  private final Deque<String> toProbe = new ArrayDeque<>();
  private final Map<Long, IndirectProbe> indirectProbes = new HashMap<>();
  private final BroadcastQueue broadcasts = new BroadcastQueue();
  private @Nullable Probe probe;
  private long nextProbe;
  private long incarnation = 1;
  private long sequence;
  private boolean leaving;

  /**
   * Creates a member list with only this member. {@code gone} is called for each member that dies
   * or leaves.
   */
  SwimMembership(
      String self,
      MemberAddress address,
      RandomGenerator random,
      Outbox out,
      Consumer<String> gone) {
    this.self = self;
    this.address = address;
    this.random = random;
    this.out = out;
    this.gone = gone;
    broadcastAlive();
  }

  private void broadcastAlive() {
    broadcasts.add(self, MessageCodec.write(new Alive(incarnation, self, address)));
  }

  /** Queues a broadcast, replacing any queued one with the same key {@code about}. */
  void broadcast(Object about, Message message) {
    broadcasts.add(about, MessageCodec.write(message));
  }

  /** Returns the number of live or suspected members, including this one. */
  int count() {
    return 1 + (int) others.values().stream().filter(Member::isLive).count();
  }

  boolean isLive(String node) {
    Member member = others.get(node);
    return member != null && member.isLive();
  }

  boolean isLive(MemberAddress at) {
    return others.values().stream()
        .anyMatch(member -> member.isLive() && member.address.equals(at));
  }

  Optional<MemberAddress> addressOf(String node) {
    return Optional.ofNullable(others.get(node))
        .filter(Member::isLive)
        .map(member -> member.address);
  }

  List<String> randomMembers(int count) {
    List<String> names = new ArrayList<>();
    others.values().stream().filter(Member::isLive).forEach(member -> names.add(member.name));
    Collections.shuffle(names, random);
    return names.subList(0, Math.min(count, names.size()));
  }

  List<Peer> all() {
    List<Peer> peers = new ArrayList<>();
    peers.add(new Peer(self, address, incarnation, State.ALIVE));
    others
        .values()
        .forEach(member ->
            peers.add(new Peer(member.name, member.address, member.incarnation, member.state)));
    return peers;
  }

  void merge(List<Peer> peers, long now) {
    for (Peer peer : peers) {
      switch (peer.state()) {
        case ALIVE -> alive(new Alive(peer.incarnation(), peer.name(), peer.address()), now);
        case LEFT -> dead(new Dead(peer.incarnation(), peer.name(), peer.name()), now);
        // Only suspect a member that a peer considers dead, so that it can still refute.
        case SUSPECT, DEAD -> suspect(new Suspect(peer.incarnation(), peer.name(), self), now);
      }
    }
  }

  void alive(Alive message, long now) {
    if (message.node().equals(self)) {
      if (!leaving
          && (message.incarnation() > incarnation
              || (message.incarnation() == incarnation && !message.address().equals(address)))) {
        refute(message.incarnation());
      }
      return;
    }
    Member member = others.get(message.node());
    if (member == null) {
      if (message.node().isEmpty()
          || others.size() >= MEMBERS_MAX
          || message.address().equals(address)) {
        return; // invalid, over the limit, or an earlier name of this node
      }
      member = new Member(message.node(), message.address());
      others.put(message.node(), member);
      toProbe.add(message.node());
    } else if (message.incarnation() <= member.incarnation
        || (!message.address().equals(member.address) && member.state != State.LEFT)) {
      return;
    }
    member.address = message.address();
    member.incarnation = message.incarnation();
    become(member, State.ALIVE, now);
    broadcast(member.name, message);
  }

  private static void become(Member member, State state, long now) {
    member.state = state;
    member.since = now;
    member.lastQuestion = OptionalLong.empty();
    member.suspectedBy.clear();
  }

  void suspect(Suspect message, long now) {
    if (message.node().equals(self)) {
      if (!leaving && message.incarnation() >= incarnation) {
        refute(message.incarnation());
      }
      return;
    }
    Member member = others.get(message.node());
    if (member == null || message.incarnation() < member.incarnation || !member.isLive()) {
      return;
    }
    if (member.state == State.ALIVE) {
      member.incarnation = message.incarnation();
      become(member, State.SUSPECT, now);
    } else if (member.suspectedBy.size() > confirmationsWanted()
        || member.suspectedBy.contains(message.from())) {
      return;
    }
    member.suspectedBy.add(message.from());
    member.deadAt = member.since + suspicionTimeout(member.suspectedBy.size() - 1);
    broadcast(member.name, message);
  }

  private int confirmationsWanted() {
    return count() < SUSPICION_FACTOR ? 0 : SUSPICION_FACTOR - 2;
  }

  /** Returns the suspicion timeout, which shrinks as more members confirm the suspicion. */
  private long suspicionTimeout(int confirmed) {
    double least = SUSPICION_FACTOR * Math.max(1, Math.log10(count())) * PROBE_EVERY;
    int wanted = confirmationsWanted();
    if (wanted == 0) {
      return (long) least;
    }
    double most = SUSPICION_MAX_FACTOR * least;
    double share = Math.log(confirmed + 1.0) / Math.log(wanted + 1.0);
    return (long) Math.max(least, most - share * (most - least));
  }

  void dead(Dead message, long now) {
    if (message.node().equals(self)) {
      if (!leaving && message.incarnation() >= incarnation) {
        refute(message.incarnation());
      }
      return;
    }
    Member member = others.get(message.node());
    if (member == null || message.incarnation() < member.incarnation || !member.isLive()) {
      return;
    }
    member.incarnation = message.incarnation();
    become(member, message.from().equals(message.node()) ? State.LEFT : State.DEAD, now);
    broadcast(member.name, message);
    gone.accept(member.name);
  }

  private void refute(long suspectedIncarnation) {
    incarnation = Math.max(incarnation, suspectedIncarnation) + 1;
    broadcastAlive();
  }

  /** Broadcasts that this member leaves, and stops refuting suspicions. */
  void leave() {
    leaving = true;
    broadcast(self, new Dead(incarnation, self, self));
  }

  void ask(IndirectPing asked, MemberAddress from, long now) {
    if (indirectProbes.size() >= IN_PLACE_MAX) {
      return;
    }
    long probeSequence = ++sequence;
    indirectProbes.put(
        probeSequence,
        new IndirectProbe(asked.replyTo().orElse(from), asked.sequence(), asked.wantsNack(), now));
    out.datagram(asked.target(), new Ping(probeSequence, asked.node(), Optional.of(address), self));
  }

  void answered(long answered, long now) {
    IndirectProbe other = indirectProbes.remove(answered);
    if (other != null) {
      out.datagram(other.requester(), new Message.Ack(other.sequence()));
    } else if (probe != null && probe.sequence() == answered) {
      probe = null;
    } else {
      others.values().stream()
          .filter(member -> member.lastQuestion.equals(OptionalLong.of(answered)))
          .forEach(member -> become(member, State.ALIVE, now));
    }
  }

  void tick(long now) {
    sendBroadcasts(now);
    for (Iterator<IndirectProbe> asked = indirectProbes.values().iterator(); asked.hasNext(); ) {
      IndirectProbe other = asked.next();
      if (now - other.askedAt() >= PROBE_ANSWERED_WITHIN) {
        asked.remove();
        if (other.wantsNack()) {
          out.datagram(other.requester(), new Nack(other.sequence()));
        }
      }
    }
    for (Member member : List.copyOf(others.values())) {
      if (member.state == State.SUSPECT) {
        expireSuspect(member, now);
      } else if (!member.isLive() && now - member.since > GOSSIP_TO_DEAD_MILLIS) {
        others.remove(member.name);
      }
    }
    if (probe != null) {
      follow(probe, now);
    }
    if (now >= nextProbe) {
      nextProbe = now + PROBE_EVERY;
      next(now);
    }
  }

  /**
   * Declares a suspected member dead after its timeout, but pings it once more first. The suspect
   * may have refuted the suspicion in a lost message, and would not repeat that.
   */
  private void expireSuspect(Member suspect, long now) {
    if (suspect.lastQuestion.isEmpty()) {
      if (now >= suspect.deadAt - PROBE_ANSWERED_WITHIN) {
        suspect.deadAt = Math.max(suspect.deadAt, now + PROBE_ANSWERED_WITHIN);
        suspect.lastQuestion = OptionalLong.of(++sequence);
        ask(suspect, sequence);
      }
    } else if (now >= suspect.deadAt) {
      dead(new Dead(suspect.incarnation, suspect.name, self), now);
    }
  }

  private void ask(Member node, long question) {
    Ping ping = new Ping(question, node.name, Optional.of(address), self);
    if (node.state == State.SUSPECT) {
      out.datagram(node.address, ping, new Suspect(node.incarnation, node.name, self));
    } else {
      out.datagram(node.address, ping);
    }
  }

  private void follow(Probe open, long now) {
    long waited = now - open.askedAt();
    if (waited >= PROBE_EVERY) {
      probe = null;
      if (open.node().isLive()) {
        suspect(new Suspect(open.node().incarnation, open.node().name, self), now);
      }
    } else if (waited >= PROBE_ANSWERED_WITHIN && !open.inPlaceAsked()) {
      probe = new Probe(open.node(), open.sequence(), open.askedAt(), true);
      Member node = open.node();
      for (String helper : randomMembers(ASKED_IN_PLACE + 1)) {
        if (!helper.equals(node.name)) {
          IndirectPing ping =
              new IndirectPing(
                  open.sequence(), node.name, node.address, true, Optional.of(address), self);
          addressOf(helper).ifPresent(to -> out.datagram(to, ping));
        }
      }
      out.add(
          new Sending.Asking(
              node.address, new Ping(open.sequence(), node.name, Optional.of(address), self)));
    }
  }

  private void next(long now) {
    if (probe != null) {
      return;
    }
    if (toProbe.isEmpty()) {
      List<String> names = new ArrayList<>(others.keySet());
      Collections.shuffle(names, random);
      toProbe.addAll(names);
    }
    while (!toProbe.isEmpty()) {
      Member member = others.get(toProbe.remove());
      if (member != null && member.isLive()) {
        probe = new Probe(member, ++sequence, now, false);
        ask(member, sequence);
        return;
      }
    }
  }

  private void sendBroadcasts(long now) {
    if (broadcasts.isEmpty()) {
      return;
    }
    List<Member> listeners = new ArrayList<>();
    for (Member member : others.values()) {
      if (member.isLive() || now - member.since < GOSSIP_TO_DEAD_MILLIS) {
        listeners.add(member);
      }
    }
    Collections.shuffle(listeners, random);
    for (Member member : listeners.subList(0, Math.min(GOSSIP_FANOUT, listeners.size()))) {
      List<byte[]> batch =
          broadcasts.nextBatch(
              DATAGRAM_BYTES_MAX - ENCRYPTION_OVERHEAD_BYTES - COMPOUND_BYTES,
              PART_BYTES,
              PARTS_MAX,
              BroadcastQueue.retransmitLimit(count()));
      if (!batch.isEmpty()) {
        out.add(new Sending.Datagram(member.address, MessageCodec.compound(batch)));
      }
    }
  }
}
