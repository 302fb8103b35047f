package dev.swarm.core.base.text;

import java.math.BigInteger;

/**
 * Parses durations in Go's syntax: {@code 1h30m}, {@code 1.5s}, {@code 300ms}, {@code 0}. Unlike
 * Go, it also accepts days of 24 hours: {@code 2d12h}.
 */
public final class DurationParser {
  private static final int LENGTH_MAX = 64;

  /** Numbers are fixed-point, because initializing BigDecimal takes a command 35 ms. */
  private static final BigInteger SCALE = BigInteger.TEN.pow(LENGTH_MAX);

  private DurationParser() {}

  /**
   * Returns the duration in nanoseconds.
   *
   * @throws InvalidValueException if the text is invalid or negative
   */
  public static long parseNanos(String text) {
    if (text.length() > LENGTH_MAX) {
      throw invalid(text);
    }
    boolean negative = text.startsWith("-");
    String rest = negative || text.startsWith("+") ? text.substring(1) : text;
    if (rest.equals("0")) {
      return 0;
    }
    if (rest.isEmpty()) {
      throw invalid(text);
    }
    BigInteger total = BigInteger.ZERO;
    int at = 0;
    while (at < rest.length()) {
      int number = at;
      while (at < rest.length() && isNumeric(rest.charAt(at))) {
        at++;
      }
      int unit = at;
      while (at < rest.length() && !isNumeric(rest.charAt(at))) {
        at++;
      }
      total =
          total.add(
              number(text, rest.substring(number, unit)).multiply(unit(text, rest, unit, at)));
    }
    if (total.compareTo(BigInteger.valueOf(Long.MAX_VALUE).multiply(SCALE)) > 0) {
      throw invalid(text);
    }
    long nanos = total.divide(SCALE).longValueExact();
    if (negative && nanos > 0) {
      throw new InvalidValueException("a duration of 0 or more", text);
    }
    return nanos;
  }

  private static boolean isNumeric(char c) {
    return (c >= '0' && c <= '9') || c == '.';
  }

  private static BigInteger number(String text, String digits) {
    if (digits.isEmpty() || digits.equals(".") || digits.indexOf('.') != digits.lastIndexOf('.')) {
      throw invalid(text);
    }
    int decimals = digits.contains(".") ? digits.length() - 1 - digits.indexOf('.') : 0;
    return new BigInteger(digits.replace(".", "") + "0".repeat(LENGTH_MAX - decimals));
  }

  private static BigInteger unit(String text, String rest, int from, int to) {
    if (from == to) {
      throw new InvalidValueException(
          "a duration with its unit, such as " + text + "s or " + text + "m", text);
    }
    String unit = rest.substring(from, to);
    return switch (unit) {
      case "ns" -> BigInteger.ONE;
      case "us", "µs", "μs" -> BigInteger.valueOf(1_000);
      case "ms" -> BigInteger.valueOf(1_000_000);
      case "s" -> BigInteger.valueOf(1_000_000_000);
      case "m" -> BigInteger.valueOf(60_000_000_000L);
      case "h" -> BigInteger.valueOf(3_600_000_000_000L);
      case "d" -> BigInteger.valueOf(86_400_000_000_000L);
      default -> throw invalid(text);
    };
  }

  private static InvalidValueException invalid(String text) {
    return new InvalidValueException(
        "a duration such as 1h30m, 10s or 300ms (ns, us, ms, s, m, h, d)", text);
  }
}
