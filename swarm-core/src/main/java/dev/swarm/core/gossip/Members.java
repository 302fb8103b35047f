package dev.swarm.core.gossip;

import dev.swarm.core.gossip.Message.Alive;
import dev.swarm.core.gossip.Message.Dead;
import dev.swarm.core.gossip.Message.IndirectPing;
import dev.swarm.core.gossip.Message.Nack;
import dev.swarm.core.gossip.Message.Peer;
import dev.swarm.core.gossip.Message.Ping;
import dev.swarm.core.gossip.Message.State;
import dev.swarm.core.gossip.Message.Suspect;
import dev.swarm.core.gossip.Sending.Outbox;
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
final class Members {
  static final int DATAGRAM_BYTES_MAX = 1400;
  private static final int SEAL_BYTES = 29;

  /** The overhead of a datagram with a single message, in bytes. */
  static final int PART_OF_DATAGRAM = SEAL_BYTES + 1;

  private static final int COMPOUND_BYTES = 2;
  private static final int PART_BYTES = 2;
  private static final int PARTS_MAX = 255;

  static final int PROBE_EVERY = 1000;
  private static final int PROBE_ANSWERED_WITHIN = 500;
  private static final int ASKED_IN_PLACE = 3;
  private static final int TOLD_AT_ONCE = 3;
  private static final int SUSPICION_FACTOR = 4;
  private static final int SUSPICION_MAX_FACTOR = 6;
  private static final int DEAD_TOLD_FOR = 30_000;
  private static final int MEMBERS_MAX = 100_000;
  private static final int IN_PLACE_MAX = 1000;

  private static final class Known {
    private final String name;
    private MemberAddress address;
    private long incarnation;
    private State state = State.ALIVE;
    private long since;
    private long deadAt;

    /** The sequence number of the final ping before this suspect is declared dead. */
    private OptionalLong lastQuestion = OptionalLong.empty();

    private final Set<String> accusers = new HashSet<>();

    Known(String name, MemberAddress address) {
      this.name = name;
      this.address = address;
    }

    boolean isThere() {
      return state == State.ALIVE || state == State.SUSPECT;
    }
  }

  /** An unanswered probe of {@code node}. */
  private record Probe(Known node, long sequence, long askedAt, boolean inPlaceAsked) {}

  /** An unanswered ping that was sent on behalf of another member. */
  private record InPlace(MemberAddress asker, long sequence, boolean wantsNack, long askedAt) {}

  private final String self;
  private final MemberAddress address;
  private final RandomGenerator random;
  private final Outbox out;
  private final Consumer<String> gone;
  private final Map<String, Known> others = new TreeMap<>();
  private final Deque<String> toProbe = new ArrayDeque<>();
  private final Map<Long, InPlace> inPlace = new HashMap<>();
  private final Rumours rumours = new Rumours();
  private @Nullable Probe probe;
  private long nextProbe;
  private long incarnation = 1;
  private long sequence;
  private boolean leaving;

  /**
   * Creates a list with only this member; {@code gone} is called for each member that dies or
   * leaves.
   */
  Members(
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
    tellOfSelf();
  }

  private void tellOfSelf() {
    rumours.add(self, MessageCodec.write(new Alive(incarnation, self, address)));
  }

  /** Queues a broadcast, replacing any queued one with the same key {@code about}. */
  void tell(Object about, Message message) {
    rumours.add(about, MessageCodec.write(message));
  }

  /** Returns the number of live or suspected members, including this one. */
  int count() {
    return 1 + (int) others.values().stream().filter(Known::isThere).count();
  }

  boolean isThere(String node) {
    Known known = others.get(node);
    return known != null && known.isThere();
  }

  boolean isThere(MemberAddress at) {
    return others.values().stream().anyMatch(known -> known.isThere() && known.address.equals(at));
  }

  Optional<MemberAddress> addressOf(String node) {
    return Optional.ofNullable(others.get(node)).filter(Known::isThere).map(known -> known.address);
  }

  /** Returns up to {@code count} random members that are alive or suspected. */
  List<String> some(int count) {
    List<String> names = new ArrayList<>();
    others.values().stream().filter(Known::isThere).forEach(known -> names.add(known.name));
    Collections.shuffle(names, random);
    return names.subList(0, Math.min(count, names.size()));
  }

  List<Peer> all() {
    List<Peer> peers = new ArrayList<>();
    peers.add(new Peer(self, address, incarnation, State.ALIVE));
    others
        .values()
        .forEach(
            known ->
                peers.add(new Peer(known.name, known.address, known.incarnation, known.state)));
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

  void alive(Alive said, long now) {
    if (said.node().equals(self)) {
      if (!leaving
          && (said.incarnation() > incarnation
              || (said.incarnation() == incarnation && !said.address().equals(address)))) {
        refute(said.incarnation());
      }
      return;
    }
    Known known = others.get(said.node());
    if (known == null) {
      if (said.node().isEmpty() || others.size() >= MEMBERS_MAX || said.address().equals(address)) {
        return; // invalid, over the limit, or an earlier name of this node
      }
      known = new Known(said.node(), said.address());
      others.put(said.node(), known);
      toProbe.add(said.node());
    } else if (said.incarnation() <= known.incarnation
        || (!said.address().equals(known.address) && known.state != State.LEFT)) {
      return;
    }
    known.address = said.address();
    known.incarnation = said.incarnation();
    become(known, State.ALIVE, now);
    tell(known.name, said);
  }

  private static void become(Known known, State state, long now) {
    known.state = state;
    known.since = now;
    known.lastQuestion = OptionalLong.empty();
    known.accusers.clear();
  }

  void suspect(Suspect said, long now) {
    if (said.node().equals(self)) {
      if (!leaving && said.incarnation() >= incarnation) {
        refute(said.incarnation());
      }
      return;
    }
    Known known = others.get(said.node());
    if (known == null || said.incarnation() < known.incarnation || !known.isThere()) {
      return;
    }
    if (known.state == State.ALIVE) {
      known.incarnation = said.incarnation();
      become(known, State.SUSPECT, now);
    } else if (known.accusers.size() > accusersWanted() || known.accusers.contains(said.from())) {
      return;
    }
    known.accusers.add(said.from());
    known.deadAt = known.since + suspicionLasts(known.accusers.size() - 1);
    tell(known.name, said);
  }

  private int accusersWanted() {
    return count() < SUSPICION_FACTOR ? 0 : SUSPICION_FACTOR - 2;
  }

  /** Returns the suspicion timeout, which shrinks as more members confirm the suspicion. */
  private long suspicionLasts(int confirmed) {
    double least = SUSPICION_FACTOR * Math.max(1, Math.log10(count())) * PROBE_EVERY;
    int wanted = accusersWanted();
    if (wanted == 0) {
      return (long) least;
    }
    double most = SUSPICION_MAX_FACTOR * least;
    double share = Math.log(confirmed + 1.0) / Math.log(wanted + 1.0);
    return (long) Math.max(least, most - share * (most - least));
  }

  void dead(Dead said, long now) {
    if (said.node().equals(self)) {
      if (!leaving && said.incarnation() >= incarnation) {
        refute(said.incarnation());
      }
      return;
    }
    Known known = others.get(said.node());
    if (known == null || said.incarnation() < known.incarnation || !known.isThere()) {
      return;
    }
    known.incarnation = said.incarnation();
    become(known, said.from().equals(said.node()) ? State.LEFT : State.DEAD, now);
    tell(known.name, said);
    gone.accept(known.name);
  }

  private void refute(long accused) {
    incarnation = Math.max(incarnation, accused) + 1;
    tellOfSelf();
  }

  /** Broadcasts that this member leaves, and stops refuting suspicions. */
  void leave() {
    leaving = true;
    tell(self, new Dead(incarnation, self, self));
  }

  void ask(IndirectPing asked, MemberAddress from, long now) {
    if (inPlace.size() >= IN_PLACE_MAX) {
      return;
    }
    long mine = ++sequence;
    inPlace.put(
        mine, new InPlace(asked.replyTo().orElse(from), asked.sequence(), asked.wantsNack(), now));
    out.datagram(asked.target(), new Ping(mine, asked.node(), Optional.of(address), self));
  }

  void answered(long answered, long now) {
    InPlace other = inPlace.remove(answered);
    if (other != null) {
      out.datagram(other.asker(), new Message.Ack(other.sequence()));
    } else if (probe != null && probe.sequence() == answered) {
      probe = null;
    } else {
      others.values().stream()
          .filter(known -> known.lastQuestion.equals(OptionalLong.of(answered)))
          .forEach(known -> become(known, State.ALIVE, now));
    }
  }

  void tick(long now) {
    tellOthers(now);
    for (Iterator<InPlace> asked = inPlace.values().iterator(); asked.hasNext(); ) {
      InPlace other = asked.next();
      if (now - other.askedAt() >= PROBE_ANSWERED_WITHIN) {
        asked.remove();
        if (other.wantsNack()) {
          out.datagram(other.asker(), new Nack(other.sequence()));
        }
      }
    }
    for (Known known : List.copyOf(others.values())) {
      if (known.state == State.SUSPECT) {
        giveUp(known, now);
      } else if (!known.isThere() && now - known.since > DEAD_TOLD_FOR) {
        others.remove(known.name);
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
   * Declares a suspect dead after its timeout, but pings it once more first. This member may have
   * missed a refutation, which the suspect would not repeat for an old incarnation.
   */
  private void giveUp(Known suspect, long now) {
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

  private void ask(Known node, long question) {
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
      if (open.node().isThere()) {
        suspect(new Suspect(open.node().incarnation, open.node().name, self), now);
      }
    } else if (waited >= PROBE_ANSWERED_WITHIN && !open.inPlaceAsked()) {
      probe = new Probe(open.node(), open.sequence(), open.askedAt(), true);
      Known node = open.node();
      for (String helper : some(ASKED_IN_PLACE + 1)) {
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
      Known known = others.get(toProbe.remove());
      if (known != null && known.isThere()) {
        probe = new Probe(known, ++sequence, now, false);
        ask(known, sequence);
        return;
      }
    }
  }

  private void tellOthers(long now) {
    if (rumours.isEmpty()) {
      return;
    }
    List<Known> listeners = new ArrayList<>();
    for (Known known : others.values()) {
      if (known.isThere() || now - known.since < DEAD_TOLD_FOR) {
        listeners.add(known);
      }
    }
    Collections.shuffle(listeners, random);
    for (Known known : listeners.subList(0, Math.min(TOLD_AT_ONCE, listeners.size()))) {
      List<byte[]> news =
          rumours.tell(
              DATAGRAM_BYTES_MAX - SEAL_BYTES - COMPOUND_BYTES,
              PART_BYTES,
              PARTS_MAX,
              Rumours.timesFor(count()));
      if (!news.isEmpty()) {
        out.add(new Sending.Datagram(known.address, MessageCodec.compound(news)));
      }
    }
  }
}
