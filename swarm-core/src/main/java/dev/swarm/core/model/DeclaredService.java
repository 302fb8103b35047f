package dev.swarm.core.model;

import dev.swarm.v1.DeclarationSet;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Locale;

/** What the versions of an application have declared for one service name. */
public record DeclaredService(Meta meta, DeclarationSet declarations) {
  /** Service names are case-insensitive. */
  public static String idOf(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the declared spec that is in effect; the default instance if the service is removed.
   */
  public static ServiceSpec specInEffect(DeclarationSet set) {
    return set.getServiceId().isEmpty()
        ? ServiceSpec.getDefaultInstance()
        : set.getApplied().getSpec();
  }

  public String id() {
    return idOf(declarations.getName());
  }

  public DeclaredService withMeta(Meta changed) {
    return new DeclaredService(changed, declarations);
  }
}
