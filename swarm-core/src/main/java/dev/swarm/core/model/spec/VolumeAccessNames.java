package dev.swarm.core.model.spec;

import dev.swarm.core.base.text.InvalidValueException;
import docker.swarmkit.v1.VolumeAccessMode.Scope;
import docker.swarmkit.v1.VolumeAccessMode.Sharing;

/** Parses Docker's names for the access modes of cluster volumes. */
public final class VolumeAccessNames {
  private VolumeAccessNames() {}

  public static Scope scope(String name) {
    return switch (name) {
      case "single" -> Scope.SINGLE_NODE;
      case "multi" -> Scope.MULTI_NODE;
      default -> throw new InvalidValueException("single or multi", name);
    };
  }

  public static Sharing sharing(String name) {
    return switch (name) {
      case "none" -> Sharing.NONE;
      case "readonly" -> Sharing.READ_ONLY;
      case "onewriter" -> Sharing.ONE_WRITER;
      case "all" -> Sharing.ALL;
      default -> throw new InvalidValueException("none, readonly, onewriter or all", name);
    };
  }
}
