package dev.swarm.compose.takeover;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.local.SourceMessages;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectFile;
import dev.swarm.compose.mount.ProjectMode;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.project.CheckoutNotices;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.compose.project.ServiceChanges;
import dev.swarm.compose.sync.CheckoutComparison;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ProjectState;
import dev.swarm.v1.StackPlan;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Compares the checkout that Docker Compose will start with what the swarm runs. */
final class EjectedDifferences {
  private final List<String> notes = new ArrayList<>();
  private final List<String> losses = new ArrayList<>();
  private final List<String> onlyInSwarm = new ArrayList<>();

  EjectedDifferences(
      ComposeProject project,
      StackNamespace stack,
      List<ServiceSpec> services,
      ProjectState state,
      List<Path> copied,
      ProjectCluster cluster)
      throws IOException {
    CheckoutComparison comparison =
        new CheckoutComparison(project, stack, state, services, List.of());
    for (ServiceSpec service : services) {
      String name = stack.descope(service.getAnnotations().getName());
      if (!project.allServices().has(name) && !ProjectLabels.isRun(service)) {
        add(name, "lacks the service", true, comparison);
      }
    }
    if (services.isEmpty()) {
      return;
    }
    try {
      for (StackPlan.Service service : plan(project, stack, copied, cluster).getServicesList()) {
        if (service.hasBefore() && service.hasAfter()) {
          compare(stack.descope(service.getName()), service, comparison);
        }
      }
    } catch (ComposeError e) {
      notes.add(
          "Docker Compose may start another version than the swarm runs, because this checkout"
              + " cannot be compared: "
              + Reason.of(e));
    }
  }

  private static StackPlan plan(
      ComposeProject project, StackNamespace stack, List<Path> copied, ProjectCluster cluster)
      throws IOException {
    // Skips the local edits to the sources that have volumes, because the eject replaces those
    // sources with the volumes' files.
    return new ProjectDeploy(
            project,
            DeployRequest.newBuilder().setStack(stack.name()).build(),
            new ImageLookups(image -> ImageLookup.getDefaultInstance(), image -> ""),
            ResolveImage.NEVER,
            new ProjectOptions(false, false, List.of(), copied),
            ProjectMode.STORED,
            cluster)
        .plan();
  }

  private void compare(String name, StackPlan.Service service, CheckoutComparison comparison) {
    String ran = ProjectControl.tagOf(service.getBefore());
    String named = ProjectControl.tagOf(service.getAfter());
    if (isBuilt(service.getBefore()) != isBuilt(service.getAfter())
        || (!isBuilt(service.getBefore()) && !ran.equals(named))) {
      add(name, "has image %s instead of %s".formatted(named, ran), true, comparison);
    }
    Set<String> lost = dataOf(service.getBefore());
    lost.removeAll(dataOf(service.getAfter()));
    if (!lost.isEmpty()) {
      add(name, "does not mount " + SourceMessages.abridged(lost), true, comparison);
    }
    Set<String> changes =
        CheckoutNotices.withoutStopAndPull(service, ServiceChanges.fields(service));
    if (compareFiles(name, service, comparison)) {
      changes.remove("files");
    }
    changes.removeAll(Set.of("image", "placement", "new tasks", lost.isEmpty() ? "" : "volumes"));
    if (!changes.isEmpty()) {
      add(name, "differs in its " + String.join(", ", changes), false, comparison);
    }
  }

  /** Names the deployed files that differ here, and returns whether there are any. */
  private boolean compareFiles(
      String name, StackPlan.Service service, CheckoutComparison comparison) {
    List<ProjectFile> local = comparison.filesOf(service.getAfter());
    Set<String> different = new TreeSet<>();
    for (ProjectFile file : comparison.running(name)) {
      if (local.stream()
          .anyMatch(each -> each.name().equals(file.name()) && each.id().equals(file.id()))) {
        continue;
      }
      String shown = comparison.shown(file.path());
      different.add(shown);
      if (comparison.isBehind(name, file.name()) && comparison.isIgnored(file)) {
        String target = file.target().getName();
        onlyInSwarm.add(
            "only the swarm has the deployed version of %1$s, which git ignores; save it with 'swarm compose exec -T %2$s cat %3$s >%1$s', or discard it with 'swarm compose up --send %1$s'"
                .formatted(
                    shown,
                    name,
                    target.startsWith("/") || !file.secret() ? target : "/run/secrets/" + target));
      }
    }
    if (!different.isEmpty()) {
      add(name, "differs in " + SourceMessages.abridged(different), false, comparison);
    }
    return !different.isEmpty();
  }

  /**
   * Whether the service runs a pushed image that was not adopted. An ejection points the local tag
   * of such an image to the version that ran.
   */
  private static boolean isBuilt(ServiceSpec service) {
    return PushedReference.isPushed(service.getTask().getContainer().getImage())
        && !service.getAnnotations().containsLabels(ProjectLabels.TAG);
  }

  private static Set<String> dataOf(ServiceSpec service) {
    return service.getTask().getContainer().getMountsList().stream()
        .filter(mount -> !mount.getReadonly() && !mount.getSource().isEmpty())
        .map(mount ->
            ProjectLabels.isAnonymous(mount)
                ? "the anonymous volume at " + mount.getTarget()
                : HostData.describe(mount.getSource()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Records a difference. It is a loss only if it concerns the image or the data, and another
   * checkout has deployed the service since. Otherwise it counts as the user's own edit, and gets a
   * note.
   */
  private void add(
      String name, String difference, boolean concernsData, CheckoutComparison comparison) {
    if (concernsData && comparison.isBehind(name, CheckoutComparison.DEFINITION)) {
      losses.add(
          "for service %s, which %s has deployed since, this checkout %s"
              .formatted(name, comparison.describeLater(name), difference));
    } else {
      notes.add(
          "%s: Docker Compose starts this checkout's version, which %s"
              .formatted(name, difference));
    }
  }

  /**
   * Describes the differences that would separate another checkout's deploy from its image or its
   * data.
   */
  List<String> losses() {
    return losses;
  }

  /** Describes the files that the eject would delete with the stack, and how to keep each. */
  List<String> onlyInSwarm() {
    return onlyInSwarm;
  }

  List<String> notes() {
    return notes;
  }
}
