package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.OpenedWays;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.network.route.ProtectedRoutes;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.RollbackAccess;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Sends random updates, rollbacks and removals, and then follows each request through the routes
 * that the proxy gets. A warning is no excuse for an open page.
 */
class ProtectedPageProperties {
  private static final List<String> DOMAINS = List.of("a.test", "www.test");
  private static final List<String> PATHS = List.of("", "/admin", "/admin/api", "/x");
  private static final List<String> REQUESTS =
      List.of("", "/admin", "/admin/api", "/x", "/x/admin", "/x/admin/api", "/x/x", "/api");

  /** Where a request arrives, and through which route. */
  private record Arrival(String service, String page, String route, boolean checked) {}

  @Property(tries = 150)
  void noAcceptedRequestOpensAProtectedPage(@ForAll long seed) {
    Random random = new Random(seed);
    RouteOptionFixture shop = new RouteOptionFixture();
    for (int step = 1; step <= 12; step++) {
      Map<String, Arrival> before = arrivals(shop.cluster.snapshot());
      String name = random.nextInt(3) == 0 ? "admin" : "web";
      boolean exists = shop.cluster.snapshot().serviceNamed("shop_" + name).isPresent();
      int dice = exists ? random.nextInt(5) : 4;
      ServiceSpec spec = site(shop, name, step, random);
      if (dice == 0) {
        shop.remove(name);
        assertNoneOpened(shop, before);
      } else if (dice <= 2 && name.equals("web")) {
        attempt(() -> shop.rollBack(RollbackAccess.forNumber(dice - 1)));
        assertNoneOpened(shop, before);
      } else {
        attempt(() -> shop.serve(spec));
      }
      assertNoSecondWay(shop);
    }
  }

  private static void attempt(Runnable request) {
    try {
      request.run();
    } catch (AssertionError refused) {
      String message = String.valueOf(refused.getMessage());
      assertTrue(message.matches(".*(access|previous spec|already in use).*"), message);
    }
  }

  private static ServiceSpec site(
      RouteOptionFixture shop, String name, int version, Random random) {
    Set<String> routes = new TreeSet<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      routes.add(DOMAINS.get(random.nextInt(3) / 2) + PATHS.get(random.nextInt(PATHS.size())));
    }
    List<String> options = new ArrayList<>();
    List<String> opened = new ArrayList<>();
    if (random.nextInt(4) == 0) {
      options.add("basic-auth=users");
    }
    for (String route : routes) {
      switch (random.nextInt(8)) {
        case 0, 1, 2 -> options.add("basic-auth@" + route + "=users");
        case 3 -> options.add("basic-auth@" + route + "=false");
        case 4 -> opened.add(route);
        default -> {}
      }
      if (route.endsWith("/x") && random.nextBoolean()) {
        options.add("strip-prefix@" + route + "=true");
      }
    }
    if (random.nextInt(6) == 0) {
      opened.add("8080");
    }
    options.add("open=" + String.join(",", opened));
    ServiceSpec.Builder spec =
        shop.site(name, String.join(",", routes), options.toArray(String[]::new)).toBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage("web:" + version);
    return random.nextInt(4) == 0
        ? RouteOptionFixture.publish(spec.build(), "", 8080, 80)
        : spec.build();
  }

  /** Returns the arrival of each request that the proxy forwards, by its address. */
  private static Map<String, Arrival> arrivals(Snapshot state) {
    Map<String, Arrival> arrivals = new TreeMap<>();
    SortedMap<String, List<Backend>> backends = Backend.byDomain(state);
    List<ProtectedRoutes.Closed> closed = ProtectedRoutes.closed(state);
    backends.forEach((domain, routes) -> {
      for (String path : REQUESTS) {
        routes.stream()
            .filter(backend -> backend.route().coversPath(path))
            .findFirst()
            .filter(backend -> closed.stream().noneMatch(one -> hides(one, backend, path)))
            .ifPresent(backend -> arrivals.put(domain + path, arrival(backend, path)));
      }
    });
    return arrivals;
  }

  private static boolean hides(ProtectedRoutes.Closed closed, Backend backend, String path) {
    return closed.through().equals(backend.route())
        && (path + "/").startsWith(closed.route().getPath() + "/");
  }

  private static Arrival arrival(Backend backend, String path) {
    return new Arrival(
        backend.service().name(),
        path.substring(backend.options().strippedPrefix().length()),
        backend.route().address(),
        backend.options().needsCredentials());
  }

  /** A route that the owner wrote for the address itself decides for that address. */
  private static void assertNoneOpened(RouteOptionFixture shop, Map<String, Arrival> before) {
    arrivals(shop.cluster.snapshot())
        .forEach((address, now) -> {
          Arrival earlier = before.get(address);
          if (earlier != null && earlier.checked() && !now.checked()) {
            assertTrue(
                opened(shop, now).contains(earlier.route()),
                address + ": " + earlier + " became " + now);
          }
        });
  }

  private static void assertNoSecondWay(RouteOptionFixture shop) {
    Collection<Arrival> all = arrivals(shop.cluster.snapshot()).values();
    for (Arrival checked : all.stream().filter(Arrival::checked).toList()) {
      Set<String> opened = opened(shop, checked);
      for (Arrival other : all) {
        assertFalse(
            other.service().equals(checked.service())
                && other.page().equals(checked.page())
                && !other.checked()
                && !opened.contains(other.route())
                && !isExempted(shop, other),
            other + " avoids " + checked);
      }
      assertTrue(
          service(shop, checked).endpoint().getPortsCount() == 0 || opened.contains("8080"),
          "a port avoids " + checked);
    }
  }

  /** Whether the owner has turned the password off for the route, or for one above it. */
  private static boolean isExempted(RouteOptionFixture shop, Arrival arrival) {
    String prefix = RouteOption.BASIC_AUTH.label() + "@";
    return service(shop, arrival).spec().getAnnotations().getLabelsMap().entrySet().stream()
        .filter(label -> label.getKey().startsWith(prefix) && label.getValue().equals("false"))
        .map(label -> label.getKey().substring(prefix.length()))
        .anyMatch(scope -> scope.contains("/") && (arrival.route() + "/").startsWith(scope + "/"));
  }

  private static Service service(RouteOptionFixture shop, Arrival arrival) {
    return shop.cluster.snapshot().serviceNamed(arrival.service()).orElseThrow();
  }

  private static Set<String> opened(RouteOptionFixture shop, Arrival arrival) {
    return OpenedWays.of(service(shop, arrival).spec());
  }
}
