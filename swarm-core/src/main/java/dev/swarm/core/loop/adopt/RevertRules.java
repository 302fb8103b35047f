package dev.swarm.core.loop.adopt;

import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.EncryptionKey;
import docker.swarmkit.v1.NodeRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides whether Docker's manager can lead the cluster again, and what to warn about. */
public final class RevertRules {
  /** The refusal after the root CA has changed. */
  public static final String ROOT_ROTATED =
      "the root CA has been rotated since the adoption, or is being rotated, so Docker's"
          + " certificate is no longer trusted";

  /** The beginning of the refusal that demotions remove. */
  public static final String OTHER_MANAGERS = "the swarm has other managers";

  /** Nodes hold three keys and can follow a change of only one key at a time. */
  private static final int KEY_ROTATIONS_MAX = 1;

  private static final int NAMES_MAX = 10;

  private RevertRules() {}

  /** Returns the reasons, found in the cluster state, why {@code self} must not be reverted. */
  public static List<String> refusals(Snapshot docker, Snapshot current, NodeId self) {
    List<String> refusals = new ArrayList<>();
    otherManagers(
            current.nodes().stream()
                .filter(node -> !node.id().equals(self) && isOrBecomesManager(node))
                .map(Node::name)
                .toList())
        .ifPresent(refusals::add);
    Cluster before = cluster(docker);
    Cluster after = cluster(current);
    if (after.getRootCa().hasRootRotation()
        || !after.getRootCa().getCaCert().equals(before.getRootCa().getCaCert())) {
      refusals.add(ROOT_ROTATED);
    }
    return refusals;
  }

  private static boolean isOrBecomesManager(Node node) {
    return node.role() == NodeRole.MANAGER || node.spec().getDesiredRole() == NodeRole.MANAGER;
  }

  /** Returns the refusal because of these other managers; empty if there are none. */
  public static Optional<String> otherManagers(List<String> names) {
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            (OTHER_MANAGERS
                    + " (%s), which would lead beside Docker's manager: demote"
                    + " them first with 'swarm node demote'")
                .formatted(list(names)));
  }

  /** Returns the refusal if workers know the manager only under another address than Docker's. */
  public static Optional<String> addressChange(String dockerAddress, String currentAddress) {
    return dockerAddress.equals(currentAddress)
        ? Optional.empty()
        : Optional.of(
            ("workers now know this manager as %s, and no longer know Docker's address %s: run"
                    + " 'swarm update --advertise-addr %2$s' first")
                .formatted(currentAddress, dockerAddress));
  }

  /** Returns what the operator must know about the other nodes before a revert. */
  public static List<String> warnings(Snapshot docker, Snapshot current, NodeId self) {
    List<String> warnings = new ArrayList<>();
    if (keyRotations(cluster(docker), cluster(current)) > KEY_ROTATIONS_MAX) {
      warnings.add(
          "the gossip and IPsec keys have been rotated at least twice since the adoption, and"
              + " Docker Engine cannot switch back that far. Overlay networks may fail until you"
              + " restart Docker Engine on every Docker worker, which restarts the worker's tasks"
              + " and deletes their anonymous volumes; on each worker, first keep the volumes that"
              + " 'swarm adopt --check' lists");
    }
    List<String> daemons =
        current.nodes().stream()
            .filter(node -> !node.id().equals(self) && docker.nodes().contains(node.id()))
            .filter(node -> !node.description().getProgram().isEmpty())
            .map(Node::name)
            .toList();
    if (!daemons.isEmpty()) {
      warnings.add(
          ("these workers run the Swarm daemon, and continue to do so under Docker's manager: %s."
                  + " Do not promote them. To return one to Docker, run 'swarm adopt --revert' on"
                  + " that worker")
              .formatted(list(daemons)));
    }
    return warnings;
  }

  /** Each rotation drops one key of each subsystem, so the result is at most three. */
  private static long keyRotations(Cluster before, Cluster after) {
    Set<Long> kept =
        after.getNetworkBootstrapKeysList().stream()
            .map(EncryptionKey::getLamportTime)
            .collect(Collectors.toSet());
    return before.getNetworkBootstrapKeysList().stream()
        .filter(key -> !kept.contains(key.getLamportTime()))
        .collect(Collectors.groupingBy(EncryptionKey::getSubsystem, Collectors.counting()))
        .values()
        .stream()
        .reduce(0L, Math::max);
  }

  private static Cluster cluster(Snapshot state) {
    return state.cluster().orElseThrow().object();
  }

  private static String list(List<String> names) {
    String first =
        names.stream()
            .sorted()
            .limit(NAMES_MAX)
            .map(Printable::of)
            .collect(Collectors.joining(", "));
    return names.size() > NAMES_MAX
        ? first + " and " + (names.size() - NAMES_MAX) + " more"
        : first;
  }
}
