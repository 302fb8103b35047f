package dev.swarm.host;

/** The heap of this JVM. */
public final class Heap {
  /** Read once, because the value drifts under some garbage collectors. */
  public static final long MAX_BYTES = Runtime.getRuntime().maxMemory();

  private Heap() {}
}
