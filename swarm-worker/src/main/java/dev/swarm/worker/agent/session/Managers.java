package dev.swarm.worker.agent.session;

import docker.swarmkit.v1.Peer;
import docker.swarmkit.v1.WeightedPeer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The managers that this node knows, weighted by recent connection success for random selection.
 * Confined to the event loop.
 */
public final class Managers {
  private static final int WEIGHT_DEFAULT = 10;
  private static final double OBSERVED = 10;
  private static final double SMOOTHING = 0.5;
  // Gives a manager that failed a small chance of being chosen again.
  private static final double BIAS = 0.1;

  private final LinkedHashMap<Peer, Double> weights = new LinkedHashMap<>();

  /** The addresses that have failed since the last session began, the most recent one last. */
  private final LinkedHashSet<String> failed = new LinkedHashSet<>();

  public Managers(List<String> addresses) {
    replace(at(addresses));
  }

  static List<WeightedPeer> at(List<String> addresses) {
    return addresses.stream()
        .map(address ->
            WeightedPeer.newBuilder()
                .setPeer(Peer.newBuilder().setAddr(address))
                .setWeight(WEIGHT_DEFAULT)
                .build())
        .toList();
  }

  /** Replaces the known managers, keeping existing weights. An empty list is ignored. */
  public void replace(List<WeightedPeer> managers) {
    Map<Peer, Double> old = new LinkedHashMap<>(weights);
    LinkedHashMap<Peer, Double> next = new LinkedHashMap<>();
    for (WeightedPeer manager : managers) {
      Peer peer = manager.getPeer();
      if (!peer.getAddr().isEmpty()) {
        next.put(peer, old.getOrDefault(peer, (double) manager.getWeight()));
      }
    }
    if (!next.isEmpty()) {
      weights.clear();
      weights.putAll(next);
      failed.retainAll(addresses());
    }
  }

  /**
   * Returns a manager's address by weighted random choice, or empty if none is known.
   *
   * @param avoided addresses that are chosen only if there are no others
   */
  public Optional<String> choose(RandomGenerator random, Set<String> avoided) {
    Map<Peer, Double> among = new LinkedHashMap<>(weights);
    if (hasOtherThan(avoided)) {
      among.keySet().removeIf(peer -> avoided.contains(peer.getAddr()));
    }
    double total = 0;
    for (double weight : among.values()) {
      total += Math.max(weight, 0) + BIAS;
    }
    double point = random.nextDouble() * total;
    String last = "";
    for (Map.Entry<Peer, Double> entry : among.entrySet()) {
      last = entry.getKey().getAddr();
      point -= Math.max(entry.getValue(), 0) + BIAS;
      if (point < 0) {
        break;
      }
    }
    return last.isEmpty() ? Optional.empty() : Optional.of(last);
  }

  /**
   * Like {@link #choose}, but tries every other manager before one that has failed. All managers
   * fail just after a leader's loss, so their weights are equal. A random choice could then repeat
   * the lost leader until its successor marks this node Down.
   */
  Optional<String> chooseInTurn(RandomGenerator random, Set<String> avoided) {
    Set<String> skipped = new HashSet<>(hasOtherThan(avoided) ? avoided : Set.of());
    for (String address : failed.reversed()) {
      skipped.add(address);
      if (!hasOtherThan(skipped)) {
        return Optional.of(address);
      }
    }
    return choose(random, skipped);
  }

  boolean hasOtherThan(Set<String> addresses) {
    return !addresses.containsAll(addresses());
  }

  /**
   * Makes a manager more likely to be chosen after a successful session, and less after a failed
   * one.
   */
  public void observe(String address, boolean good) {
    if (good) {
      failed.clear();
    } else {
      failed.addLast(address);
    }
    weights.replaceAll((peer, weight) ->
        peer.getAddr().equals(address)
            ? SMOOTHING * (good ? OBSERVED : -OBSERVED) + (1 - SMOOTHING) * weight
            : weight);
  }

  public List<String> addresses() {
    return weights.keySet().stream().map(Peer::getAddr).toList();
  }
}
