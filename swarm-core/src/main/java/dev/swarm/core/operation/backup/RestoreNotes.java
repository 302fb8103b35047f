package dev.swarm.core.operation.backup;

import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeRestore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains a restore's plan to the operator, in the notes of its operation. */
record RestoreNotes(Snapshot state, BackupChooser chooser, BackupOperation.Builder operation) {

  void add(String note) {
    BackupSteps.note(operation, note);
  }

  void describe(VolumeRestore restore, Node node) {
    if (restore.hasBackup()) {
      add(describeSaved(restore, node));
    } else {
      add(
          switch (TaskData.named(restore.getName())) {
            case TaskData.HostPath _ -> PathRestores.describeUnsaved(state, restore, node);
            case TaskData.Volume _ -> describeUnsaved(restore, node);
          });
    }
  }

  private String describeSaved(VolumeRestore restore, Node node) {
    VolumeBackup backup = restore.getBackup();
    Instant taken = BackupChooser.time(backup.getTakenAt());
    Instant now = Durations.toJava(operation.getStartedAt());
    String restoring =
        "Restoring %s on node %s from the backup of %s"
            .formatted(HostData.describe(restore.getName()), node.name(), taken);
    List<String> sentences = new ArrayList<>();
    if (BackupDates.isFuture(taken, now)) {
      sentences.add(restoring + ". Warning: that date is in the future, so its age is unknown.");
    } else {
      String age = DurationAndSizeFormatter.time(Duration.between(taken, now).abs());
      sentences.add("%s, which is %s old.".formatted(restoring, age));
    }
    chooser
        .formerPath(backup)
        .filter(path -> !path.equals(restore.getName()))
        .ifPresent(path -> sentences.add("The path was then at %s.".formatted(path)));
    if (backup.getRejected()) {
      sentences.add("That backup is of a copy that 'swarm volume resolve' has rejected.");
    }
    if (backup.getLacksEarlierData()) {
      sentences.add(
          "That backup lacks the earlier data; see 'swarm backup ls %s'."
              .formatted(backup.getName()));
    }
    if (backup.getMode() == VolumeBackup.Mode.LIVE) {
      sentences.add("That backup is live, so its files may be from different instants.");
    }
    chooser.warning(backup).ifPresent(sentences::add);
    return String.join(" ", sentences);
  }

  private String describeUnsaved(VolumeRestore restore, Node node) {
    if (RestoredCopies.isDispensable(state, restore)) {
      return "Volume %s is not backed up, so it starts empty.".formatted(restore.getName());
    }
    String how = node.runsDaemon() ? "without its data" : "with any data that the node has";
    return "Volume %1$s has no backup, so its tasks wait. To start them %3$s, run 'swarm volume resolve --keep %2$s %1$s'."
        .formatted(restore.getName(), NodeNames.argument(state, node.id()), how);
  }

  void explainName(RestoreChoice choice) {
    if (!choice.name().equals(choice.backup().getName())) {
      add(
          "Volume %s has replaced the anonymous volume %s, so it gets the data."
              .formatted(choice.name(), choice.backup().getName()));
    } else if (StackVolumes.isAnonymous(choice.name())
        && Volumes.users(state, choice.name()).isEmpty()) {
      add(
          "No service mounts the anonymous volume %s. The next 'swarm compose up' that creates its service uses it."
              .formatted(choice.name()));
    }
  }

  void explainOmissions(String stack, List<VolumeRestore> restores) {
    Set<String> replaced =
        restores.stream()
            .map(one -> NodeVolume.id(one.getName(), new NodeId(one.getSourceNodeId())))
            .collect(Collectors.toSet());
    for (PathCopy copy : PathCoverage.all(state)) {
      if (!replaced.contains(NodeVolume.id(copy.path(), copy.node()))
          && copy.stacks().contains(stack)) {
        add(
            "Host path %s on node %s is not restored, and keeps its present data."
                .formatted(copy.path(), state.nodeName(copy.node())));
      }
    }
    for (NodeVolume copy : BackupCoverage.withData(state)) {
      if (!replaced.contains(copy.id())
          && StackVolumes.stacksOf(state, copy.name()).contains(stack)) {
        add(
            "Volume %s on node %s is not restored, and keeps its present data."
                .formatted(copy.name(), state.nodeName(copy.node())));
      }
    }
  }

  /** Names the paths that the stack had in the chosen backup, and that are not restored. */
  void explainFormerPaths(String stack, List<VolumeBackup> chosen) {
    List<String> present =
        PathCoverage.all(state).stream()
            .filter(copy -> !copy.services().isEmpty())
            .map(PathCopy::path)
            .toList();
    for (VolumeBackup other : chooser.savedBeside(chosen)) {
      if (TaskData.named(other.getName()) instanceof TaskData.HostPath
          && other.getStacksList().contains(stack)
          && !present.contains(other.getName())) {
        add(
            "That backup also has host path %1$s, which the stack no longer uses. To get its files, run 'swarm volume restore --at %2$s --as NAME %1$s'."
                .formatted(
                    other.getName(),
                    BackupChooser.time(chooser.goodBefore(other).orElse(other).getTakenAt())));
      }
    }
  }

  void explainPlacement(RestoreChoice choice, Node node) {
    Stream<Service> users =
        Stream.concat(
            Volumes.users(state, choice.name()).stream().map(VolumeUsers.User::service),
            choice.group().paths().stream().flatMap(copy -> copy.services().stream()));
    for (Service service : users.toList()) {
      Optional<String> unmet = Filters.unmet(node, service.template().policy());
      if (unmet.isPresent()) {
        add(
            "Service %s cannot start until you change its placement: node %s does not meet %s."
                .formatted(service.name(), node.name(), unmet.get()));
      }
    }
    if (!node.isActive()) {
      add("No task starts on node %s until you make it active.".formatted(node.name()));
    }
  }
}
