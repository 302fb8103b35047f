package dev.swarm.core.base.template;

/** The template values for a missing field and for Go's nil. */
public enum Nothing {
  /** A missing field or map key, which prints as an empty string. */
  ABSENT,
  NIL
}
