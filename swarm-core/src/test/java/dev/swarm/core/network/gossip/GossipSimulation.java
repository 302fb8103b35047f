package dev.swarm.core.network.gossip;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.network.allocator.BootstrapKeys;
import dev.swarm.core.network.view.Ipv4;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Simulates a cluster of gossip members in virtual time. Its network loses, duplicates and reorders
 * datagrams, and TCP messages either arrive or fail.
 */
final class GossipSimulation {
  private static final int DELAY_MILLIS_MAX = 20;
  private static final int KEYS_RECEIVED_WITHIN = 600_000;
  private static final int GOODBYE = 1000;

  private record Event(long at, long number, Runnable what) {}

  final Random random;
  private final Optional<InjectedBug> bug;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
  private final SortedMap<MemberAddress, SimulatedHost> machines = new TreeMap<>();
  private Cluster cluster =
      new Cluster("c", Meta.NONE, docker.swarmkit.v1.Cluster.getDefaultInstance());

  /** A machine that had not converged at the last check, and so is checked first. */
  private Optional<SimulatedHost> behind = Optional.empty();

  private long numbers;
  private long secrets;
  private double lost;
  long now;

  GossipSimulation(long seed, double lost, InjectedBug... planted) {
    random = new Random(seed);
    this.lost = lost;
    bug = List.of(planted).stream().findFirst();
    rotateKeys();
  }

  static MemberAddress address(int host) {
    return MemberAddress.at(new Ipv4(0x0a000000 + host));
  }

  private SimulatedHost machine(int host) {
    return machines.computeIfAbsent(address(host), key -> new SimulatedHost(host, keys()));
  }

  void later(long delay, Runnable what) {
    events.add(new Event(now + delay, numbers++, what));
  }

  void start(int host, int... partners) {
    SimulatedHost machine = machine(host);
    if (machine.name.isEmpty() || !plants(InjectedBug.OLD_NAME)) {
      machine.name = Long.toHexString(random.nextLong());
    }
    GossipMember member = new GossipMember(machine.name, machine.at, random, now);
    machine.begin(member);
    machine.keys = keys();
    machine.partners = IntStream.of(partners).filter(at -> at != host).boxed().toList();
    member.seek(
        machine.partners.stream().map(GossipSimulation::address).collect(Collectors.toSet()));
    tell(machine);
    later(random.nextInt(GossipMember.TICK_MILLIS), () -> tick(machine, member));
  }

  private boolean plants(InjectedBug one) {
    return bug.filter(one::equals).isPresent();
  }

  void kill(int host) {
    machine(host).end();
  }

  void leave(int host) {
    SimulatedHost machine = machine(host);
    machine
        .member()
        .ifPresent(member -> {
          machine.leaves = true;
          member.leave();
          later(
              GOODBYE,
              () -> {
                if (machine.has(member)) {
                  machine.end();
                }
              });
        });
  }

  void cut(int host) {
    machine(host).cut = true;
  }

  void reconnect(int host) {
    machine(host).cut = false;
  }

  void heal() {
    machines.values().forEach(machine -> machine.cut = false);
    lost = 0;
  }

  void lose(double share) {
    lost = share;
  }

  void rotateKeys() {
    cluster = BootstrapKeys.rotate(cluster, Instant.ofEpochMilli(now), () -> "secret" + secrets++);
    Keyring next = keys();
    machines
        .values()
        .forEach(machine -> later(random.nextInt(KEYS_RECEIVED_WITHIN), () -> machine.keys = next));
  }

  private Keyring keys() {
    Keyring sound = Keyring.of(cluster.object().getNetworkBootstrapKeysList()).orElseThrow();
    return plants(InjectedBug.NEWEST_KEY) ? new Keyring(sound.keys().reversed()) : sound;
  }

  void have(int host, String network, int count) {
    SortedMap<Integer, SimulatedHost.Container> containers = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      containers.put(i, SimulatedHost.Container.SERVES);
    }
    machine(host).networks.put(network, containers);
    tell(machine(host));
  }

  void change(int host, String network, int container, Optional<SimulatedHost.Container> next) {
    SimulatedHost machine = machine(host);
    SortedMap<Integer, SimulatedHost.Container> there =
        machine.networks.computeIfAbsent(network, key -> new TreeMap<>());
    next.ifPresentOrElse(how -> there.put(container, how), () -> there.remove(container));
    if (there.isEmpty()) {
      machine.networks.remove(network);
    }
    tell(machine);
  }

  private void tell(SimulatedHost machine) {
    if (!machine.leaves) {
      machine.member().ifPresent(member -> send(machine, member.have(machine.rows(), now)));
    }
  }

  private void tick(SimulatedHost machine, GossipMember member) {
    if (machine.has(member)) {
      send(machine, member.tick(now));
      later(GossipMember.TICK_MILLIS, () -> tick(machine, member));
    }
  }

  private void send(SimulatedHost from, List<Sending> sendings) {
    for (Sending sending : sendings) {
      SimulatedHost to = machines.get(sending.to());
      if (to == null) {
        continue;
      }
      Keyring keys = from.keys;
      switch (sending) {
        case Sending.Datagram datagram -> {
          int copies = random.nextDouble() < lost ? random.nextInt(2) * 2 : 1;
          for (int i = 0; i < copies; i++) {
            later(
                random.nextInt(DELAY_MILLIS_MAX), () -> datagram(from, to, keys, datagram.plain()));
          }
        }
        case Sending.Telling telling -> later(1, () -> stream(from, to, keys, telling.message()));
        case Sending.Asking asking -> later(1, () -> stream(from, to, keys, asking.message()));
      }
    }
  }

  private static Optional<GossipMember> reached(
      SimulatedHost from, SimulatedHost to, Keyring keys) {
    if (from.cut || to.cut) {
      return Optional.empty();
    }
    if (to.member().isPresent() && !to.keys.keys().contains(keys.keys().getFirst())) {
      throw new AssertionError(from.at + " is not understood by " + to.at);
    }
    return to.member();
  }

  private void datagram(SimulatedHost from, SimulatedHost at, Keyring keys, byte[] plain) {
    Optional<GossipMember> to = reached(from, at, keys);
    if (to.isEmpty()) {
      return;
    }
    try {
      List<Message> messages = MessageCodec.datagram(plain);
      if (bug.filter(planted -> planted.ignores(messages, to.get().name())).isPresent()) {
        return;
      }
      for (Message message : messages) {
        if (message instanceof Message.Ping ping) {
          GossipMember.answer(to.get().name(), ping, from.at)
              .ifPresent(answer -> send(at, List.of(answer)));
        } else {
          for (Message received : received(message, to.get())) {
            send(at, to.get().received(received, from.at, now));
          }
        }
      }
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  private List<Message> received(Message message, GossipMember by) {
    return bug.map(planted -> planted.received(message, by.name(), now)).orElse(List.of(message));
  }

  private void stream(SimulatedHost from, SimulatedHost at, Keyring keys, Message message) {
    Optional<GossipMember> to = reached(from, at, keys);
    Optional<GossipMember> requester = from.member();
    if (to.isEmpty() || requester.isEmpty() || random.nextDouble() < lost) {
      return;
    }
    try {
      for (Message received : received(message, to.get())) {
        Optional<Message> answer = to.get().asked(received, from.at, now);
        send(at, to.get().take());
        if (answer.isPresent()) {
          for (Message reply : received(answer.get(), requester.get())) {
            requester.get().answered(reply, at.at, now);
            send(from, requester.get().take());
          }
        }
      }
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  void run(long millis) {
    long end = now + millis;
    while (!events.isEmpty() && events.peek().at() <= end) {
      Event next = events.remove();
      now = next.at();
      next.what().run();
    }
    now = end;
  }

  /** Runs until the members converge, and returns the elapsed milliseconds. */
  long runUntilConverged(long limit) {
    long from = now;
    while (!hasConverged()) {
      run(now - from < 2_000 ? 20 : 500);
      if (now - from > limit) {
        throw new AssertionError("not all know the truth after " + limit + " ms");
      }
    }
    return now - from;
  }

  /**
   * Whether every running member holds exactly the current entries of its networks, and has
   * reported the remote ones.
   */
  boolean hasConverged() {
    Map<String, Set<TableRow>> truth = new TreeMap<>();
    for (SimulatedHost machine : machines.values()) {
      machine
          .rows()
          .forEach((network, rows) ->
              truth.computeIfAbsent(network, key -> new HashSet<>()).addAll(rows));
    }
    if (behind.filter(machine -> !machine.knows(truth)).isEmpty()) {
      behind = machines.values().stream().filter(machine -> !machine.knows(truth)).findFirst();
    }
    return behind.isEmpty();
  }

  Collection<GossipMember> members() {
    return machines.values().stream().flatMap(machine -> machine.member().stream()).toList();
  }

  GossipSimulation freshCopy() {
    GossipSimulation others = new GossipSimulation(random.nextLong(), 0);
    for (SimulatedHost machine : machines.values()) {
      if (machine.member().isPresent()) {
        others.machine(machine.host).networks.putAll(machine.networks);
        others.start(machine.host, machine.partners.stream().mapToInt(Integer::intValue).toArray());
      }
    }
    return others;
  }
}
