package dev.swarm.core.operation.deploy;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.service.PushedImageResolver;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.RoutePorts;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns a stack's service into the spec to submit, given the cluster and the deployed service. */
record ServiceSpecResolver(StackCluster cluster) {
  ServiceSpec resolve(StackService wanted, Optional<ServiceSpec> deployed)
      throws RejectedException {
    ServiceSpec stored = deployed.orElse(ServiceSpec.getDefaultInstance());
    ServiceSpec.Builder spec = wanted.getSpec().toBuilder();
    spec.getAnnotationsBuilder()
        .clearLabels()
        .putAllLabels(new ContainerOptionGate(cluster, wanted.getSpec(), deployed).labels());
    TaskSpec.Builder task = spec.getTaskBuilder();
    task.setForceUpdate(Math.max(task.getForceUpdate(), stored.getTask().getForceUpdate()));
    for (NetworkAttachmentConfig.Builder network : task.getNetworksBuilderList()) {
      network.setTarget(networkId(network.getTarget(), wanted.getSpec()));
    }
    resolveReferences(task);
    if (task.hasContainer() && !pinPushed(wanted, stored, spec)) {
      ImagePinning.choose(wanted, stored, spec).ifPresent(cluster::warn);
    }
    ServiceSpec resolved = RoutePorts.resolve(spec.build(), stored, cluster::warn);
    resolved = new StartFirstDefault(cluster).resolve(resolved);
    if (deployed.isPresent()) {
      resolved = new SpecMeaning(cluster::networkName).inStoredForm(resolved, stored);
    }
    return HostAddresses.explicit(withCredentials(resolved, wanted, stored), stored);
  }

  /**
   * Pins the service to the pushed image of that name, and returns whether it did. This happens
   * before the managers admit the spec, so that the spec can be compared with the stored one. A
   * pushed image that all stacks share does not replace an image that a registry has.
   */
  private boolean pinPushed(StackService wanted, ServiceSpec stored, ServiceSpec.Builder spec) {
    String image = ImageReference.normalized(wanted.getSpec().getTask().getContainer().getImage());
    PushedImage pushed = cluster.pushedImage(image).orElse(null);
    if (pushed == null) {
      return false;
    }
    if (!PushedReference.isPushed(image) && !PushedImageResolver.uses(stored, pushed)) {
      boolean inRegistry =
          !wanted.getImageLookup().getDigest().isEmpty()
              || ImageReference.normalized(stored.getTask().getContainer().getImage())
                  .startsWith(image + "@");
      if (inRegistry && pushed.stack().isEmpty()) {
        return false;
      }
      cluster.warn(PushedImageResolver.notice(wanted.getSpec(), pushed));
    }
    PushedImageResolver.pin(spec, pushed);
    return true;
  }

  private String networkId(String name, ServiceSpec service) throws RejectedException {
    String missing =
        ProjectLabels.isProject(service.getAnnotations())
            ? "the swarm has no network \"%s\", and tasks cannot join a node's own bridge network. "
                + DeployRequests.SHARED_NETWORK_ADVICE
            : "network \"%s\" is declared as external, but could not be found. You need to create a"
                + " swarm-scoped network before the stack is deployed";
    return cluster
        .networkId(name)
        .orElseThrow(() -> new RejectedException(Refuse.missing(missing.formatted(name))));
  }

  private void resolveReferences(TaskSpec.Builder task) throws RejectedException {
    for (SecretReference.Builder secret : TaskFiles.editSecrets(task)) {
      secret.setSecretId(dataId(DataKind.DATA_KIND_SECRET, "secret", secret.getSecretName()));
    }
    for (ConfigReference.Builder config : TaskFiles.editConfigs(task)) {
      String given = config.getConfigId().isEmpty() ? config.getConfigName() : config.getConfigId();
      config.setConfigId(dataId(DataKind.DATA_KIND_CONFIG, "config", config.getConfigName()));
      if (task.hasContainer()
          && task.getContainer().getPrivileges().getCredentialSpec().getConfig().equals(given)) {
        task.getContainerBuilder()
            .getPrivilegesBuilder()
            .getCredentialSpecBuilder()
            .setConfig(config.getConfigId());
      }
    }
  }

  private String dataId(DataKind kind, String noun, String name) throws RejectedException {
    return cluster
        .dataId(kind, name)
        .orElseThrow(() -> new RejectedException(Refuse.invalid(noun + " not found: " + name)));
  }

  /** A deploy without credentials keeps the stored ones. */
  private static ServiceSpec withCredentials(
      ServiceSpec spec, StackService wanted, ServiceSpec stored) {
    Optional<String> auth =
        Stream.of(wanted.getRegistryAuth(), credentials(wanted.getSpec()), credentials(stored))
            .filter(text -> !text.isEmpty())
            .findFirst();
    if (auth.isEmpty() || !spec.getTask().hasContainer()) {
      return spec;
    }
    ServiceSpec.Builder changed = spec.toBuilder();
    changed
        .getTaskBuilder()
        .getContainerBuilder()
        .getPullOptionsBuilder()
        .setRegistryAuth(auth.get());
    return changed.build();
  }

  private static String credentials(ServiceSpec spec) {
    return spec.getTask().getContainer().getPullOptions().getRegistryAuth();
  }
}
