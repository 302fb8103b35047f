package dev.swarm.compose.project;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.VolumesFrom;
import dev.swarm.compose.file.VolumesFrom.Lender;
import dev.swarm.compose.mount.AnonymousVolumes;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.core.operation.image.ImageVolumeQuery;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Gives each service with {@link VolumesFrom volumes_from} its lenders' anonymous volumes,
 * including those of their images. As in Docker Compose, these are the volumes of a lender's first
 * replica.
 */
final class BorrowedVolumes {
  private static final String SLOT = "-{{.Task.Slot}}";

  private final Mapping services;
  private final VolumesFrom volumesFrom;
  private final StackNamespace stack;
  private final Map<String, ServiceSpec> deployed;

  /** The services of the deploy with their own anonymous volumes, by full name. */
  private final Map<String, ServiceSpec> named = new HashMap<>();

  /** The services of the result, by full name. */
  private final Map<String, ServiceSpec.Builder> result = new HashMap<>();

  private final Set<String> finished = new HashSet<>();

  private BorrowedVolumes(
      ComposeProject project, StackNamespace stack, Map<String, ServiceSpec> deployed) {
    services = project.services();
    volumesFrom = new VolumesFrom(project.tree());
    this.stack = stack;
    this.deployed = deployed;
  }

  /**
   * Returns the stack with all its anonymous volumes, own and borrowed.
   *
   * @param nameVolumes names the anonymous volumes, with the same result on each call
   */
  static StackSpec addTo(
      StackSpec spec,
      ComposeProject project,
      StackNamespace stack,
      Map<String, ServiceSpec> deployed,
      UnaryOperator<StackSpec> nameVolumes) {
    StackSpec withOwn = nameVolumes.apply(spec);
    if (project.services().children().stream().noneMatch(each -> each.has("volumes_from"))) {
      return withOwn;
    }
    // Names the volumes again after the borrowing, so that a borrower gets no volume of its own at
    // a path where it has borrowed one.
    return nameVolumes.apply(new BorrowedVolumes(project, stack, deployed).borrow(spec, withOwn));
  }

  private StackSpec borrow(StackSpec spec, StackSpec withOwn) {
    StackSpec.Builder changed = spec.toBuilder();
    withOwn.getServicesList().forEach(each -> named.put(nameOf(each.getSpec()), each.getSpec()));
    changed
        .getServicesBuilderList()
        .forEach(each -> result.put(nameOf(each.getSpec()), each.getSpecBuilder()));
    result.forEach(this::borrow);
    return changed.build();
  }

  private static String nameOf(ServiceSpec service) {
    return service.getAnnotations().getName();
  }

  private void borrow(String name, ServiceSpec.Builder borrower) {
    if (!finished.add(name)) {
      return;
    }
    Mapping service = services.child(stack.descope(name));
    Set<String> taken = VolumesFrom.ownTargets(service);
    for (Lender lender : volumesFrom.lendersOf(service)) {
      ServiceSpec spec = specOf(lender);
      for (Mount mount : mountsOf(spec)) {
        if (taken.add(ImageVolumeQuery.normalized(mount.getTarget())) && isAnonymous(mount)) {
          put(borrower, borrowed(mount, lender, spec));
        }
      }
    }
  }

  /** Whether a mount is a service's own anonymous volume, or one that it has borrowed. */
  private boolean isAnonymous(Mount mount) {
    return ProjectLabels.isAnonymous(mount)
        || AnonymousVolumes.isAnonymous(stack, mount.getSource());
  }

  /**
   * Returns the lender's spec from this deploy or, if the deploy omits the lender, the deployed
   * one.
   */
  private ServiceSpec specOf(Lender lender) {
    String name = stack.scope(lender.service());
    ServiceSpec spec = named.getOrDefault(name, deployed.get(name));
    if (spec == null) {
      throw lender
          .position()
          .error(
              "service %1$s is not deployed, so it has no volumes; run 'swarm compose up %1$s'"
                  .formatted(lender.service()));
    }
    return spec;
  }

  /** Returns a lender's mounts. If two have the same path, the first applies. */
  private List<Mount> mountsOf(ServiceSpec lender) {
    List<Mount> mounts = new ArrayList<>();
    ServiceSpec.Builder changed = result.get(nameOf(lender));
    if (changed != null) {
      borrow(nameOf(lender), changed);
      changed.getTask().getContainer().getMountsList().stream()
          .filter(mount -> mount.getType() != Mount.Type.VOLUME || !mount.getSource().isEmpty())
          .forEach(mounts::add);
    }
    mounts.addAll(lender.getTask().getContainer().getMountsList());
    return mounts;
  }

  private Mount borrowed(Mount mount, Lender lender, ServiceSpec spec) {
    Mount.Builder copy = mount.toBuilder().setReadonly(mount.getReadonly() || lender.readOnly());
    if (spec.hasReplicatedJob() && mount.getSource().endsWith(SLOT)) {
      copy.setSource(fixName(mount, lender));
    } else {
      copy.setSource(AnonymousVolumes.nameFor(spec, mount, 1));
    }
    Mount.VolumeOptions.Builder options =
        copy.getVolumeOptionsBuilder()
            .setNocopy(true)
            .removeLabels(ProjectLabels.ANONYMOUS)
            .putLabels(ProjectLabels.BORROWED, "true");
    if (ProjectLabels.isAnonymous(mount) && !ServiceMode.parse(spec).isGlobal()) {
      options.putLabels(VolumeKind.LABEL, VolumeKind.SINGLE.text());
    }
    return copy.build();
  }

  /**
   * Removes the slot from the name of a job's new volume, and returns that name. A job's first task
   * has slot 0, for which the template yields the node's ID, and a borrower cannot know that ID.
   */
  private String fixName(Mount mount, Lender job) {
    String name = stack.scope(job.service());
    ServiceSpec.Builder changed = result.get(name);
    ServiceSpec old = deployed.getOrDefault(name, ServiceSpec.getDefaultInstance());
    if (changed == null
        || old.getTask().getContainer().getMountsList().stream()
            .anyMatch(each -> each.getSource().equals(mount.getSource()))) {
      throw job.position()
          .error(
              "job %1$s was deployed with a volume at %2$s that it cannot share; to give it a new, empty one, run 'swarm compose down %1$s', and deploy both services"
                  .formatted(job.service(), mount.getTarget()));
    }
    String fixed = mount.getSource().replace(SLOT, "");
    put(changed, mount.toBuilder().setSource(fixed).build());
    return fixed;
  }

  /** Adds a mount, or replaces the one with the same path. */
  private static void put(ServiceSpec.Builder service, Mount mount) {
    ContainerSpec.Builder container = service.getTaskBuilder().getContainerBuilder();
    String target = ImageVolumeQuery.normalized(mount.getTarget());
    for (int i = 0; i < container.getMountsCount(); i++) {
      if (ImageVolumeQuery.normalized(container.getMounts(i).getTarget()).equals(target)) {
        container.setMounts(i, mount);
        return;
      }
    }
    container.addMounts(mount);
  }
}
