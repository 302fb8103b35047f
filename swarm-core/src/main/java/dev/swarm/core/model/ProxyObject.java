package dev.swarm.core.model;

import dev.swarm.v1.ProxyData;

/** The proxy's settings with the ACME account's key, or one domain's record. */
public record ProxyObject(Meta meta, ProxyData data) {
  /** No domain has this name, because it lacks a dot. */
  public static final String PLAN_ID = "plan";

  /** The name of the proxy's service. */
  public static final String SERVICE = "swarm-proxy";

  public String id() {
    return data.hasDomain() ? data.getDomain().getName() : PLAN_ID;
  }

  public ProxyObject withMeta(Meta changed) {
    return new ProxyObject(changed, data);
  }

  @Override
  public String toString() {
    return "proxy object " + id();
  }
}
