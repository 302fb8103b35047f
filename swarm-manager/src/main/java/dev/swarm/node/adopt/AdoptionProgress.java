package dev.swarm.node.adopt;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.Manager;
import dev.swarm.node.adopt.AdoptionStatus.AwaitedNode;
import dev.swarm.node.adopt.AdoptionStatus.Phase;
import dev.swarm.worker.api.NodePhase;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives an adoption's status from the journal, the node's state and the cluster state. */
final class AdoptionProgress {
  private final AdoptionContext context;
  private final OrchestrationHold hold;

  AdoptionProgress(AdoptionContext context, OrchestrationHold hold) {
    this.context = context;
    this.hold = hold;
  }

  static AdoptionStatus none(Optional<AdoptionStatus.Source> reverted) {
    return new AdoptionStatus(Phase.NONE, reverted, List.of(), false, Optional.empty(), "");
  }

  AdoptionStatus status() {
    return context.journal().read().map(this::status).orElseGet(() -> none(Optional.empty()));
  }

  private AdoptionStatus status(JournalEntry entry) {
    Phase phase = phase(entry);
    boolean running = phase == Phase.WAITING || phase == Phase.ADOPTED;
    Optional<Snapshot> state =
        context
            .manager()
            .get()
            .filter(manager -> running && manager.isReady())
            .map(Manager::requests)
            .map(requests -> requests.snapshot());
    return new AdoptionStatus(
        phase,
        Optional.of(entry.source()),
        state.map(cluster -> awaited(entry, cluster)).orElse(List.of()),
        running && awaitsEngine(entry, state),
        phase == Phase.WAITING ? hold.endsAt(entry) : Optional.empty(),
        advice(entry));
  }

  Phase phase(JournalEntry entry) {
    return switch (entry.step()) {
      case STARTED -> Phase.INTERRUPTED;
      case IMPORTED -> context.isAdoptedNode(entry) ? Phase.WAITING : Phase.LEFT;
      case RESUMED -> context.isAdoptedNode(entry) ? Phase.ADOPTED : Phase.LEFT;
      case REVERTING -> Phase.REVERTING;
      case FINISHING -> Phase.FINISHING;
      case FINISHED -> Phase.FINISHED;
    };
  }

  private static List<AwaitedNode> awaited(JournalEntry entry, Snapshot state) {
    return entry.awaited().stream()
        .flatMap(id -> Stream.<Node>ofNullable(state.nodes().get(new NodeId(id))))
        .map(node ->
            new AwaitedNode(node.id().value(), node.description().getHostname(), node.isReady()))
        .toList();
  }

  private boolean awaitsEngine(JournalEntry entry, Optional<Snapshot> state) {
    return state
        .map(cluster -> cluster.nodes().get(new NodeId(entry.source().nodeId())))
        .filter(Node::isReady)
        .map(Node::lacksItsEngine)
        .orElseGet(() -> context.engine().isConfigured() && context.engine().info().isEmpty());
  }

  /** Returns the operator's next step, or an empty string. Does not contact the engine. */
  String advice(JournalEntry entry) {
    AdoptionStatus.Source source = entry.source();
    return switch (phase(entry)) {
      case NONE, FINISHED -> "";
      case INTERRUPTED ->
          "the adoption of %s is incomplete: run 'swarm adopt' again, or 'swarm adopt --revert'"
              .formatted(source.from());
      case WAITING ->
          context.lifecycle().phase() == NodePhase.LOCKED
              ? "the adopted swarm is locked: run 'swarm unlock' to continue the adoption"
              : "orchestration is paused until the adopted swarm's nodes have reconnected and this"
                  + " node's engine runs again; 'swarm adopt --status' shows the progress";
      case ADOPTED ->
          ("Docker's swarm state, including its keys and secrets, is still in %s: when you no"
                  + " longer need 'swarm adopt --revert', delete it with 'swarm adopt --finish'")
              .formatted(source.setAside());
      case LEFT ->
          ("this node has left the adopted swarm, but Docker's swarm state, including its keys and"
                  + " secrets, is still in %s: delete it with 'swarm adopt --finish'")
              .formatted(source.setAside());
      case REVERTING ->
          "the revert of the adoption is incomplete: run 'swarm adopt --revert' again";
      case FINISHING ->
          "%s is only partly deleted: run 'swarm adopt --finish' again"
              .formatted(source.setAside());
    };
  }
}
