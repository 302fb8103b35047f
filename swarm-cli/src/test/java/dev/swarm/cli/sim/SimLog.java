package dev.swarm.cli.sim;

import dev.swarm.core.port.ReplicatedLog;
import dev.swarm.core.port.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One manager's simulated Raft server: its log copy, latest snapshot and state machine. It gives
 * only the guarantees of {@link ReplicatedLog}: a failed proposal may still commit, a deposed
 * leader finds out late, and followers lag. One manager process uses it at a time.
 */
final class SimLog implements ReplicatedLog {
  private static final Duration A_MOMENT = Duration.ofMillis(1);

  private final World world;
  private final SimRaft raft;
  private final int manager;
  private final Chance chance;
  private final LogCopy copy;
  private final int imageEvery;
  private final int unknownOneIn;
  private final Map<Integer, Proposal> awaited = new TreeMap<>();

  private @Nullable StateMachine machine;
  private int life;
  private int known; // the commit index, as far as this manager knows
  private int applied;
  private int imageAt;
  private int keptFrom; // earlier entries exist only in the snapshot
  private byte[] image = new byte[0];
  private boolean imaging;
  private boolean hearing;
  private boolean pumping;

  private long term; // the highest term seen; survives restarts
  private int acknowledged; // synced entries reported to the leader of acknowledgedTerm
  private long acknowledgedTerm;
  private int knownAtStart;
  private boolean current;

  private boolean believesToLead;
  private long electedTerm;
  private long ledTerm;
  private boolean doubting;
  private long standsStillUntilNanos;

  /** A proposed entry and the future that completes when it is applied. */
  private record Proposal(LogCopy.Entry entry, CompletableFuture<Void> reply) {}

  SimLog(World world, SimRaft raft, int manager, Chance chance) {
    this.world = world;
    this.raft = raft;
    this.manager = manager;
    this.chance = chance;
    copy = new LogCopy(world, chance.split(), this::synced);
    imageEvery = 5 + chance.below(60);
    unknownOneIn = chance.of(List.of(5, 12, 40));
  }

  String id() {
    return "manager-" + manager;
  }

  int manager() {
    return manager;
  }

  LogCopy copy() {
    return copy;
  }

  boolean isAlive() {
    return machine != null;
  }

  @Override
  public void start(StateMachine started) throws IOException {
    machine = started;
    life++;
    pumping = false;
    hearing = false;
    imaging = false;
    doubting = false;
    electedTerm = 0;
    knownAtStart = -1;
    current = false;
    int reached = Math.min(applied, copy.size());
    applied = imageAt;
    if (imageAt > 0) {
      started.restore(new ByteArrayInputStream(image));
    }
    // The commit index is not stored on disk; only the entries are.
    known = imageAt + (reached > imageAt ? chance.below(reached - imageAt + 1) : 0);
    while (applied < known) {
      apply(started);
    }
    copy.reopen();
    raft.look();
    follow();
  }

  /** Simulates a process crash or, if {@code powerless}, a power loss. */
  void crash(boolean powerless) {
    machine = null;
    life++;
    awaited.clear();
    believesToLead = false;
    if (powerless) {
      copy.losePower(imageAt);
    }
    raft.resigned(manager);
    raft.look();
  }

  /** Deletes the log and the snapshot. */
  void forget() {
    copy.clear();
    applied = 0;
    known = 0;
    imageAt = 0;
    keptFrom = 0;
    image = new byte[0];
  }

  /** Suspends the Raft threads for {@code length}, which delays stepping down. */
  void standStill(Duration length) {
    standsStillUntilNanos = world.time().nanoTime() + length.toNanos();
  }

  /** Returns the number of entries acknowledged to the leader of term {@code asked}. */
  int acknowledged(long asked) {
    return acknowledgedTerm == asked ? acknowledged : 0;
  }

  private void synced() {
    Optional<SimLog> leader = raft.leaderOf(manager);
    if (machine == null || leader.isEmpty() || term != raft.term() || !raft.isHeard(manager)) {
      return;
    }
    int safe = world.plants(Bug.LOST_WRITE) ? copy.size() : copy.synced();
    acknowledged = Math.min(safe, copy.sharedWith(leader.get().copy));
    acknowledgedTerm = term;
    raft.acknowledged();
  }

  /**
   * Schedules replication from the leader, which takes place if the leader can reach this manager.
   */
  void follow() {
    if (machine == null || hearing || !raft.follows(manager) || raft.leads(manager)) {
      return;
    }
    hearing = true;
    int mine = life;
    Duration delay = chance.percent(95) ? chance.millis(0, 20) : chance.millis(20, 600);
    world
        .time()
        .after(
            delay,
            () -> {
              if (mine == life) {
                hearing = false;
                raft.leaderOf(manager).ifPresent(this::hear);
              }
            });
  }

  private void hear(SimLog leader) {
    StateMachine running = machine;
    if (running == null || leader == this || !raft.follows(manager)) {
      return;
    }
    try {
      if (term < raft.term()) {
        term = raft.term();
        tell(running, new Leadership(leader.id(), term, false));
      }
      if (copy.sharedWith(leader.copy) < leader.keptFrom) {
        install(running, leader);
      }
      if (copy.sharedWith(leader.copy) < Math.max(copy.size(), leader.copy.size())) {
        copy.follow(leader.copy);
        giveUpReplaced();
      }
      synced();
      knownAtStart = knownAtStart < 0 ? raft.size() : knownAtStart;
      learn(Math.min(raft.size(), copy.size()));
      tellIfCurrent(running);
    } catch (RuntimeException | IOException | Error fault) {
      world.fault(fault);
    }
  }

  /** Installs the leader's snapshot, because the leader has compacted the missing entries. */
  private void install(StateMachine running, SimLog leader) throws IOException {
    world.note("m%d is given an image of entry %d".formatted(manager, leader.imageAt));
    copy.replace(leader.copy, leader.imageAt);
    image = leader.image;
    imageAt = leader.imageAt;
    keptFrom = imageAt;
    running.restore(new ByteArrayInputStream(image));
    applied = imageAt;
  }

  /** Fails the proposals whose entries a new leader has overwritten. */
  private void giveUpReplaced() {
    awaited
        .entrySet()
        .removeIf(
            proposed -> {
              int index = proposed.getKey() - 1;
              boolean there = index < copy.size() && copy.get(index) == proposed.getValue().entry;
              if (!there) {
                fail(proposed.getValue().reply, chance.millis(0, 100));
              }
              return !there;
            });
  }

  private void tellIfCurrent(StateMachine running) {
    if (!current && knownAtStart >= 0 && applied >= knownAtStart) {
      current = true;
      running.current();
    }
  }

  /** Advances the commit index to {@code count}, and schedules the new entries to be applied. */
  void learn(int count) {
    known = Math.max(known, count);
    pump();
  }

  private void pump() {
    if (machine == null || pumping || applied >= known) {
      return;
    }
    pumping = true;
    int mine = life;
    world.time().after(chance.millis(0, 1), () -> pump(mine));
  }

  private void pump(int mine) {
    StateMachine running = machine;
    if (mine != life || running == null) {
      return;
    }
    pumping = false;
    try {
      if (applied < known) {
        apply(running);
        tellIfCurrent(running);
      }
      if (applied - imageAt >= imageEvery && !imaging) {
        takeImage(running);
      }
    } catch (RuntimeException | IOException | Error fault) {
      world.fault(fault);
      return;
    }
    pump();
  }

  private void apply(StateMachine running) {
    LogCopy.Entry entry = copy.get(applied);
    applied++;
    if (entry.opensTerm()) {
      if (entry.term() == term && entry.term() == electedTerm) {
        ledTerm = term;
        tell(running, new Leadership(id(), term, true));
        if (!raft.confirms(manager, term)) {
          doubt();
        }
      }
      return;
    }
    running.committed(entry.bytes());
    world.laws().applied(manager, applied, running);
    Proposal proposal = awaited.remove(applied);
    if (proposal != null) {
      proposal.reply.complete(null);
    }
  }

  /** Starts a term as the elected leader by appending a no-op entry. */
  void begin(long elected) {
    if (machine != null && believesToLead) {
      tell(machine, new Leadership("", term, false));
    }
    term = elected;
    electedTerm = elected;
    copy.append(new LogCopy.Entry(new byte[0], elected));
  }

  private void takeImage(StateMachine running) throws IOException {
    byte[] taken = bytesOf(running);
    int at = applied;
    int mine = life;
    imaging = true;
    world
        .time()
        .after(
            copy.takes(),
            () -> {
              if (mine == life) {
                imaging = false;
                if (at > imageAt) {
                  image = taken;
                  imageAt = at;
                  keptFrom = Math.max(keptFrom, at - chance.below(2 * imageEvery));
                }
              }
            });
  }

  static byte[] bytesOf(StateMachine machine) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    machine.image().write(out);
    return out.toByteArray();
  }

  /** Steps down after a random delay, unless a majority confirms its leadership by then. */
  void doubt() {
    if (doubting || !believesToLead) {
      return;
    }
    doubting = true;
    int mine = life;
    world.time().after(chance.millis(0, 6000), () -> stepDown(mine));
  }

  private void stepDown(int mine) {
    StateMachine running = machine;
    if (mine != life || running == null) {
      return;
    }
    long now = world.time().nanoTime();
    if (standsStillUntilNanos > now) {
      world.time().at(standsStillUntilNanos + 1_000_000, () -> stepDown(mine));
      return;
    }
    doubting = false;
    if (believesToLead && !raft.confirms(manager, ledTerm)) {
      tell(running, new Leadership("", term, false));
      raft.resigned(manager);
    }
  }

  private void tell(StateMachine running, Leadership news) {
    if (believesToLead && !news.self()) {
      awaited.values().forEach(proposal -> fail(proposal.reply, chance.millis(1, 500)));
      awaited.clear();
    }
    believesToLead = news.self();
    running.leadership(news);
  }

  private void fail(CompletableFuture<Void> reply, Duration after) {
    world
        .time()
        .after(
            after,
            () -> reply.completeExceptionally(new IOException("the log did not answer in time")));
  }

  @Override
  public CompletionStage<Void> propose(byte[] entry) {
    CompletableFuture<Void> reply = new CompletableFuture<>();
    if (machine == null) {
      reply.completeExceptionally(new IOException("the log is closed"));
    } else if (!believesToLead) {
      reply.completeExceptionally(new NotLeaderException(raft.leaderId()));
    } else if (world.faults().unknownOutcomes()
        && world.faultsAreOn()
        && chance.oneIn(unknownOneIn)) {
      fail(reply, chance.millis(1, 300));
      long made = ledTerm;
      int mine = life;
      if (chance.percent(70)) { // otherwise the proposal never reaches the log
        world
            .time()
            .after(
                chance.oneIn(3) ? chance.millis(1, 4000) : Duration.ZERO,
                () -> {
                  if (mine == life && believesToLead && ledTerm == made) {
                    append(new Proposal(new LogCopy.Entry(entry, made), reply));
                  }
                });
      }
    } else {
      append(new Proposal(new LogCopy.Entry(entry, ledTerm), reply));
    }
    return reply;
  }

  private void append(Proposal proposal) {
    copy.append(proposal.entry);
    awaited.put(copy.size(), proposal);
    if (world.plants(Bug.LOST_WRITE)) {
      synced();
    }
    if (raft.leads(manager)) {
      raft.tellAll();
    }
  }

  @Override
  public CompletionStage<Void> confirm() {
    if (!believesToLead) {
      return CompletableFuture.failedFuture(new NotLeaderException(raft.leaderId()));
    }
    if (world.plants(Bug.UNCONFIRMED_READ)) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> reply = new CompletableFuture<>();
    long asked = ledTerm;
    int before = known;
    world.time().after(chance.millis(0, 3), () -> confirm(reply, asked, before));
    return reply;
  }

  private void confirm(CompletableFuture<Void> reply, long asked, int before) {
    if (!raft.confirms(manager, asked)) {
      fail(reply, chance.millis(0, 1500));
    } else if (applied < before) {
      world.time().after(A_MOMENT, () -> confirm(reply, asked, before));
    } else {
      reply.complete(null);
    }
  }

  @Override
  public Leadership leadership() {
    return new Leadership(raft.leaderId(), term, believesToLead);
  }

  @Override
  public List<Peer> peers() {
    return raft.peers();
  }

  @Override
  public boolean reachable(String peerId) {
    return true;
  }

  @Override
  public CompletionStage<Void> addPeer(Peer peer) {
    return raft.change(manager, world.managerAt(peer.address()), true);
  }

  @Override
  public CompletionStage<Void> removePeer(String peerId) {
    return raft.change(manager, Integer.parseInt(peerId.substring("manager-".length())), false);
  }

  @Override
  public CompletionStage<Void> transferLeadership(String peerId) {
    return raft.transfer(manager);
  }

  @Override
  public void close() {}
}
