package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;

/** The label that identifies the objects of a stack. */
public final class StackLabel {
  public static final String KEY = "com.docker.stack.namespace";

  /** Replaces {@link #KEY} on a secret or config that its stack declares as external. */
  public static final String FORMER_KEY = "dev.swarm.former-stack";

  /** Has a service's image as its stack names it, without the digest that it was pinned to. */
  public static final String IMAGE = "com.docker.stack.image";

  private StackLabel() {}

  /** Returns the name of an object's stack; empty if it is in none. */
  public static String of(Annotations annotations) {
    return annotations.getLabelsOrDefault(KEY, "");
  }
}
