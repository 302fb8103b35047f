package dev.swarm.compose.project;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.mount.AnonymousVolumes;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectMode;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.mount.WritableFiles;
import dev.swarm.compose.sync.ProjectVolumes;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.model.Node;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Plans a project's deploy. It asks the swarm and the registries, and changes nothing. */
record ProjectPlanner(
    ProjectCluster cluster, DeployRequest header, ResolveImage when, ProjectOptions options) {
  /** The result of planning. */
  record Planned(
      ProjectCluster cluster, ProjectParts parts, StackDraft draft, ProjectVolumes volumes) {}

  Planned plan(ComposeProject given, ImageLookups lookups, ProjectMode mode) throws IOException {
    ProjectParts parts = read(given, lookups, mode);
    StackDraft draft = planServices(parts);
    return new Planned(cluster, parts, draft, planVolumes(parts, draft));
  }

  private ProjectParts read(ComposeProject given, ImageLookups lookups, ProjectMode mode)
      throws IOException {
    StackNamespace stack = given.namespace(header.getStack());
    Map<String, ServiceSpec> deployed = new HashMap<>();
    cluster.services().forEach(spec -> deployed.put(spec.getAnnotations().getName(), spec));
    List<Node> nodes = cluster.nodes();
    ListVolumesResponse listing = cluster.volumes();
    ProjectOrigin origin =
        new ProjectOrigin(given, stack, listing, nodes, !deployed.isEmpty(), mode, cluster);
    DeployedCheckout checkout = new DeployedCheckout(origin, stack, deployed, options, mode);
    ComposeProject project = checkout.project();
    ProjectTags tags = new ProjectTags(origin, stack, deployed, lookups, cluster);
    if (!origin.containers().isEmpty() && (options.renew() || when == ResolveImage.ALWAYS)) {
      throw origin.cannotAdopt(
          "an adoption keeps the images and volumes; pull or renew them in the next deploy");
    }
    Set<String> existing =
        listing.getCopiesList().stream().map(VolumeCopy::getName).collect(Collectors.toSet());
    AnonymousVolumes anonymous =
        new AnonymousVolumes(
            stack,
            deployed,
            options.renew() ? namedServices(project, stack) : Set.of(),
            origin.replaced(),
            listing.getCopiesList(),
            cluster.random());
    WritableFiles files = new WritableFiles(project, stack, deployed, existing, options);
    return new ProjectParts(
        stack, deployed, nodes, existing, origin, checkout, tags, files, anonymous);
  }

  private static Set<String> namedServices(ComposeProject project, StackNamespace stack) {
    return project.selection().named().stream().map(stack::scope).collect(Collectors.toSet());
  }

  /** Plans again if a writable file must stay read-only, because no node can take its volume. */
  private StackDraft planServices(ProjectParts parts) throws IOException {
    ProjectTranslator translator = parts.translate();
    Set<String> recreated =
        options.recreate() ? namedServices(parts.project(), parts.stack()) : Set.of();
    StackDraft draft = new StackDraft(parts, translator, header, recreated, cluster);
    draft.planTranslation(when);
    boolean gaveUp =
        parts.files().giveUpUnplaced(draft.plan(), volume -> draft.nodeFor(volume).isPresent());
    if (gaveUp) {
      draft.use(parts.translate());
      draft.planTranslation(when);
    }
    return draft;
  }

  private ProjectVolumes planVolumes(ProjectParts parts, StackDraft draft) throws IOException {
    ListVolumesResponse listing = parts.origin().listing();
    LocalBinds binds = draft.translator().binds().local();
    ProjectVolumes volumes =
        new ProjectVolumes(
            parts.project(), parts.stack(), binds, listing, parts.deployed().values());
    draft.checkPlan();
    volumes.plan(
        draft.base(),
        parts.checkout().forVolumes(options, binds),
        cluster,
        volume ->
            listing.getCopiesList().stream()
                .filter(copy -> copy.getName().equals(volume))
                .anyMatch(copy -> draft.receivesFiles(copy.getNodeName())),
        parts.checkout()::compare);
    volumes.created().forEach(draft::requireNode);
    draft.restartReadersOf(volumes.existing());
    return volumes;
  }
}
