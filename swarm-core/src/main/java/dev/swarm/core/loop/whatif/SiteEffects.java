package dev.swarm.core.loop.whatif;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.network.route.Site;
import dev.swarm.core.operation.proxy.MaintenancePages;
import dev.swarm.core.operation.proxy.ProxyCatalog;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the addresses that the HTTPS proxy stops serving. */
final class SiteEffects {
  private enum Status {
    ONLINE,
    MAINTENANCE
  }

  private SiteEffects() {}

  /** Compares the states in which the swarm settles without and with the request. */
  static List<Effect> between(Snapshot baseline, Snapshot after) {
    SortedMap<String, Status> was = addresses(baseline);
    SortedMap<String, Status> is = was.isEmpty() ? was : addresses(after);
    List<Effect> effects = new ArrayList<>();
    was.forEach((address, status) -> {
      if (is.get(address) != status && is.get(address) != Status.ONLINE) {
        String text =
            is.get(address) == Status.MAINTENANCE
                ? address + " shows its maintenance page"
                : address + " goes offline";
        effects.add(Effects.of(Effect.Kind.SITE_OFFLINE, address, "", "", text));
      }
    });
    return effects;
  }

  /** Returns the addresses for which the proxy has a response of their own. */
  private static SortedMap<String, Status> addresses(Snapshot state) {
    SortedMap<String, Status> addresses = new TreeMap<>();
    if (ProxyCatalog.service(state).filter(proxy -> runs(state, proxy)).isEmpty()) {
      return addresses;
    }
    for (Site site : Site.all(state)) {
      boolean runs = state.serviceNamed(site.name()).filter(one -> runs(state, one)).isPresent();
      for (DomainRoute route : site.routes().all().toList()) {
        if (MaintenancePages.covers(state, site.spec(), route.domain())) {
          addresses.put(route.address(), Status.MAINTENANCE);
        } else if (runs || !site.routes().forwards(route)) { // a redirect needs no task
          addresses.put(route.address(), Status.ONLINE);
        }
      }
    }
    return addresses;
  }

  private static boolean runs(Snapshot state, Service service) {
    return state.tasksOf(service.id()).runnable().keys().stream()
        .flatMap(slot -> state.tasksIn(service.id(), slot).stream())
        .filter(task -> task.isRunnable() && task.state() == TaskState.RUNNING)
        .anyMatch(task -> !state.down().contains(task.node()));
  }
}
