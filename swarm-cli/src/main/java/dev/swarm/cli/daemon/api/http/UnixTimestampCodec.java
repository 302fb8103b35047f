package dev.swarm.cli.daemon.api.http;

import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats Unix times ({@code seconds.nanoseconds}) in query parameters. Negative times
 * are read as the epoch.
 */
public final class UnixTimestampCodec {
  private static final Pattern FORM = Pattern.compile("(-?)([0-9]{1,11})(?:\\.([0-9]{0,20}))?");

  private UnixTimestampCodec() {}

  public static Instant parse(String parameter, String text) {
    Matcher matcher = FORM.matcher(text);
    if (!matcher.matches()) {
      throw ApiErrorException.badRequest(
          "invalid value for \""
              + parameter
              + "\": '"
              + text
              + "' is not a Unix time, seconds.nanoseconds");
    }
    if (!matcher.group(1).isEmpty()) {
      return Instant.EPOCH;
    }
    String fraction = matcher.group(3) == null ? "" : matcher.group(3);
    return Instant.ofEpochSecond(
        Long.parseLong(matcher.group(2)),
        Integer.parseInt((fraction + "000000000").substring(0, 9)));
  }

  public static String format(Instant time) {
    return "%d.%09d".formatted(time.getEpochSecond(), time.getNano());
  }
}
