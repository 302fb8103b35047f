package dev.swarm.compose.file;

import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.StackSpec;

/** Converts the services and objects of Compose files to a stack's spec. */
public final class ComposeStackConverter {
  private ComposeStackConverter() {}

  /** With {@code ordered}, {@code depends_on} applies. */
  public static StackSpec.Builder convert(
      ComposeProject project, StackNamespace namespace, boolean ordered) {
    StackSpec.Builder spec = StackSpec.newBuilder();
    ComposeServiceConverter services = new ComposeServiceConverter(project, namespace);
    project.serviceNames().forEach(name -> spec.addServicesBuilder().setSpec(services.spec(name)));
    if (ordered) {
      new ServiceDependencies(project, namespace).addTo(spec);
    }
    new ComposeObjectConverter(project, namespace).addObjects(spec);
    return spec;
  }
}
