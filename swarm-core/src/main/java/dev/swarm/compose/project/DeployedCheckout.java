package dev.swarm.compose.project;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.InPlaceFiles;
import dev.swarm.compose.file.PullSchedule;
import dev.swarm.compose.file.ServiceSelection;
import dev.swarm.compose.mount.KeptFiles;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectBinds;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectMode;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.sync.CheckoutComparison;
import dev.swarm.compose.sync.CheckoutUpdate;
import dev.swarm.compose.sync.ProjectVolumes;
import dev.swarm.compose.sync.SourceVolume;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Applies a {@link CheckoutComparison} to one deploy: what it leaves out, warns of and records. */
final class DeployedCheckout {
  private final StackNamespace stack;
  private final CheckoutComparison comparison;
  private final ComposeProject project;
  private final KeptFiles kept;
  private final Set<String> keptDependencies = new TreeSet<>();
  private final boolean forJob;
  private final boolean confirmed;

  /** {@code deployed} has the stack's services by their full names. */
  DeployedCheckout(
      ProjectOrigin origin,
      StackNamespace stack,
      Map<String, ServiceSpec> deployed,
      ProjectOptions options,
      ProjectMode mode)
      throws IOException {
    this.stack = stack;
    comparison =
        new CheckoutComparison(
            origin.project(),
            stack,
            origin.listing().getProject(),
            deployed.values(),
            options.send());
    forJob = mode == ProjectMode.JOB;
    confirmed = options.confirmed();
    ServiceSelection selection = origin.project().selection();
    selection.all().stream()
        .filter(name -> forJob && !selection.named().contains(name))
        .filter(name -> deployed.containsKey(stack.scope(name)) && comparison.isOutdated(name))
        .forEach(keptDependencies::add);
    project = origin.project().without(keptDependencies);
    kept = !origin.containers().isEmpty() ? KeptFiles.NONE : comparison.keptInDeploy();
  }

  /** Returns the project without the {@link #keptDependencies}. */
  ComposeProject project() {
    return project;
  }

  KeptFiles kept() {
    return kept;
  }

  Set<String> keptDependencies() {
    return keptDependencies;
  }

  ProjectOptions forVolumes(ProjectOptions options, LocalBinds binds) {
    return comparison.forVolumes(options, binds);
  }

  void compare(SourceVolume volume) {
    volume.compareWith(comparison, !forJob);
  }

  /**
   * Whether this command deploys the service. {@code compose run} does not deploy the service of
   * its job, or that service's files.
   */
  private boolean isDeployed(String service) {
    return !forJob || !project.selection().named().contains(stack.descope(service));
  }

  private CheckoutNotices notices(StackPlan plan, ProjectBinds binds) {
    StackPlan changing =
        plan.toBuilder()
            .clearServices()
            .addAllServices(
                plan.getServicesList().stream()
                    .filter(service -> isDeployed(service.getName()))
                    .toList())
            .build();
    return new CheckoutNotices(comparison, project, stack, kept, changing, binds);
  }

  private static List<String> undone(CheckoutNotices notices, ProjectVolumes volumes) {
    return Stream.concat(
            notices.undone().stream(),
            volumes.existing().stream().flatMap(volume -> volume.undone().stream()))
        .toList();
  }

  List<String> warnings(StackPlan plan, ProjectBinds binds, ProjectVolumes volumes) {
    CheckoutNotices notices = notices(plan, binds);
    List<String> warnings = new ArrayList<>(undone(notices, volumes));
    warnings.addAll(notices.warnings());
    project.selection().named().stream()
        .filter(name -> forJob && comparison.isOutdated(name))
        .forEach(name ->
            warnings.add(
                "%s: the job uses this checkout's version, although %s has deployed the service since"
                    .formatted(name, comparison.describeLater(name))));
    volumes.existing().stream()
        .filter(volume -> forJob && volume.isChanged())
        .forEach(volume ->
            warnings.add(
                "%s: the job needs your local edits, so they are sent to volume %s, where running tasks see them too"
                    .formatted(volume.shown(), volume.name())));
    return warnings;
  }

  /** Requires consent to a deploy whose tasks would lack some of this checkout's edits. */
  void confirmUnsent(ProjectVolumes volumes, ProjectCluster cluster) throws IOException {
    requireConsent(
        volumes.existing().stream().flatMap(volume -> volume.unsent().stream()).toList(),
        "Deploy without these edits?",
        "To deploy without these edits, pass --skip PATH for them, or --yes for all",
        cluster);
  }

  private void requireConsent(
      List<String> problems, String question, String remedy, ProjectCluster cluster)
      throws IOException {
    if (!confirmed) {
      Consent.require(problems, question, remedy, cluster);
    }
  }

  /** Requires consent to a deploy that undoes another checkout's work. */
  void confirmUndone(
      StackPlan plan, ProjectBinds binds, ProjectVolumes volumes, ProjectCluster cluster)
      throws IOException {
    requireConsent(
        undone(notices(plan, binds), volumes),
        "Deploy this checkout's version?",
        "Update this checkout, or pass --yes to deploy its version",
        cluster);
  }

  /** Returns the record of a deploy of these services. */
  CheckoutUpdate update(StackSpec spec, ProjectVolumes volumes, ProjectTags tags) {
    CheckoutUpdate update = new CheckoutUpdate(comparison);
    Set<String> recorded = new HashSet<>();
    for (StackService service : spec.getServicesList()) {
      String fullName = service.getSpec().getAnnotations().getName();
      String name = stack.descope(fullName);
      if (isDeployed(fullName)) {
        recorded.add(name);
        update.addService(name, service.getSpec(), kept);
        if (tags.startsInterval(service)) {
          update.add(name, PullSchedule.PART, 1);
        }
      }
    }
    Stream.concat(volumes.created().stream(), volumes.existing().stream())
        .forEach(update::addVolume);
    project.inPlace().filter(InPlaceFiles::isHere).ifPresent(update::addInPlace);
    update.removeOthers(name ->
        recorded.contains(name)
            || !(name.equals(CheckoutComparison.SHARED) || project.allServices().has(name)));
    return update;
  }
}
