package dev.swarm.compose.mount;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.StackPlan;
import docker.swarmkit.v1.ServiceSpec;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which files that are mounted without {@code :ro} stay read-only configs. The others
 * become volumes, which tie their users to one node.
 */
public final class WritableFiles {
  private final Map<Path, String> readOnly = new TreeMap<>();
  private final Map<Path, Set<String>> candidates = new TreeMap<>();
  private final Set<String> marked = new HashSet<>();
  private final LocalBinds local;

  /** {@code existing} are the names of all volumes. */
  public WritableFiles(
      ComposeProject project,
      StackNamespace stack,
      Map<String, ServiceSpec> deployed,
      Set<String> existing,
      ProjectOptions options) {
    local = new LocalBinds(project, stack, Set.of(), existing);
    for (String name : project.allServices().names()) {
      Mapping service = project.allServices().child(name);
      for (Mapping mount : service.mappings("volumes")) {
        Path file = local.source(mount).filter(local::isFile).orElse(null);
        if (file == null || existing.contains(local.volumeName(file))) {
          continue;
        }
        candidates.computeIfAbsent(file, key -> new HashSet<>()).add(stack.scope(name));
        if (options.send().contains(file)) {
          continue;
        }
        Mapping deploy = service.child("deploy");
        ServiceSpec old = deployed.get(stack.scope(name));
        if (deploy.text("mode").orElse("").startsWith("global")
            || deploy.number("replicas").orElseGet(() -> service.number("scale").orElse(1L)) > 1) {
          readOnly.put(file, name + " runs on several nodes");
        } else if (old != null && !mount.on("read_only") && hasReadOnlyFiles(old)) {
          marked.add(stack.scope(name));
          readOnly.put(file, name + " was deployed that way");
        }
      }
    }
  }

  /**
   * Whether the deployed service gets its writable files as read-only configs, as earlier versions
   * did for every file. They stay configs, because a volume could move the service to another node.
   */
  private static boolean hasReadOnlyFiles(ServiceSpec service) {
    return !ProjectLabels.isProject(service.getAnnotations())
        || service.getAnnotations().containsLabels(ProjectLabels.READ_ONLY_FILES);
  }

  public Set<Path> readOnly() {
    return readOnly.keySet();
  }

  /** Returns the full names of the services that need {@link ProjectLabels#READ_ONLY_FILES}. */
  public Set<String> marked() {
    return marked;
  }

  /** Gives up the new volumes for which a plan has no place. Returns whether there were any. */
  public boolean giveUpUnplaced(StackPlan plan, Predicate<String> canCreate) {
    int before = readOnly.size();
    Set<String> planned =
        plan.getServicesList().stream().map(StackPlan.Service::getName).collect(Collectors.toSet());
    candidates.forEach((file, users) -> {
      if (!Collections.disjoint(users, planned) || plan.getPrediction().getErrorsCount() > 0) {
        if (!canCreate.test(local.volumeName(file))
            || plan.getPrediction().getPendingList().stream()
                .anyMatch(task -> users.contains(task.getService()))) {
          readOnly.putIfAbsent(file, "no node can keep it for all its services");
        }
      }
    });
    return readOnly.size() > before;
  }

  public List<String> warnings() {
    return readOnly.entrySet().stream()
        .map(each ->
            "%1$s: tasks cannot change this file permanently, because %2$s. Add \":ro\", or pass --send %1$s to keep it in a volume on one node."
                .formatted(local.shown(each.getKey()), each.getValue()))
        .toList();
  }
}
