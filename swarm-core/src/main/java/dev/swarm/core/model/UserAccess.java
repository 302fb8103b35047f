package dev.swarm.core.model;

import com.google.protobuf.ByteString;
import dev.swarm.v1.UserAccessSpec;

/**
 * The swarm's setting for user access, and the users' CA in PEM. It is not part of the cluster
 * object, so no API that returns or watches that object can reveal the key.
 */
public record UserAccess(
    Meta meta, UserAccessSpec spec, ByteString caCertificate, ByteString caKey) {
  /** The ID of the only object of this kind. */
  public static final String ID = "users";

  public String id() {
    return ID;
  }

  public UserAccess withSpec(UserAccessSpec newSpec) {
    return new UserAccess(meta, newSpec, caCertificate, caKey);
  }

  public UserAccess withMeta(Meta newMeta) {
    return new UserAccess(newMeta, spec, caCertificate, caKey);
  }

  /** Omits the key. */
  @Override
  public String toString() {
    return "UserAccess[enabled=" + spec.getEnabled() + "]";
  }
}
