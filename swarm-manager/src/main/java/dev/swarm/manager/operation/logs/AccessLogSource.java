package dev.swarm.manager.operation.logs;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.operation.proxy.ProxyCatalog;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogSubscriptionOptions;

/** Validates a request for access logs, and selects the proxy's tasks, which hold them. */
final class AccessLogSource {
  private static final long TAIL_NONE = -1;

  private AccessLogSource() {}

  static LogSelector of(LogSelector requested, LogSubscriptionOptions options, Snapshot state)
      throws RejectedException {
    if (requested.getTaskIdsCount() + requested.getNodeIdsCount() > 0) {
      throw refusal("a task or a node has none; name a service");
    }
    // Agents would count the lines of all sites.
    if (options.getTail() < TAIL_NONE) {
      throw refusal("its lines cannot be selected by number; give a start time with --since");
    }
    if (requested.getServiceIdsList().stream()
        .flatMap(id -> state.services().find(new ServiceId(id)).stream())
        .flatMap(service -> RouteOption.labels(service.spec()).keySet().stream())
        .flatMap(key -> RouteOption.of(key).stream())
        .noneMatch(option -> option == RouteOption.ACCESS_LOG)) {
      throw refusal("it is off; set the service label " + RouteOption.ACCESS_LOG.label() + "=true");
    }
    Service proxy = ProxyCatalog.service(state).orElseThrow(() -> refusal("the proxy is disabled"));
    return LogSelector.newBuilder().addServiceIds(proxy.id().value()).build();
  }

  private static RejectedException refusal(String cause) {
    return new RejectedException(Rejection.invalid("cannot read the access log: " + cause));
  }
}
