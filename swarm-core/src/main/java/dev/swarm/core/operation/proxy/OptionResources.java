package dev.swarm.core.operation.proxy;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Gives the proxy's tasks what route options need: the password hashes, and a log limit. */
final class OptionResources {
  private static final String FILE = "/run/secrets/passwords";
  private static final String ARGUMENT = "--envfile=" + FILE;

  private final ByteString hashes;
  private final boolean logs;
  private Optional<Secret> secret;

  OptionResources(Snapshot state, SortedMap<String, List<Backend>> served) {
    List<Backend> backends = served.values().stream().flatMap(List::stream).toList();
    hashes = new CaddyPasswords(backends).environmentFile();
    logs = backends.stream().anyMatch(backend -> backend.options().accessLog());
    secret =
        ProxyCatalog.service(state).stream()
            .flatMap(proxy -> TaskFiles.secrets(proxy.spec().getTask()).stream())
            .flatMap(reference -> state.secrets().find(reference.getSecretId()).stream())
            .filter(mounted -> mounted.data().equals(hashes))
            .findFirst();
  }

  boolean needsNewSecret() {
    return !hashes.isEmpty() && secret.isEmpty();
  }

  /** Creates the secret that {@link #addTo} then mounts. */
  Change createSecret(Decision.Context context) {
    Secret created = ProxyCatalog.newSecret(context.ids().next(), "", hashes);
    secret = Optional.of(created);
    return new Change.PutSecret(created);
  }

  /** {@code spec} must mount the config, whose owner and mode the secret gets. */
  ServiceSpec addTo(ServiceSpec spec) {
    ServiceSpec.Builder proxy = spec.toBuilder();
    ContainerSpec.Builder container = proxy.getTaskBuilder().getContainerBuilder();
    List<String> others =
        container.getArgsList().stream().filter(word -> !word.equals(ARGUMENT)).toList();
    container.clearArgs().addAllArgs(others);
    secret.ifPresent(mounted ->
        container
            .addArgs(ARGUMENT)
            .addSecretsBuilder()
            .setSecretId(mounted.id())
            .setSecretName(mounted.name())
            .setFile(container.getConfigs(0).getFile().toBuilder().setName(FILE)));
    if (logs) {
      CaddyAccessLog.limit(proxy.getTaskBuilder());
    }
    return proxy.build();
  }
}
