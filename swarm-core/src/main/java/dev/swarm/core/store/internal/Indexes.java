package dev.swarm.core.store.internal;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.spec.HostPathMount;
import dev.swarm.core.spec.StackLabel;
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

  private Indexes() {}

  public static String foldCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  private static String stackOf(Service service) {
    return StackLabel.of(service.spec().getAnnotations());
  }
}
