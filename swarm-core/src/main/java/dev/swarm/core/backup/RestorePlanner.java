package dev.swarm.core.backup;

import dev.swarm.core.Sha256;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.node.NodeQueries;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.move.VolumeControl;
import dev.swarm.core.move.VolumeGroup;
import dev.swarm.core.placement.Filters;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.plan.Rejection.RejectedException;
import dev.swarm.core.spec.HostData;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.text.DurationAndSizeFormatter;
import dev.swarm.core.volume.CopyUse;
import dev.swarm.core.volume.HeldPaths;
import dev.swarm.core.volume.UnfinishedInstalls;
import dev.swarm.core.volume.VolumeMarks;
import dev.swarm.core.volume.Volumes;
import dev.swarm.core.wire.VolumeProtocol;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides on which node each restored volume is installed, and which others must come with it. */
final class RestorePlanner {
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final int KEPT_NAME_CHARS_MAX = 220;

  /** Each copy's install record lists the others, and all must fit in one Raft entry. */
  private static final int COPIES_MAX = 80;

  private final Snapshot state;
  private final Decision.Context context;
  private final BackupChooser chooser;

  /** The node that takes each group of a lost node, by the ID of the group's first copy. */
  private final Map<String, NodeId> refuges = new HashMap<>();

  /** A chosen snapshot, and the copy on {@code home} that it succeeds. */
  private record Choice(
      String name, VolumeBackup backup, Optional<NodeVolume> source, NodeId home, DataGroup group) {
    /** Whether the swarm still has a record of the data. */
    boolean isRecorded() {
      return source.isPresent() || !group.paths().isEmpty();
    }
  }

  RestorePlanner(Snapshot state, Decision.Context context) {
    this.state = state;
    this.context = context;
    chooser = new BackupChooser(state);
  }

  void plan(RestoreVolumeRequest request, BackupOperation.Builder operation)
      throws RejectedException {
    List<VolumeBackup> chosen =
        chooser.choose(names(request), request, note -> BackupSteps.note(operation, note));
    checkCount(chosen.size());
    List<Choice> choices = chosen.stream().map(this::choice).toList();
    List<VolumeRestore> restores =
        request.getNewName().isEmpty()
            ? replacements(choices, request, operation)
            : List.of(newVolume(choices.getFirst(), request));
    for (VolumeRestore restore : restores) {
      BackupSteps.note(operation, describe(restore, nodeOf(restore)));
    }
    if (!request.getStack().isEmpty()) {
      explainOmissions(request.getStack(), restores, operation);
    }
    operation.setPhase(Phase.DOWNLOADING).getWorkBuilder().addAllRestores(restores);
  }

  /** Checks a request, and returns the volumes that it asks for. */
  private List<String> names(RestoreVolumeRequest request) throws RejectedException {
    boolean ofStack = !request.getStack().isEmpty();
    boolean several = request.getNamesCount() > 0;
    if (ofStack || several) {
      Refuse.ifPresent(
          Checks.refuseIf(
              (ofStack && several) || !request.getName().isEmpty(),
              "a restore takes only one of a name, several names and a stack"));
      Refuse.ifPresent(
          Checks.refuseIf(!request.getNewName().isEmpty(), "--as takes only one volume"));
      if (state.featureLevel() < FeatureLevel.PROJECT_STATE) {
        throw new RejectedException(
            Refuse.precondition(
                "restoring several volumes needs feature level %d, but the swarm is at level %d: upgrade all managers"
                    .formatted(FeatureLevel.PROJECT_STATE, state.featureLevel())));
      }
    }
    if (ofStack) {
      List<String> names = chooser.volumesOfStack(request);
      if (names.isEmpty()) {
        throw new RejectedException(
            Refuse.missing(
                "no volume of stack %s has such a backup; see 'swarm backup ls', and name the volumes"
                    .formatted(request.getStack())));
      }
      return names;
    }
    List<String> names = several ? request.getNamesList() : List.of(request.getName());
    checkCount(names.size());
    Refuse.ifPresent(
        Checks.each(
            request.getNewName().isEmpty()
                ? names.stream().filter(name -> !HostData.isPath(name)).toList()
                : List.of(request.getNewName()),
            name -> VolumeProtocol.nameProblem(name).map(Refuse::invalid)));
    return names.stream().map(name -> PathCoverage.nameInBackups(state, name)).distinct().toList();
  }

  private static void checkCount(int copies) throws RejectedException {
    Refuse.ifPresent(Checks.range(copies, 1, COPIES_MAX, "the number of volumes in one restore"));
  }

  private Choice choice(VolumeBackup saved) {
    String name = StackVolumes.presentName(state, saved.getName());
    Optional<NodeVolume> source = source(saved.toBuilder().setName(name).build());
    NodeId home =
        HostData.isPath(name)
            ? PathRestores.home(state, saved)
            : source.map(NodeVolume::node).orElse(new NodeId(saved.getNodeId()));
    return new Choice(name, saved, source, home, PathRestores.group(state, name, home));
  }

  private Node destination(Choice choice, RestoreVolumeRequest request) throws RejectedException {
    Optional<NodeId> chosen =
        request.getNode().isEmpty()
            ? defaultDestination(choice)
            : Optional.of(NodeQueries.resolve(state, request.getNode()));
    refuse(
        choice.name,
        chosen.isEmpty()
            ? Optional.of("no node is available that is active and runs a current Swarm daemon")
            : VolumeGroup.nodeObstacle(state, chosen.get()));
    Node node = state.nodes().find(chosen.orElseThrow()).orElseThrow();
    if (node.description().getFeatureLevel() < FeatureLevel.BACKUPS) {
      refuse(
          choice.name,
          Optional.of(
              "node %s runs an older daemon; upgrade it, or choose another node"
                  .formatted(node.name())));
    }
    return node;
  }

  private Optional<NodeId> defaultDestination(Choice choice) {
    if (state
        .nodes()
        .find(choice.home)
        .filter(home -> !home.isDown())
        .filter(home -> choice.isRecorded() || (home.isActive() && VolumeGroup.canRestore(home)))
        .isPresent()) {
      return Optional.of(choice.home);
    }
    // Without a record of the copies, only their former node shows that they belong together.
    String group =
        choice.source.isEmpty() || !choice.group.paths().isEmpty()
            ? ""
            : choice.group.volumes().getFirst();
    return Optional.ofNullable(
        refuges.computeIfAbsent(
            NodeVolume.id(group, choice.home), key -> refuge(choice).orElse(null)));
  }

  private Optional<NodeId> refuge(Choice choice) {
    return choice.group.paths().stream().noneMatch(PathCopy::isSaved)
        ? new VolumeGroup(state, choice.group.volumes(), choice.home).refuge(context.now())
        : PathRestores.refuge(state, choice.group.paths());
  }

  private Node nodeOf(VolumeRestore restore) {
    return state.nodes().find(new NodeId(restore.getNodeId())).orElseThrow();
  }

  private VolumeRestore newVolume(Choice choice, RestoreVolumeRequest request)
      throws RejectedException {
    Node node = destination(choice, request);
    refuse(
        choice.name,
        Volumes.named(state, request.getNewName()).stream()
            .findFirst()
            .map(copy -> "volume %s exists; choose another name".formatted(copy.name())));
    return restore(
            request.getNewName(),
            node.id(),
            choice.backup.toBuilder().clearDataId().build(),
            Optional.empty())
        .build();
  }

  private List<VolumeRestore> replacements(
      List<Choice> choices, RestoreVolumeRequest request, BackupOperation.Builder operation)
      throws RejectedException {
    Map<String, VolumeRestore> restores = new LinkedHashMap<>();
    Map<Choice, Node> placed = new LinkedHashMap<>();
    for (Choice choice : choices) {
      if (VolumeRestores.isLost(state, choice.home)
          && choices.stream().filter(other -> other.name.equals(choice.name)).count() > 1) {
        BackupSteps.note(
            operation,
            "Node %1$s is lost, so its copy of volume %2$s is not restored. To get it, run 'swarm volume restore --from %1$s --node NODE %2$s'."
                .formatted(choice.backup.getNodeName(), choice.name));
        continue;
      }
      Node node = destination(choice, request);
      placed.put(choice, node);
      add(
          restores,
          HostData.isPath(choice.name)
              ? pathRestore(choice.name, choice.home, node.id(), Optional.of(choice.backup))
              : restore(choice.name, node.id(), choice.backup, choice.source).build(),
          choice);
      explainName(choice, operation);
      explainPlacement(choice, node, operation);
    }
    if (placed.isEmpty()) {
      refuse(choices.getFirst().name, Optional.of("its nodes are lost; choose one with --from"));
    }
    for (Map.Entry<Choice, Node> entry : placed.entrySet()) {
      Choice choice = entry.getKey();
      Node node = entry.getValue();
      for (PathCopy other : choice.group.paths()) {
        if (!restores.containsKey(NodeVolume.id(other.path(), node.id()))) {
          addCompanion(restores, other, choice, node, operation);
        }
      }
      for (NodeVolume other : groupOf(choice, node)) {
        Optional<VolumeRestore> companion =
            restores.containsKey(NodeVolume.id(other.name(), node.id()))
                ? Optional.empty()
                : companion(other, choice.backup, node, operation);
        if (companion.isPresent()) {
          add(restores, companion.get(), choice);
        }
      }
    }
    return List.copyOf(restores.values());
  }

  private void add(Map<String, VolumeRestore> restores, VolumeRestore restore, Choice cause)
      throws RejectedException {
    String name = restore.getName();
    Node node = nodeOf(restore);
    refuse(cause.name, obstacle(restore, node, cause.home));
    boolean succeededTwice =
        !restore.getSourceNodeId().isEmpty()
            && restores.values().stream()
                .anyMatch(
                    one ->
                        one.getName().equals(name)
                            && one.getSourceNodeId().equals(restore.getSourceNodeId()));
    if (succeededTwice || restores.put(NodeVolume.id(name, node.id()), restore) != null) {
      refuse(name, Optional.of("it would be restored twice; name fewer volumes, or use --node"));
    }
  }

  private Collection<NodeVolume> groupOf(Choice choice, Node node) {
    Map<String, NodeVolume> copies = interrupted(choice.name, node.id());
    for (NodeVolume other : BackupCoverage.withData(state)) {
      if (choice.isRecorded()
          && other.node().equals(choice.home)
          && choice.group.volumes().contains(other.name())) {
        copies.put(other.name(), other);
      }
    }
    return copies.values();
  }

  private static void refuse(String name, Optional<String> why) throws RejectedException {
    Refuse.ifPresent(
        why.map(
            text ->
                Refuse.precondition(
                    "cannot restore %s: %s".formatted(HostData.describe(name), text))));
  }

  /** Returns the copy that the restored one succeeds. */
  private Optional<NodeVolume> source(VolumeBackup backup) {
    List<NodeVolume> copies = Volumes.withData(state, backup.getName());
    return copies.stream()
        .filter(copy -> BackupCatalog.isSameCopy(backup, BackupCoverage.describe(state, copy)))
        .findFirst()
        .or(
            () ->
                copies.stream()
                    .filter(
                        copy ->
                            copy.node().value().equals(backup.getNodeId())
                                || (copies.size() == 1 && Volumes.isSingle(state, copy.name())))
                    .findFirst());
  }

  /** Returns the group of an unfinished install, which may have split or removed their records. */
  private Map<String, NodeVolume> interrupted(String name, NodeId node) {
    Map<String, NodeVolume> copies = new TreeMap<>();
    UnfinishedInstalls.find(state, name, node).stream()
        .flatMap(install -> install.getGroupList().stream())
        .forEach(
            other ->
                copies.put(
                    other,
                    Volumes.withData(state, other).stream()
                        .filter(copy -> copy.node().equals(node) || Volumes.isSingle(state, other))
                        .min(Comparator.comparing(copy -> !copy.node().equals(node)))
                        .orElse(NodeVolume.of(other, node))));
    return copies;
  }

  /** Decides about another volume of the group, which needs its data from the same instant. */
  private Optional<VolumeRestore> companion(
      NodeVolume other, VolumeBackup first, Node node, BackupOperation.Builder operation)
      throws RejectedException {
    boolean stays = other.node().equals(node.id());
    if (stays
        && !other.isUnresolved()
        && CopyUse.START.obstacle(state, other.name(), node.id()).isEmpty()) {
      BackupSteps.note(
          operation,
          "The same tasks use volume %s, which keeps its present data.".formatted(other.name()));
      return Optional.empty();
    }
    if (!stays && !VolumeRestores.isLost(state, other.node())) {
      refuse(
          first.getName(),
          Optional.of(
              "its tasks also use volume %s on node %s; restore it there, and then use 'swarm volume move'"
                  .formatted(other.name(), state.nodeName(other.node()))));
    }
    Optional<VolumeBackup> saved = chooser.savedWith(first, other);
    return stays && saved.isEmpty()
        ? Optional.empty()
        : Optional.of(
            restore(
                    other.name(),
                    node.id(),
                    saved.orElse(VolumeBackup.getDefaultInstance()),
                    Optional.of(other))
                .build());
  }

  /** A path of the group comes along from a lost node, or if its own restore is unfinished. */
  private void addCompanion(
      Map<String, VolumeRestore> restores,
      PathCopy other,
      Choice cause,
      Node node,
      BackupOperation.Builder operation)
      throws RejectedException {
    Optional<VolumeBackup> saved =
        chooser
            .savedWith(cause.backup, NodeVolume.of(other.path(), other.node()))
            .filter(unused -> other.isSaved());
    // An unsaved path may be on a shared file system, so it never prevents a restore.
    boolean leaves =
        !other.node().equals(node.id())
            && (other.isSaved()
                || PathRestores.obstacle(state, other.path(), other.node(), node.id()).isEmpty());
    if (leaves
        || (saved.isPresent() && HeldPaths.obstacle(state, other.path(), node.id()).isPresent())) {
      add(restores, pathRestore(other.path(), other.node(), node.id(), saved), cause);
    } else {
      BackupSteps.note(
          operation,
          "The same tasks use host path %s, which keeps its present data on node %s."
              .formatted(other.path(), node.name()));
    }
  }

  VolumeRestore pathRestore(String path, NodeId home, NodeId node, Optional<VolumeBackup> backup) {
    VolumeRestore.Builder restore =
        VolumeRestore.newBuilder()
            .setName(path)
            .setNodeId(node.value())
            .setSourceNodeId(home.value());
    backup.ifPresent(
        saved ->
            restore
                .setBackup(saved)
                .setKeepAs(keptName(path.substring(path.lastIndexOf('/') + 1), context.now())));
    return restore.build();
  }

  Optional<VolumeBackup> lastOf(NodeVolume copy) {
    return chooser.lastOf(copy);
  }

  /** The restored copy starts a new branch, so any other copy that turns up is a conflict. */
  VolumeRestore.Builder restore(
      String name, NodeId node, VolumeBackup backup, Optional<NodeVolume> source) {
    VolumeRestore.Builder restore =
        VolumeRestore.newBuilder().setName(name).setNodeId(node.value());
    source.ifPresent(
        copy ->
            restore
                .setSourceNodeId(copy.node().value())
                .setSourceLost(VolumeRestores.isLost(state, copy.node())));
    if (!backup.hasSnapshot()) {
      return restore;
    }
    VolumeMark old = source.map(NodeVolume::mark).orElse(VolumeMarks.NONE);
    long known = old.getDataId() != 0 ? old.getDataId() : backup.getDataId();
    long generation = Math.max(context.index(), Math.max(old.getGeneration(), old.getSent()) + 1);
    long dataId =
        known != 0
            ? known
            : (ByteBuffer.wrap(Sha256.of(context.ids().next().getBytes(StandardCharsets.UTF_8)))
                        .getLong()
                    >>> 1)
                | 1;
    return restore
        .setBackup(backup)
        .setMark(
            VolumeMark.newBuilder()
                .setDataId(dataId)
                .setGeneration(generation)
                .setBranch(generation))
        .setKeepAs(keptName(name, context.now()));
  }

  static String keptName(String name, Instant at) {
    return name.substring(0, Math.min(name.length(), KEPT_NAME_CHARS_MAX))
        + "-replaced-"
        + STAMP.format(at);
  }

  private Optional<String> obstacle(VolumeRestore restore, Node node, NodeId home) {
    String name = restore.getName();
    if (Volumes.isShared(state, name, node.id())) {
      return Optional.of("volume %s is shared on node %s".formatted(name, node.name()));
    }
    if (!restore.getSourceNodeId().equals(node.id().value())
        && UnfinishedInstalls.find(state, name, node.id()).isEmpty()
        && Volumes.find(state, name, node.id())
            .filter(copy -> copy.isLatest() && !copy.services().isEmpty())
            .isPresent()) {
      return Optional.of(
          "node %s has its own current copy of volume %s; choose another node, or use --as"
              .formatted(node.name(), name));
    }
    if (!home.equals(node.id())
        && Volumes.writers(state, NodeVolume.of(name, home)).stream()
            .anyMatch(writer -> !writer.source().equals(name))) {
      return Optional.of("the name of volume %s depends on its node; use --as".formatted(name));
    }
    return (HostData.isPath(name)
            ? PathRestores.obstacle(state, name, home, node.id())
            : VolumeRestores.drained(state, restore))
        .or(() -> OrchestrationPause.of(state).map(pause -> pause.refusal("stop tasks")))
        .or(() -> VolumeControl.busy(state, List.of(name), home, node.id()));
  }

  private void explainName(Choice choice, BackupOperation.Builder operation) {
    if (!choice.name.equals(choice.backup.getName())) {
      BackupSteps.note(
          operation,
          "Volume %s has replaced the anonymous volume %s, so it gets the data."
              .formatted(choice.name, choice.backup.getName()));
    } else if (StackVolumes.isAnonymous(choice.name)
        && Volumes.users(state, choice.name).isEmpty()) {
      BackupSteps.note(
          operation,
          "No service mounts the anonymous volume %s. The next 'swarm compose up' that creates its service uses it."
              .formatted(choice.name));
    }
  }

  private void explainOmissions(
      String stack, List<VolumeRestore> restores, BackupOperation.Builder operation) {
    Set<String> replaced =
        restores.stream()
            .map(one -> NodeVolume.id(one.getName(), new NodeId(one.getSourceNodeId())))
            .collect(Collectors.toSet());
    for (PathCopy copy : PathCoverage.all(state)) {
      if (!replaced.contains(NodeVolume.id(copy.path(), copy.node()))
          && copy.stacks().contains(stack)) {
        BackupSteps.note(
            operation,
            "Host path %s on node %s is not restored, and keeps its present data."
                .formatted(copy.path(), state.nodeName(copy.node())));
      }
    }
    for (NodeVolume copy : BackupCoverage.withData(state)) {
      if (!replaced.contains(copy.id())
          && StackVolumes.stacksOf(state, copy.name()).contains(stack)) {
        BackupSteps.note(
            operation,
            "Volume %s on node %s is not restored, and keeps its present data."
                .formatted(copy.name(), state.nodeName(copy.node())));
      }
    }
  }

  private void explainPlacement(Choice choice, Node node, BackupOperation.Builder operation) {
    Stream<Service> users =
        Stream.concat(
            Volumes.users(state, choice.name).stream().map(VolumeUsers.User::service),
            choice.group.paths().stream().flatMap(copy -> copy.services().stream()));
    for (Service service : users.toList()) {
      Filters.unmet(node, service.template().policy())
          .ifPresent(
              unmet ->
                  BackupSteps.note(
                      operation,
                      "Service %s cannot start until you change its placement: node %s does not meet %s."
                          .formatted(service.name(), node.name(), unmet)));
    }
    if (!node.isActive()) {
      BackupSteps.note(
          operation, "No task starts on node %s until you make it active.".formatted(node.name()));
    }
  }

  String describe(VolumeRestore restore, Node node) {
    if (!restore.hasBackup() && HostData.isPath(restore.getName())) {
      return PathRestores.describeUnsaved(state, restore, node);
    }
    if (!restore.hasBackup()) {
      return VolumeRestores.isDispensable(state, restore)
          ? "Volume %s is not backed up, so it starts empty.".formatted(restore.getName())
          : "Volume %1$s has no backup, so its tasks wait. To start them %3$s, run 'swarm volume resolve --keep %2$s %1$s'."
              .formatted(
                  restore.getName(),
                  node.name(),
                  VolumeGroup.runsDaemon(node)
                      ? "without its data"
                      : "with any data that the node has");
    }
    Instant taken = BackupChooser.time(restore.getBackup().getTakenAt());
    return "Restoring %s on node %s from the backup of %s, which is %s old.%s%s"
        .formatted(
            HostData.describe(restore.getName()),
            node.name(),
            taken,
            DurationAndSizeFormatter.time(Duration.between(taken, context.now()).abs()),
            restore.getBackup().getLacksEarlierData()
                ? " Its tasks had started without their earlier data; see 'swarm backup ls %s'."
                    .formatted(restore.getBackup().getName())
                : "",
            chooser.warning(restore.getBackup()).map(text -> " " + text).orElse(""));
  }
}
