package dev.swarm.core.model.wire;

import java.util.regex.Pattern;

/** Names the volume that keeps the old data after a {@code FileReplacement}. */
public final class ReplacedVolume {
  private static final String INFIX = "-replaced-";
  private static final Pattern NAME = Pattern.compile(".+" + INFIX + "(\\d+|\\d{8}-\\d{6})");

  private ReplacedVolume() {}

  /** Whether this is such a name, or the one with a time that a restore gives the old data. */
  public static boolean isName(String volume) {
    // The pattern backtracks through a whole name, and most names lack the infix.
    return volume.contains(INFIX) && NAME.matcher(volume).matches();
  }

  public static String name(String volume, int number) {
    return volume + INFIX + Integer.toUnsignedString(number);
  }
}
