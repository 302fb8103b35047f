package dev.swarm.core.operation.proxy;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.MaintenancePage;
import dev.swarm.v1.MaintenancePageRequest;
import dev.swarm.v1.ProxyData;
import docker.swarmkit.v1.ServiceSpec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores the pages that domains show in place of their services. A page is not part of a service's
 * spec, so deploys and rollbacks keep it.
 */
public final class MaintenancePages {
  static final int MESSAGE_CHARS_MAX = 500;

  /** The proxy's configuration must fit into one Raft entry. */
  private static final int ALL_MESSAGES_KIB_MAX = 64;

  /**
   * A page outlives its domain, so that it is back after a project's {@code down} and {@code up}.
   */
  static final Duration UNUSED_KEPT_FOR = Duration.ofDays(1);

  private static final int UNUSED_MAX = 100;

  private MaintenancePages() {}

  private static Stream<MaintenancePage> stored(Snapshot state) {
    return state.table(StoredKinds.PROXY).stream()
        .map(ProxyObject::data)
        .filter(ProxyData::hasMaintenancePage)
        .map(ProxyData::getMaintenancePage)
        .sorted(Comparator.comparing(MaintenancePage::getDomain));
  }

  private static Optional<MaintenancePage> stored(Snapshot state, String domain) {
    return state
        .table(StoredKinds.PROXY)
        .find(ProxyObject.idOfMaintenancePage(domain))
        .map(object -> object.data().getMaintenancePage());
  }

  /** Whether the service's domain shows a page in place of the service. */
  public static boolean covers(Snapshot state, ServiceSpec service, String domain) {
    String stack = StackLabel.of(service.getAnnotations());
    return stored(state, domain).filter(page -> page.getStack().equals(stack)).isPresent();
  }

  /** Returns the page that a domain shows. {@code backends} are the domain's, and not empty. */
  static Optional<MaintenancePage> shown(Snapshot state, List<Backend> backends) {
    Backend any = backends.getFirst();
    String stack = StackLabel.of(any.service().spec().getAnnotations());
    return stored(state, any.route().domain()).filter(page -> page.getStack().equals(stack));
  }

  /** Returns the stack of each domain that a service declares. */
  private static Map<String, String> owners(Snapshot state) {
    Map<String, String> stacks = new HashMap<>();
    Backend.oldestFirst(state)
        .forEach(service -> {
          for (DomainRoute route : DomainRoute.of(service.spec())) {
            stacks.putIfAbsent(route.domain(), StackLabel.of(service.spec().getAnnotations()));
          }
        });
    return stacks;
  }

  static List<Change> update(Snapshot state, MaintenancePageRequest request)
      throws RejectedException {
    check(request);
    if (!state.has(ClusterFeature.MAINTENANCE_PAGES)) {
      throw new RejectedException(Refuse.precondition(ClusterFeature.MAINTENANCE_PAGES.refusal()));
    }
    String domain = request.getDomain().toLowerCase(Locale.ROOT);
    if (request.getOff() && stored(state, domain).isPresent()) {
      return List.of(remove(domain));
    }
    String stack = owners(state).get(domain);
    if (stack == null) {
      throw new RejectedException(
          Refuse.missing("no service has the domain '%s'".formatted(HostPort.excerpt(domain))));
    }
    if (request.getOff()) {
      return List.of();
    }
    ProxyControl.requireEnabled(state);
    MaintenancePage.Builder page =
        MaintenancePage.newBuilder()
            .setDomain(domain)
            .setStack(stack)
            .setMessage(request.getMessage().strip());
    requireRoom(state, page.build());
    return List.of(put(page));
  }

  private static void check(MaintenancePageRequest request) throws RejectedException {
    String message = request.getMessage();
    if (request.getOff() && !message.isEmpty()) {
      throw invalid("cannot set a message while turning the maintenance page off");
    }
    if (message.codePointCount(0, message.length()) > MESSAGE_CHARS_MAX) {
      throw invalid(
          "a maintenance message can have at most %d characters".formatted(MESSAGE_CHARS_MAX));
    }
    if (!Printable.lines(message).equals(message)) {
      throw invalid("a maintenance message can have no control characters but line feeds and tabs");
    }
  }

  private static void requireRoom(Snapshot state, MaintenancePage page) throws RejectedException {
    int others =
        stored(state)
            .filter(other -> !other.getDomain().equals(page.getDomain()))
            .mapToInt(MaintenancePages::configBytes)
            .sum();
    if (others + configBytes(page) > ALL_MESSAGES_KIB_MAX << 10) {
      throw invalid(
          "the maintenance messages of all domains need over %d KiB in the proxy's configuration: shorten the message, or omit it"
              .formatted(ALL_MESSAGES_KIB_MAX));
    }
  }

  private static int configBytes(MaintenancePage page) {
    return CaddyUnavailablePage.escape(page.getMessage()).getBytes(StandardCharsets.UTF_8).length;
  }

  private static RejectedException invalid(String message) {
    return new RejectedException(Refuse.invalid(message));
  }

  /** Removes the pages whose domains belong to another stack, or have long had no service. */
  static List<Change> expire(Snapshot state, Instant now) {
    List<MaintenancePage> pages = stored(state).toList();
    if (pages.isEmpty() || state.holdsStill()) {
      return List.of();
    }
    Map<String, String> owners = owners(state);
    List<Change> changes = new ArrayList<>();
    List<MaintenancePage> unused = new ArrayList<>();
    for (MaintenancePage page : pages) {
      String owner = owners.get(page.getDomain());
      if (owner == null && page.hasUnusedSince()) {
        unused.add(page);
      } else if (owner == null) {
        changes.add(put(page.toBuilder().setUnusedSince(Durations.toWire(now))));
      } else if (!owner.equals(page.getStack())) {
        changes.add(remove(page.getDomain()));
      } else if (page.hasUnusedSince()) {
        changes.add(put(page.toBuilder().clearUnusedSince()));
      }
    }
    unused.sort(Comparator.comparing(MaintenancePages::expiry).reversed());
    for (int i = 0; i < unused.size(); i++) {
      if (i >= UNUSED_MAX || expiry(unused.get(i)).isBefore(now)) {
        changes.add(remove(unused.get(i).getDomain()));
      }
    }
    return changes;
  }

  private static Instant expiry(MaintenancePage unused) {
    return Durations.toJava(unused.getUnusedSince()).plus(UNUSED_KEPT_FOR);
  }

  private static Change put(MaintenancePage.Builder page) {
    ProxyData data = ProxyData.newBuilder().setMaintenancePage(page).build();
    return new Change.Put<>(StoredKinds.PROXY, new ProxyObject(Meta.NONE, data));
  }

  private static Change remove(String domain) {
    return new Change.Remove(StoredKinds.PROXY, ProxyObject.idOfMaintenancePage(domain));
  }
}
