package dev.swarm.core.operation.deploy;

import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.v1.StackSpec;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A stack's name, used to prefix and label its services, networks and other objects.
 *
 * @param shortNames the short names of the services that it knows, by their full names
 */
public record StackNamespace(String name, Map<String, String> shortNames) {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_-]*");

  /** The label that identifies the objects of a stack. */
  public static final String LABEL = StackLabel.KEY;

  /** The label that records a service's image as written in the Compose file. */
  public static final String IMAGE_LABEL = StackLabel.IMAGE;

  public StackNamespace(String name) {
    this(name, Map.of());
  }

  /**
   * Validates a stack name.
   *
   * @throws IllegalArgumentException if the name is not a valid prefix for object names
   */
  public static StackNamespace named(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "invalid stack name: \"%s\": use letters, digits, - and _, and begin with a letter or digit"
              .formatted(name));
    }
    return new StackNamespace(name);
  }

  /** Returns this stack with the services that have these short names. */
  public StackNamespace withServices(Collection<String> services) {
    Map<String, String> byFullName = new HashMap<>();
    services.forEach(shortName -> byFullName.put(scope(shortName), shortName));
    return new StackNamespace(name, Map.copyOf(byFullName));
  }

  /** Returns this stack with the services of a spec. */
  public StackNamespace withServicesOf(StackSpec spec) {
    return withServices(
        spec.getServicesList().stream()
            .map(service -> ServiceNames.shortName(service.getSpec().getAnnotations()))
            .toList());
  }

  /**
   * Returns a service's full name: {@code web} in stack {@code shop} becomes {@code shop_web}. If a
   * swarm would reject that name, the result is {@linkplain ServiceNames derived} from it.
   */
  public String scope(String shortName) {
    return ServiceNames.fullName(name, shortName);
  }

  /**
   * Returns a service's short name. A derived name only loses the stack's prefix, unless it belongs
   * to a service from {@link #withServices}.
   */
  public String descope(String fullName) {
    return shortNames.getOrDefault(fullName, ServiceNames.withoutPrefix(name, fullName));
  }

  /** Prefixes a name with the stack's name, and derives nothing. This is how a volume is named. */
  public String prefixed(String inner) {
    return ServiceNames.prefixed(name, inner);
  }

  /** Returns {@code labels} with the label that names this stack. */
  public Map<String, String> labelled(Map<String, String> labels) {
    Map<String, String> all = new LinkedHashMap<>(labels);
    all.put(LABEL, name);
    return all;
  }
}
