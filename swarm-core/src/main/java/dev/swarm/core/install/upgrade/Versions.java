package dev.swarm.core.install.upgrade;

import java.util.Arrays;
import java.util.Comparator;
import java.util.regex.Pattern;

/** Orders Swarm's version numbers. A suffix such as {@code -rc1} does not count. */
final class Versions {
  static final Comparator<String> ORDER = Comparator.comparing(Versions::numbers, Arrays::compare);

  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  private Versions() {}

  static boolean isOlder(String version, String other) {
    return ORDER.compare(version, other) < 0;
  }

  private static int[] numbers(String version) {
    return NUMBER
        .matcher(version)
        .results()
        .limit(3)
        .mapToInt(number -> Integer.parseInt(number.group()))
        .toArray();
  }
}
