package dev.swarm.core.model;

import dev.swarm.v1.DataVersion;

/**
 * Builds and parses the names of secret and config versions, such as {@code db@2}. Users cannot
 * create a name with the separator, so a numbered name is never taken.
 */
public final class VersionNames {
  private static final char SEPARATOR = '@';

  private VersionNames() {}

  public static boolean isNumbered(String name) {
    return name.indexOf(SEPARATOR) >= 0;
  }

  /** Removes the version number from a name, if it has one. */
  public static String original(String name) {
    int at = name.indexOf(SEPARATOR);
    return at < 0 ? name : name.substring(0, at);
  }

  static String numbered(String name, int number) {
    return original(name) + SEPARATOR + number;
  }

  static String of(String name, DataVersion version) {
    return version.getSuperseded() ? numbered(name, version.getNumber()) : original(name);
  }
}
