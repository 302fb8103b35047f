package dev.swarm.core.operation.backup;

import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.control.node.ReadmissionGate;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.orchestration.move.VolumeGroup;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NodeSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Chooses the node that takes the place of each lost node after a restore.
 *
 * @param lost the backup's nodes that have not reconnected
 * @param ready all Ready nodes
 */
record ReplacementNodeChooser(Snapshot state, List<Node> lost, List<Node> ready) {
  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w.:-]+");

  static ReplacementNodeChooser of(Snapshot state) {
    List<Node> nodes =
        state.nodes().stream()
            .sorted(Comparator.comparing(Node::name).thenComparing(Node::id))
            .toList();
    return new ReplacementNodeChooser(
        state,
        nodes.stream().filter(node -> !node.isReady() && isOld(state, node)).toList(),
        nodes.stream().filter(Node::isReady).toList());
  }

  static boolean isOld(Snapshot state, Node node) {
    return BackupCatalog.plan(state).getRestoredNodesList().contains(node.id().value());
  }

  /**
   * Returns which node the restore must wait for before it can follow the operator's {@code --map}.
   */
  Optional<String> awaited(Map<String, String> chosen) {
    if (usable().findAny().isEmpty() && !lost.isEmpty()) {
      return Optional.of("waiting for a node that is not drained");
    }
    return chosen.values().stream()
        .filter(name -> named(name).isEmpty())
        .sorted()
        .findFirst()
        .map("waiting for node %s to be Ready and not drained"::formatted);
  }

  /**
   * Returns the nodes that may get data. A drained node may not, because tasks would start
   * elsewhere without waiting for its data.
   */
  private Stream<Node> usable() {
    return ready.stream().filter(node -> !node.isDrained());
  }

  private Optional<Node> named(String hostname) {
    return usable().filter(node -> node.hostname().equals(hostname)).findFirst();
  }

  /**
   * Maps each lost node to its successor: the node that {@code --map} names, or else the node with
   * the same host name. The remaining lost nodes go to the least used nodes, in the order of their
   * names, starting with those that have volumes.
   */
  SequencedMap<Node, Node> choose(Map<String, String> chosen) {
    SequencedMap<Node, Node> replacements = new LinkedHashMap<>();
    for (Node old : lost) {
      named(chosen.getOrDefault(old.hostname(), old.hostname()))
          .ifPresent(next -> replacements.put(old, next));
    }
    List<Node> others =
        lost.stream()
            .filter(old -> !replacements.containsKey(old))
            .sorted(Comparator.comparing(old -> Volumes.on(state, old.id()).isEmpty()))
            .toList();
    for (Node old : others) {
      List<NodeId> successors = replacements.values().stream().map(Node::id).toList();
      replacements.put(old, leastUsed(successors).orElseThrow());
    }
    return replacements;
  }

  /**
   * Returns the best node to take another lost node's data: one that can restore, is active, and
   * has the data of the fewest nodes. {@code successors} lists a node once for each lost node that
   * it replaces.
   */
  Optional<Node> leastUsed(List<NodeId> successors) {
    Comparator<Node> bestFirst =
        Comparator.comparing((Node node) -> !VolumeGroup.canRestore(node))
            .thenComparing(node -> !node.isActive())
            .thenComparingInt(node ->
                Collections.frequency(successors, node.id()) + (isOld(state, node) ? 1 : 0));
    return usable().min(bestFirst);
  }

  /** Gives each successor the labels of its lost node. Its own labels take precedence. */
  static List<Change> inheritLabels(Map<Node, Node> replacements) {
    Map<NodeId, Node> labelled = new TreeMap<>();
    replacements.forEach((old, chosen) -> {
      Node next = labelled.getOrDefault(chosen.id(), chosen);
      NodeSpec.Builder spec = next.spec().toBuilder();
      spec.getAnnotationsBuilder()
          .putAllLabels(old.spec().getAnnotations().getLabelsMap())
          .putAllLabels(next.spec().getAnnotations().getLabelsMap());
      labelled.put(next.id(), next.withSpec(ReadmissionGate.keptIn(spec.build(), next)));
    });
    return labelled.values().stream().<Change>map(Change.PutNode::new).toList();
  }

  /** Explains each constraint that a successor does not meet as its lost node did. */
  static Stream<String> changedConstraints(Snapshot labelled, Map<Node, Node> replacements) {
    List<String> notes = new ArrayList<>();
    for (Service service :
        labelled.services().stream().sorted(Comparator.comparing(Service::name)).toList()) {
      for (String text : service.spec().getTask().getPlacement().getConstraintsList()) {
        Optional<Constraint> constraint = parse(text);
        if (constraint.isEmpty()) {
          continue;
        }
        replacements.forEach((old, chosen) -> {
          Node next = labelled.nodes().find(chosen.id()).orElseThrow();
          explain(labelled, service, text, constraint.get(), old, next).ifPresent(notes::add);
        });
      }
    }
    return notes.stream();
  }

  private static Optional<Constraint> parse(String text) {
    try {
      return Optional.of(Constraint.parse(text));
    } catch (Constraint.MalformedConstraintException e) {
      return Optional.empty();
    }
  }

  private static Optional<String> explain(
      Snapshot state, Service service, String text, Constraint constraint, Node old, Node next) {
    if (constraint.matches(old) == constraint.matches(next)) {
      return Optional.empty();
    }
    String value =
        switch (constraint.key().toLowerCase(Locale.ROOT)) {
          case "node.hostname" -> next.hostname();
          case "node.id" -> next.id().value();
          case "node.ip" -> next.address();
          default -> "";
        };
    if (PLAIN_WORD.matcher(value).matches() && constraint.matches(old) == constraint.equal()) {
      return Optional.of(
          "The constraint %1$s of service %2$s names a lost node. Change it in its Compose file, or run: swarm service update --constraint-rm '%1$s' --constraint-add '%3$s%4$s%5$s' %2$s"
              .formatted(
                  text, service.name(), constraint.key(), constraint.equal() ? "==" : "!=", value));
    }
    boolean hasData =
        Volumes.on(state, old.id()).stream()
            .anyMatch(copy -> copy.isLatest() && copy.services().contains(service.name()));
    boolean unmet = state.nodes().stream().filter(Node::isReady).noneMatch(constraint::matches);
    if (!constraint.matches(old) || (!hasData && !unmet)) {
      return Optional.empty();
    }
    return Optional.of(
        "Service %s waits until you change it or the node: node %s does not meet its constraint %s, as %s did."
            .formatted(service.name(), next.name(), text, old.name()));
  }
}
