package dev.swarm.core.model.spec;

/** Converts protobuf's unsigned counts to {@code int} without overflow. */
public final class Counts {
  private Counts() {}

  public static int of(long unsigned) {
    return unsigned < 0 || unsigned > Integer.MAX_VALUE ? Integer.MAX_VALUE : (int) unsigned;
  }
}
