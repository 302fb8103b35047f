package dev.swarm.compose.project;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.swarm.compose.sync.FileRestarts;
import dev.swarm.compose.sync.SourceVolume;
import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.core.model.spec.ProjectDefault;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.SlowStart;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.StackPlan;
import docker.swarmkit.v1.ServiceSpec;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Says in a few words what a deploy does to a service. */
public final class ServiceChanges {
  /** The Compose file's words for the fields that have another name there. */
  private static final Map<String, String> WORDS =
      Map.ofEntries(
          Map.entry("env", "environment"),
          Map.entry("args", "command"),
          Map.entry("command", "entrypoint"),
          Map.entry("dir", "working_dir"),
          Map.entry("mounts", "volumes"),
          Map.entry("configs", "files"),
          Map.entry("secrets", "files"),
          Map.entry("hosts", "extra_hosts"),
          Map.entry("log_driver", "logging"),
          Map.entry("force_update", "new tasks"),
          Map.entry("annotations", "labels"),
          Map.entry("endpoint", "ports"),
          Map.entry("replicated", "replicas"));

  private ServiceChanges() {}

  /** {@code volumes} are the existing volumes of its writable bind mounts. */
  static String describe(StackPlan.Service service, List<SourceVolume> volumes) {
    if (!service.hasBefore() || !service.hasAfter()) {
      return service.hasAfter() ? "created" : "removed";
    }
    Set<String> changes = fields(service);
    if (volumes.stream().anyMatch(SourceVolume::changesDirectories)) {
      changes.add("directory permissions sent");
    }
    count(volumes.stream().mapToInt(SourceVolume::sentFiles).sum(), "sent", changes);
    count(volumes.stream().mapToInt(SourceVolume::deletedFiles).sum(), "deleted", changes);
    volumes.stream()
        .filter(SourceVolume::isReplaced)
        .forEach(volume -> changes.add(volume.shown() + " replaced"));
    if (volumes.stream().anyMatch(SourceVolume::isChanged)
        && service.getBefore().getTask().equals(service.getAfter().getTask())) {
      changes.add("not restarted");
    }
    if (!changes.isEmpty()) {
      return "updated (" + String.join(", ", changes) + ")";
    }
    if (service.getAfter().hasReplicatedJob() && Schedule.runsOnChange(service.getAfter())) {
      return "runs again";
    }
    List<String> different =
        volumes.stream().filter(SourceVolume::differs).map(SourceVolume::shown).toList();
    return different.isEmpty()
        ? "unchanged"
        : "not updated (keeps its own version of " + String.join(", ", different) + ")";
  }

  /** Names the settings in which a service that exists before and after a deploy changes. */
  public static Set<String> fields(StackPlan.Service service) {
    Set<String> changes = new LinkedHashSet<>();
    if (service.getAction() != DeployStep.Action.UNCHANGED) {
      // A service that an earlier release deployed lacks the default update settings. Getting them
      // is not listed as a change, because the file has not changed.
      ServiceSpec before =
          ProjectDefault.in(service.getBefore()).isEmpty()
              ? ProjectDefault.apply(service.getBefore(), ProjectDefault.in(service.getAfter()))
              : service.getBefore();
      compare(withoutImageLabel(before), withoutImageLabel(service.getAfter()), changes);
    }
    return changes;
  }

  private static void count(int files, String verb, Set<String> changes) {
    if (files > 0) {
      changes.add(files + (files == 1 ? " file " : " files ") + verb);
    }
  }

  private static ServiceSpec withoutImageLabel(ServiceSpec spec) {
    ServiceSpec.Builder result = spec.toBuilder();
    result
        .getAnnotationsBuilder()
        .removeLabels(StackNamespace.IMAGE_LABEL)
        .removeLabels(ExecLabels.CONTAINER_NAME)
        .removeLabels(SlowStart.LABEL)
        .removeLabels(ProjectLabels.TAG)
        .removeLabels(ProjectLabels.STOPPED)
        .removeLabels(ProjectLabels.RECREATED)
        .removeLabels(ProjectLabels.PULLED);
    spec.getAnnotations().getLabelsMap().keySet().stream()
        .filter(label -> label.startsWith(FileRestarts.LABEL_PREFIX))
        .forEach(result.getAnnotationsBuilder()::removeLabels);
    return result.build();
  }

  private static void compare(Message before, Message after, Set<String> changes) {
    for (FieldDescriptor field : before.getDescriptorForType().getFields()) {
      Object old = before.getField(field);
      Object next = after.getField(field);
      if (old.equals(next)) {
        continue;
      }
      if (field.getName().matches("task|container")) {
        compare((Message) old, (Message) next, changes);
      } else {
        changes.add(WORDS.getOrDefault(field.getName(), field.getName()));
      }
    }
  }
}
