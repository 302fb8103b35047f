package dev.swarm.cli.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Timestamp;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ApiTimeFormatterTest {
  @Test
  void timesAreFormattedAsDateTimeFormatterFormatsThem() {
    Random random = new Random(1);
    for (int i = 0; i < 5000; i++) {
      int unit = (int) Math.pow(10, i % 10);
      Timestamp time =
          Timestamp.newBuilder()
              .setSeconds(random.nextLong(-70_000_000_000L, 260_000_000_000L))
              .setNanos(random.nextInt(1_000_000_000) / unit * unit)
              .build();
      assertEquals(reference(time, 0), ApiTimeFormatter.rfc3339(time));
      assertEquals(reference(time, 9), ApiTimeFormatter.rfc3339Padded(time));
    }
  }

  private static String reference(Timestamp time, int fractionDigitsMin) {
    return new DateTimeFormatterBuilder()
        .appendPattern("uuuu-MM-dd'T'HH:mm:ss")
        .appendFraction(ChronoField.NANO_OF_SECOND, fractionDigitsMin, 9, true)
        .appendLiteral('Z')
        .toFormatter(Locale.ROOT)
        .format(ApiTimeFormatter.instant(time).atOffset(ZoneOffset.UTC));
  }
}
