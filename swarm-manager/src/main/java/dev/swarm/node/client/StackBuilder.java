package dev.swarm.node.client;

import com.google.protobuf.ByteString;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.api.StackSource;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.StackSpec;

/**
 * Builds a stack in code; see {@link Specs#stack}. Objects get exactly the names that they are
 * given, without the stack's prefix. Each method modifies and returns this builder, which is not
 * thread-safe.
 *
 * {@snippet :
 * stack()
 *     .config("site", bytes)
 *     .service(container("db", "postgres:17"))
 *     .service(container("web", "nginx").config("site", "/etc/nginx/nginx.conf"))
 *     .dependsOn("web", "db", Goal.CONVERGED);
 * }
 */
@PublicApi
public final class StackBuilder implements StackSource {
  private final StackSpec.Builder spec = StackSpec.newBuilder();

  StackBuilder() {}

  /** Adds a service. */
  public StackBuilder service(ServiceBuilder service) {
    Arguments.notNull("service", service);
    spec.addServicesBuilder().setSpec(service.build());
    return this;
  }

  /** Adds a network, which a deploy creates unless the stack has it. */
  public StackBuilder network(NetworkBuilder network) {
    Arguments.notNull("network", network);
    spec.addNetworks(network.build());
    return this;
  }

  /**
   * Adds a cluster volume, which a deploy creates unless it exists. The stack's removal keeps it.
   */
  public StackBuilder clusterVolume(ClusterVolumeBuilder volume) {
    Arguments.notNull("volume", volume);
    spec.addVolumes(volume.build());
    return this;
  }

  /** Adds a secret. If its data has changed, a deploy creates a new version. */
  public StackBuilder secret(String name, byte[] data) {
    Arguments.notNull("name", name, "data", data);
    spec.addSecretsBuilder()
        .setData(ByteString.copyFrom(data))
        .getAnnotationsBuilder()
        .setName(name);
    return this;
  }

  /** Adds a config. If its data has changed, a deploy creates a new version. */
  public StackBuilder config(String name, byte[] data) {
    Arguments.notNull("name", name, "data", data);
    spec.addConfigsBuilder()
        .setData(ByteString.copyFrom(data))
        .getAnnotationsBuilder()
        .setName(name);
    return this;
  }

  /**
   * Creates or updates a service only after another service of the stack has reached a goal.
   *
   * @throws IllegalArgumentException if {@code service} has not been added
   */
  public StackBuilder dependsOn(
      String service, String dependency, ServiceProgressRequest.Goal goal) {
    Arguments.notNull("service", service, "dependency", dependency, "goal", goal);
    spec.getServicesBuilderList().stream()
        .filter(each -> each.getSpec().getAnnotations().getName().equals(service))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException("add service " + service + " before its dependencies"))
        .addAfterBuilder()
        .setService(dependency)
        .setGoal(goal);
    return this;
  }

  /** Returns the objects that were added. Their dependencies always apply. */
  @Override
  public StackSpec toSpec(String stack, boolean ordered) {
    Arguments.notNull("stack", stack);
    return spec.build();
  }
}
