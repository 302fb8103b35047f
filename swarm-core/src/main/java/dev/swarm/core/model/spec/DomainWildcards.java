package dev.swarm.core.model.spec;

/** Handles names like {@code *.example.com}, in which the asterisk stands for exactly one label. */
public final class DomainWildcards {
  private DomainWildcards() {}

  public static boolean isWildcard(String name) {
    return name.startsWith("*.") && DomainRoute.isDomain("a" + name.substring(1));
  }

  public static String covering(String domain) {
    return "*" + domain.substring(domain.indexOf('.'));
  }

  /** Whether one of two different names is a wildcard that covers the other. */
  public static boolean overlap(String one, String other) {
    return !one.equals(other) && (covering(one).equals(other) || covering(other).equals(one));
  }

  /** Returns a host name that a domain or a wildcard matches. */
  public static String hostOf(String domain) {
    return domain.replace("*", "swarm-check");
  }
}
