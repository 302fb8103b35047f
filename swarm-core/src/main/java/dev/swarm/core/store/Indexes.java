package dev.swarm.core.store;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.TaskFiles;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The indexes that several packages use. */
public final class Indexes {
  /** Look a name up with {@link #foldCase}. */
  public static final TableIndex<Network, String> NETWORKS_BY_NAME =
      TableIndex.by(network -> foldCase(network.name()));

  public static final TableIndex<Network, Boolean> INGRESS_NETWORKS =
      TableIndex.where(Network::isIngress);

  public static final TableIndex<Service, String> SERVICES_BY_STACK =
      TableIndex.by(Indexes::stackOf);

  /** The services that mount host paths, by project. */
  public static final TableIndex<Service, String> HOST_PATH_USERS =
      TableIndex.byEach(service ->
          HostPathMount.of(service.spec()).isEmpty() ? List.of() : List.of(stackOf(service)));

  public static final TableIndex<Network, String> NETWORKS_BY_STACK =
      TableIndex.by(network -> StackLabel.of(network.object().getSpec().getAnnotations()));

  public static final TableIndex<Payload<?>, String> PAYLOADS_BY_STACK =
      TableIndex.by(payload -> StackLabel.of(payload.annotations()));

  /** Look a name up with {@link #foldCase}. */
  public static final TableIndex<Payload<?>, String> PAYLOADS_BY_ORIGINAL_NAME =
      TableIndex.by(payload -> foldCase(payload.originalName()));

  /** By the secrets, configs and networks of any of their specs, after {@link #foldCase}. */
  public static final TableIndex<Service, String> SERVICES_BY_REFERENCE =
      TableIndex.byEach(Indexes::referencesOf);

  private Indexes() {}

  private static List<String> referencesOf(Service service) {
    List<String> references = new ArrayList<>();
    addReferences(service.spec(), references);
    service.previous().ifPresent(spec -> addReferences(spec, references));
    service.stable().ifPresent(stable -> addReferences(stable.spec(), references));
    return references.stream().map(Indexes::foldCase).distinct().toList();
  }

  @SuppressWarnings("deprecation") // older clients send the networks beside the task's spec
  private static void addReferences(ServiceSpec spec, List<String> references) {
    TaskFiles.secrets(spec.getTask()).forEach(secret -> references.add(secret.getSecretId()));
    TaskFiles.configs(spec.getTask()).forEach(config -> references.add(config.getConfigId()));
    spec.getTask().getNetworksList().forEach(network -> references.add(network.getTarget()));
    spec.getNetworksList().forEach(network -> references.add(network.getTarget()));
  }

  public static String foldCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  private static String stackOf(Service service) {
    return StackLabel.of(service.spec().getAnnotations());
  }
}
