package dev.swarm.core.auth.permission;

import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import java.util.Locale;

/** Lets a deployer switch the maintenance pages of the domains that its stacks have. */
record MaintenancePageRules(Scope scope) {

  void requireDomain(String name) throws RejectedException {
    String domain = name.toLowerCase(Locale.ROOT);
    for (Service service : scope.state().services().values()) {
      if (DomainRoute.of(service.spec()).stream()
          .anyMatch(route -> route.domain().equals(domain))) {
        scope.requireOwn(Scope.SERVICE, service.spec().getAnnotations());
      }
    }
  }

  /** Denies the removal of any other object of the proxy. */
  void requireRemove(String id) throws RejectedException {
    ProxyObject stored = scope.state().table(StoredKinds.PROXY).get(id);
    if (stored == null || !stored.data().hasMaintenancePage()) {
      throw scope.denial("make this change");
    }
    scope.requireStack(stored.data().getMaintenancePage().getStack());
  }
}
