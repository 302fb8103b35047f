package dev.swarm.compose.yaml;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Optional;

/** Formats an unquoted YAML float as Docker does, so that {@code 1.10} becomes {@code 1.1}. */
final class YamlFloatNormalizer {
  private static final int PLAIN_EXPONENT_MIN = -4;
  private static final int PLAIN_EXPONENT_MAX = 5;

  private YamlFloatNormalizer() {}

  /**
   * Formats a YAML float as Go's {@code %v} would.
   *
   * @return empty if {@code text} is not a finite double, such as the commit hash {@code 12e4567}
   */
  static Optional<String> canonical(String text) {
    double value;
    try {
      value = Double.parseDouble(text);
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
    if (!Double.isFinite(value)) {
      return Optional.empty();
    }
    String sign = Math.copySign(1, value) < 0 ? "-" : "";
    BigDecimal digits = BigDecimal.valueOf(Math.abs(value)).stripTrailingZeros();
    int exponent = digits.precision() - digits.scale() - 1;
    if (exponent >= PLAIN_EXPONENT_MIN && exponent <= PLAIN_EXPONENT_MAX) {
      return Optional.of(sign + digits.toPlainString());
    }
    String mantissa = digits.scaleByPowerOfTen(-exponent).toPlainString();
    return Optional.of(String.format(Locale.ROOT, "%s%se%+03d", sign, mantissa, exponent));
  }
}
