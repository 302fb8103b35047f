package dev.swarm.core.model.wire;

/** Names the volume that keeps the old data after a {@code FileReplacement}. */
public final class ReplacedVolume {
  private ReplacedVolume() {}

  public static String name(String volume, int number) {
    return volume + "-replaced-" + Integer.toUnsignedString(number);
  }
}
