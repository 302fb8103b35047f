package dev.swarm.core.spec;

import docker.swarmkit.v1.Annotations;

/** The label that identifies the objects of a stack. */
public final class StackLabel {
  public static final String KEY = "com.docker.stack.namespace";

  private StackLabel() {}

  /** Returns the name of an object's stack; empty if it is in none. */
  public static String of(Annotations annotations) {
    return annotations.getLabelsOrDefault(KEY, "");
  }
}
