package dev.swarm.core.operation.deploy;

import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Kind;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Splits a stack into its objects, each under the key of the step that applies it. */
public final class StackParts {
  private StackParts() {}

  /** Returns the objects in deploy order. Of two objects with one name, the later one counts. */
  public static Map<String, StackSpec> of(StackSpec stack) {
    Map<String, StackSpec> parts = new LinkedHashMap<>();
    stack
        .getNetworksList()
        .forEach(each ->
            parts.put(
                key(Kind.NETWORK, each.getAnnotations().getName()),
                StackSpec.newBuilder().addNetworks(each).build()));
    stack
        .getSecretsList()
        .forEach(each ->
            parts.put(
                key(Kind.SECRET, each.getAnnotations().getName()),
                StackSpec.newBuilder().addSecrets(each).build()));
    stack
        .getConfigsList()
        .forEach(each ->
            parts.put(
                key(Kind.CONFIG, each.getAnnotations().getName()),
                StackSpec.newBuilder().addConfigs(each).build()));
    stack
        .getVolumesList()
        .forEach(each ->
            parts.put(
                key(Kind.VOLUME, each.getAnnotations().getName()),
                StackSpec.newBuilder().addVolumes(each).build()));
    stack
        .getServicesList()
        .forEach(each ->
            parts.put(
                key(Kind.SERVICE, name(each)), StackSpec.newBuilder().addServices(each).build()));
    return parts;
  }

  static String key(Kind kind, String name) {
    return kind.getNumber() + "/" + name;
  }

  /** Returns the key of the object that a step needs; empty if it needs none. */
  static Optional<String> keyOf(DeployStep step) {
    return switch (step.getKind()) {
      case NETWORK, SECRET, CONFIG, VOLUME, SERVICE ->
          Optional.of(key(step.getKind(), step.getName()));
      case RELEASE_PORTS -> Optional.of(key(Kind.SERVICE, step.getSuccessor()));
      case PRUNE, WAIT, CONVERGE, BASELINE, RECORD, RESTORE, UNRECOGNIZED -> Optional.empty();
    };
  }

  static String name(StackService service) {
    return service.getSpec().getAnnotations().getName();
  }
}
