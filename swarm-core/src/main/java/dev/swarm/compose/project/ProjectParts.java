package dev.swarm.compose.project;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.mount.AnonymousVolumes;
import dev.swarm.compose.mount.WritableFiles;
import dev.swarm.core.model.Node;
import dev.swarm.core.operation.deploy.StackNamespace;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one deploy has learned about its project and the swarm before it plans.
 *
 * @param deployed the stack's services by name
 * @param existing the names of all volumes
 */
record ProjectParts(
    StackNamespace stack,
    Map<String, ServiceSpec> deployed,
    List<Node> nodes,
    Set<String> existing,
    ProjectOrigin origin,
    DeployedCheckout checkout,
    ProjectTags tags,
    WritableFiles files,
    AnonymousVolumes anonymous) {
  ComposeProject project() {
    return checkout.project();
  }

  /** Translates the project, with the files that are read-only by now. */
  ProjectTranslator translate() throws IOException {
    return new ProjectTranslator(project(), stack, files.readOnly(), existing, checkout.kept());
  }
}
