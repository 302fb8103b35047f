package dev.swarm.compose.project;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.compose.file.ComposeProfiles;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.ServiceSelection;
import dev.swarm.compose.file.VolumesFrom;
import dev.swarm.compose.mount.AnonymousVolumes;
import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlWriter;
import dev.swarm.core.operation.deploy.StackNamespace;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Answers the {@code swarm compose} commands' questions about a project's files. */
public final class ProjectOutline {
  private final ComposeProject project;
  private final StackNamespace stack;

  public ProjectOutline(ComposeProject project) {
    this.project = project;
    stack = project.namespace();
  }

  /** Whether any profile has the service. */
  public boolean declares(String service) {
    return project.allServices().has(service);
  }

  /** Returns the services, and all that a link or {@code restart: true} restarts with them. */
  public Set<String> restartedWith(List<String> services) {

    Set<String> all = new LinkedHashSet<>(services);
    for (Deque<String> open = new ArrayDeque<>(all); !open.isEmpty(); ) {
      String name = open.remove();
      for (String other : project.serviceNames()) {
        Mapping dependencies = project.services().child(other).child("depends_on");
        if (dependencies.child(name).on("restart") && all.add(other)) {
          open.add(other);
        }
      }
    }
    return all;
  }

  /** Returns the selected services, and the dependents that restart with them. */
  public Set<String> restarted() {
    ServiceSelection selection = project.selection();
    return selection.withDependencies()
        ? restartedWith(List.copyOf(selection.all()))
        : selection.all();
  }

  /** Selects the volumes that {@code down --volumes} deletes with some of the deployed services. */
  public Predicate<String> volumesOnlyOf(Collection<String> services, List<ServiceSpec> deployed) {
    Mapping declared = project.whole().child("volumes");
    Set<String> named =
        services.stream()
            .flatMap(name -> project.allServices().child(name).mappings("volumes").stream())
            .flatMap(mount -> mount.text("source").stream())
            .filter(key -> declared.names().contains(key) && !declared.child(key).on("external"))
            .map(key -> ComposeValues.name(stack, key, declared.child(key)))
            .collect(Collectors.toCollection(HashSet::new));
    List<ServiceSpec> removed = new ArrayList<>();
    for (ServiceSpec service : deployed) {
      if (services.contains(stack.descope(service.getAnnotations().getName()))) {
        removed.add(service);
      } else {
        service
            .getTask()
            .getContainer()
            .getMountsList()
            .forEach(mount -> named.remove(mount.getSource()));
      }
    }
    return volume -> named.contains(volume) || isAnonymousVolume(removed, volume);
  }

  /** Whether a replica of one of the services keeps an anonymous volume in {@code volume}. */
  private static boolean isAnonymousVolume(List<ServiceSpec> services, String volume) {
    return services.stream().anyMatch(service -> AnonymousVolumes.isOf(service, volume));
  }

  /**
   * Lists the {@code images} or {@code profiles}, or the keys of a section such as {@code volumes}.
   */
  public List<String> list(String kind) {
    Mapping services = selected().child("services");
    return switch (kind) {
      case "images" ->
          services.names().stream()
              .map(name -> services.child(name).text("image").orElse(stack.name() + "-" + name))
              .toList();
      case "profiles" ->
          project.allServices().children().stream()
              .flatMap(service -> ComposeProfiles.namesOf(service).stream())
              .distinct()
              .sorted()
              .toList();
      default -> List.copyOf(selected().child(kind).names());
    };
  }

  /** Prints the project with its selected services. */
  public String yaml() {
    return project.withTree(selected()).yaml();
  }

  /** Like {@link #yaml}, which also escapes dollar signs. */
  public String json() {
    return new ObjectMapper()
            .valueToTree(YamlWriter.plain(VolumesFrom.asWritten(selected())))
            .toPrettyString()
            .replace("$", "$$")
        + "\n";
  }

  private Mapping selected() {
    return project.tree().edit("services", all -> all.retain(project.selection().all()::contains));
  }
}
