package dev.swarm.core.base.text;

import java.util.List;

/** Writes and reads the warning of a task that uses a node's local image after a failed pull. */
public final class LocalImageWarning {
  private static final String BEFORE_IMAGE = "using the local image ";

  private LocalImageWarning() {}

  public static String of(String image, boolean hasSameDigest, String reason) {
    return "%s%s, which %s, because the pull failed: %s"
        .formatted(
            BEFORE_IMAGE, image, hasSameDigest ? "has the same digest" : "may be outdated", reason);
  }

  /** Returns the images that the warnings in a task's status message name. */
  public static List<String> imagesIn(String statusMessage) {
    return StatusWarnings.in(statusMessage).stream()
        .filter(warning -> warning.startsWith(BEFORE_IMAGE))
        .map(warning -> warning.substring(BEFORE_IMAGE.length()).split(",", 2)[0])
        .toList();
  }
}
