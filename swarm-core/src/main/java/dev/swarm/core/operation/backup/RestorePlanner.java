package dev.swarm.core.operation.backup;

import static dev.swarm.core.operation.backup.RestoreRequests.cannotRestore;

import dev.swarm.core.data.volume.CopyUse;
import dev.swarm.core.data.volume.HeldPaths;
import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeRestore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Plans one restore: the requested volumes, and the others that must come with them. */
final class RestorePlanner {
  private final Snapshot state;
  private final Decision.Context context;
  private final BackupOperation.Builder operation;
  private final BackupChooser chooser;
  private final RestoreDestinations destinations;
  private final RestoreFactory factory;
  private final RestoreNotes notes;

  /** The planned replacements, by the ID of the copy that each installs. */
  private final Map<String, VolumeRestore> restores = new LinkedHashMap<>();

  /** The copies that get a snapshot although the request does not name them. */
  private final List<NodeVolume> companions = new ArrayList<>();

  RestorePlanner(Snapshot state, Decision.Context context, BackupOperation.Builder operation) {
    this.state = state;
    this.context = context;
    this.operation = operation;
    chooser = new BackupChooser(state);
    destinations = new RestoreDestinations(state, context.now());
    factory = new RestoreFactory(state, context);
    notes = new RestoreNotes(state, chooser, operation);
  }

  void plan(RestoreVolumeRequest request) throws RejectedException {
    List<VolumeBackup> chosen = choose(request, notes::add);
    List<RestoreChoice> choices = choices(chosen);
    List<VolumeRestore> planned =
        request.getNewName().isEmpty()
            ? replacements(choices, request)
            : List.of(newVolume(choices.getFirst(), request));
    planned.forEach(restore -> notes.describe(restore, nodeOf(restore)));
    if (!request.getStack().isEmpty()) {
      notes.explainOmissions(request.getStack(), planned);
      notes.explainFormerPaths(request.getStack(), chosen);
    }
    operation.setPhase(Phase.DOWNLOADING).getWorkBuilder().addAllRestores(planned);
  }

  /** Returns the snapshots of the volumes that the request names. */
  private List<VolumeBackup> choose(RestoreVolumeRequest request, Consumer<String> explanations)
      throws RejectedException {
    List<String> names = RestoreRequests.names(state, chooser, request);
    return chooser.choose(names, findCompanions(names, request), request, explanations);
  }

  private List<RestoreChoice> choices(List<VolumeBackup> chosen) throws RejectedException {
    RestoreRequests.checkCount(chosen.size());
    return chosen.stream().map(saved -> RestoreChoice.of(state, saved)).toList();
  }

  /**
   * Returns the copies that are restored although the request does not name them. The chosen backup
   * must suit them too, but they follow from the choice, so a trial plan finds them first.
   */
  private List<NodeVolume> findCompanions(List<String> names, RestoreVolumeRequest request)
      throws RejectedException {
    if (!request.getNewName().isEmpty()) {
      return List.of();
    }
    RestorePlanner trial = new RestorePlanner(state, context, operation.clone());
    List<VolumeBackup> chosen = chooser.choose(names, List.of(), request, trial.notes::add);
    var _ = trial.replacements(choices(chosen), request);
    return trial.companions;
  }

  private Node nodeOf(VolumeRestore restore) {
    return state.nodes().find(new NodeId(restore.getNodeId())).orElseThrow();
  }

  private VolumeRestore newVolume(RestoreChoice choice, RestoreVolumeRequest request)
      throws RejectedException {
    Node node = destinations.choose(choice, request);
    String name = request.getNewName();
    if (!Volumes.named(state, name).isEmpty()) {
      throw cannotRestore(choice.name(), "volume %s exists; choose another name".formatted(name));
    }
    VolumeBackup unrelated = choice.backup().toBuilder().clearDataId().build();
    return factory.volume(name, node.id(), unrelated, Optional.empty());
  }

  private List<VolumeRestore> replacements(
      List<RestoreChoice> choices, RestoreVolumeRequest request) throws RejectedException {
    Map<RestoreChoice, Node> placed = new LinkedHashMap<>();
    for (RestoreChoice choice : choices) {
      if (VolumeRestores.isLost(state, choice.home())
          && choices.stream().filter(other -> other.name().equals(choice.name())).count() > 1) {
        notes.add(
            "Node %1$s is lost, so its copy of volume %2$s is not restored. To get it, run 'swarm volume restore --from %3$s --node NODE %2$s'."
                .formatted(
                    choice.backup().getNodeName(), choice.name(), choice.backup().getNodeId()));
        continue;
      }
      Node node = destinations.choose(choice, request);
      placed.put(choice, node);
      addChosen(choice, node);
    }
    if (placed.isEmpty()) {
      throw cannotRestore(choices.getFirst().name(), "its nodes are lost; choose one with --from");
    }
    for (Map.Entry<RestoreChoice, Node> entry : placed.entrySet()) {
      addCompanions(entry.getKey(), entry.getValue());
    }
    return List.copyOf(restores.values());
  }

  private void addChosen(RestoreChoice choice, Node node) throws RejectedException {
    add(
        switch (TaskData.named(choice.name())) {
          case TaskData.HostPath(String path) ->
              factory.path(path, choice.home(), node.id(), Optional.of(choice.backup()));
          case TaskData.Volume(String volume) ->
              factory.volume(volume, node.id(), choice.backup(), choice.source());
        },
        choice);
    notes.explainName(choice);
    notes.explainPlacement(choice, node);
  }

  private void addCompanions(RestoreChoice choice, Node node) throws RejectedException {
    for (PathCopy other : choice.group().paths()) {
      if (!restores.containsKey(NodeVolume.id(other.path(), node.id()))) {
        addCompanionPath(other, choice, node);
      }
    }
    for (NodeVolume other : groupOf(choice, node)) {
      if (!restores.containsKey(NodeVolume.id(other.name(), node.id()))) {
        addCompanionVolume(other, choice, node);
      }
    }
  }

  private void add(VolumeRestore restore, RestoreChoice cause) throws RejectedException {
    String name = restore.getName();
    Node node = nodeOf(restore);
    Optional<String> obstacle = destinations.obstacle(restore, node, cause.home());
    if (obstacle.isPresent()) {
      throw cannotRestore(cause.name(), obstacle.get());
    }
    boolean succeededTwice =
        !restore.getSourceNodeId().isEmpty()
            && restores.values().stream()
                .filter(one -> one.getName().equals(name))
                .anyMatch(one -> one.getSourceNodeId().equals(restore.getSourceNodeId()));
    if (succeededTwice || restores.put(NodeVolume.id(name, node.id()), restore) != null) {
      throw cannotRestore(name, "it would be restored twice; name fewer volumes, or use --node");
    }
  }

  private Collection<NodeVolume> groupOf(RestoreChoice choice, Node node) {
    Map<String, NodeVolume> copies = interrupted(choice.name(), node.id());
    for (NodeVolume other : BackupCoverage.withData(state)) {
      if (choice.isRecorded()
          && other.node().equals(choice.home())
          && choice.group().volumes().contains(other.name())) {
        copies.put(other.name(), other);
      }
    }
    return copies.values();
  }

  /**
   * Returns the volumes that an unfinished restore installs together with this one. They come from
   * its record, because the failed restore may have moved or removed the records of their copies.
   */
  private Map<String, NodeVolume> interrupted(String name, NodeId node) {
    Map<String, NodeVolume> copies = new TreeMap<>();
    UnfinishedInstalls.find(state, name, node).stream()
        .flatMap(install -> install.getGroupList().stream())
        .forEach(other -> copies.put(other, nearestCopy(other, node)));
    return copies;
  }

  /** Prefers the node's own copy to a single volume's copy on another node. */
  private NodeVolume nearestCopy(String name, NodeId node) {
    return Volumes.withData(state, name).stream()
        .filter(copy -> copy.node().equals(node) || Volumes.isSingle(state, name))
        .min(Comparator.comparing(copy -> !copy.node().equals(node)))
        .orElse(NodeVolume.of(name, node));
  }

  /**
   * Decides about another volume of the group. A usable copy on the destination keeps its data. An
   * unusable copy, or one on a lost node, is restored from the same backup if possible. Rejects the
   * restore if the copy is on another node that is not lost.
   */
  private void addCompanionVolume(NodeVolume other, RestoreChoice cause, Node node)
      throws RejectedException {
    boolean stays = other.node().equals(node.id());
    if (stays
        && !other.isUnresolved()
        && CopyUse.START.obstacle(state, other.name(), node.id()).isEmpty()) {
      notes.add(
          "The same tasks use volume %s, which keeps its present data.".formatted(other.name()));
      return;
    }
    if (!stays && !VolumeRestores.isLost(state, other.node())) {
      throw cannotRestore(
          cause.backup().getName(),
          "its tasks also use volume %s on node %s; restore it there, and then use 'swarm volume move'"
              .formatted(other.name(), state.nodeName(other.node())));
    }
    Optional<VolumeBackup> saved = chooser.savedWith(cause.backup(), other);
    if (!stays || saved.isPresent()) {
      VolumeBackup backup = saved.orElse(VolumeBackup.getDefaultInstance());
      add(factory.volume(other.name(), node.id(), backup, Optional.of(other)), cause);
      saved.ifPresent(_ -> companions.add(other));
    }
  }

  /**
   * Decides about a host path of the group. The path is restored too if it leaves a lost node, or
   * if its tasks wait for a restore and it has a backup. Otherwise it keeps its data.
   */
  private void addCompanionPath(PathCopy other, RestoreChoice cause, Node node)
      throws RejectedException {
    NodeVolume copy = NodeVolume.of(other.path(), other.node());
    Optional<VolumeBackup> saved =
        other.isSaved() ? chooser.savedWith(cause.backup(), copy) : Optional.empty();
    // A path without a label may be a log directory on every node, so it never prevents a restore.
    boolean leaves =
        !other.node().equals(node.id())
            && (other.isRequired()
                || PathRestores.obstacle(state, other.path(), other.node(), node.id()).isEmpty());
    if (leaves
        || (saved.isPresent() && HeldPaths.obstacle(state, other.path(), node.id()).isPresent())) {
      add(factory.path(other.path(), other.node(), node.id(), saved), cause);
      saved.ifPresent(_ -> companions.add(copy));
    } else {
      notes.add(
          "The same tasks use host path %s, which keeps its present data on node %s."
              .formatted(other.path(), node.name()));
    }
  }
}
