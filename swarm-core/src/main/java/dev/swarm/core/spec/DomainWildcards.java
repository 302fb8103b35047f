package dev.swarm.core.spec;

/** Handles names like {@code *.example.com}, in which the asterisk stands for exactly one label. */
public final class DomainWildcards {
  private DomainWildcards() {}

  public static boolean isWildcard(String name) {
    return name.startsWith("*.") && DomainRoute.isDomain("a" + name.substring(1));
  }

  public static String covering(String domain) {
    return "*" + domain.substring(domain.indexOf('.'));
  }
}
