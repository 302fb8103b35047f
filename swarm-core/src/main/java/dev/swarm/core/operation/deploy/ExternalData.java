package dev.swarm.core.operation.deploy;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKind;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.DeployRequest;
import docker.swarmkit.v1.ContainerSpec;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Takes a deployer's external secrets and configs out of the stack whose label they have, so that
 * {@code stack rm} keeps them. A deployer of all stacks must set that label, as every deployer had
 * to in earlier releases.
 */
final class ExternalData {
  private ExternalData() {}

  static List<Change> detach(DeployRequest request, Snapshot state, Permissions caller) {
    Set<String> secrets = new HashSet<>();
    Set<String> configs = new HashSet<>();
    for (var service : request.getSpec().getServicesList()) {
      ContainerSpec container = service.getSpec().getTask().getContainer();
      container.getSecretsList().forEach(each -> secrets.add(each.getSecretName()));
      container.getConfigsList().forEach(each -> configs.add(each.getConfigName()));
    }
    request
        .getSpec()
        .getSecretsList()
        .forEach(each -> secrets.remove(each.getAnnotations().getName()));
    request
        .getSpec()
        .getConfigsList()
        .forEach(each -> configs.remove(each.getAnnotations().getName()));
    request.getKeptFilesList().forEach(secrets::remove);
    request.getKeptFilesList().forEach(configs::remove);
    return Stream.concat(
            detach(StoredKinds.SECRETS, secrets, request.getStack(), state, caller),
            detach(StoredKinds.CONFIGS, configs, request.getStack(), state, caller))
        .toList();
  }

  private static <T extends Payload<T>> Stream<Change> detach(
      StoredKind<T> kind, Set<String> names, String stack, Snapshot state, Permissions caller) {
    return state.table(kind).stream()
        .filter(each ->
            names.contains(each.originalName()) && StackLabel.of(each.annotations()).equals(stack))
        .sorted(Comparator.comparing(each -> each.id()))
        .map(each ->
            each.withLabels(
                each.annotations().toBuilder()
                    .removeLabels(StackLabel.KEY)
                    .putLabels(StackLabel.FORMER_KEY, stack)
                    .getLabelsMap()))
        .filter(each -> caller.isDeployerOf(each.annotations(), state))
        .map(each -> new Change.Put<>(kind, each));
  }
}
