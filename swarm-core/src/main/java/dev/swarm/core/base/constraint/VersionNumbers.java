package dev.swarm.core.base.constraint;

import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares dotted version numbers, such as {@code 20.10.24}. */
final class VersionNumbers {
  private static final Pattern NUMBERS = Pattern.compile("\\d{1,9}(?:\\.\\d{1,9}){0,5}");

  private VersionNumbers() {}

  static boolean isValid(String text) {
    return NUMBERS.matcher(text).matches();
  }

  /**
   * Compares as many numbers as {@code wanted} has, so {@code 28.5.1} equals {@code 28}. A suffix
   * such as {@code +dfsg1} is ignored. Empty if either text is not a version.
   */
  static OptionalInt compare(String actual, String wanted) {
    Matcher numbers = NUMBERS.matcher(actual);
    if (!numbers.lookingAt() || !isValid(wanted)) {
      return OptionalInt.empty();
    }
    String[] has = numbers.group().split("\\.", -1);
    String[] wants = wanted.split("\\.", -1);
    int order = 0;
    for (int i = 0; i < wants.length && order == 0; i++) {
      int number = i < has.length ? Integer.parseInt(has[i]) : 0;
      order = Integer.compare(number, Integer.parseInt(wants[i]));
    }
    return OptionalInt.of(order);
  }
}
