package dev.swarm.core.model;

import dev.swarm.v1.ProxyData;

/**
 * The proxy's settings with the ACME account's key, one domain's record, one change of routes, one
 * protected route, or one maintenance page.
 */
public record ProxyObject(Meta meta, ProxyData data) {
  /** No domain has this name, because it lacks a dot. */
  public static final String PLAN_ID = "plan";

  /** The name of the proxy's service. */
  public static final String SERVICE = "swarm-proxy";

  public String id() {
    return switch (data.getKindCase()) {
      case DOMAIN -> data.getDomain().getName();
      case ROUTE_CHANGE -> idOfRouteChange(data.getRouteChange().getServiceId());
      case PROTECTED_ROUTE ->
          idOfProtectedRoute(
              data.getProtectedRoute().getDomain() + data.getProtectedRoute().getPath());
      case MAINTENANCE_PAGE -> idOfMaintenancePage(data.getMaintenancePage().getDomain());
      case PLAN, KIND_NOT_SET -> PLAN_ID;
    };
  }

  public static String idOfRouteChange(String serviceId) {
    return "service " + serviceId;
  }

  public static String idOfProtectedRoute(String address) {
    return "route " + address;
  }

  public static String idOfMaintenancePage(String domain) {
    return "maintenance " + domain;
  }

  public ProxyObject withMeta(Meta changed) {
    return new ProxyObject(changed, data);
  }

  @Override
  public String toString() {
    return "proxy object " + id();
  }
}
