package dev.swarm.manager.rpc.audit;

import dev.swarm.core.api.Clock;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.rpc.edge.LineBudget;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Writes one JSON line for each change, exec and denied call. All text is escaped and shortened,
 * but callers must not pass secret data or environment values. Thread-safe.
 */
public final class AuditLog {
  /** The SLF4J logger that receives the lines, at level INFO. */
  public static final String LOGGER = "dev.swarm.audit";

  /** The audit log of this JVM. */
  public static final AuditLog SHARED =
      new AuditLog(new SystemClock(), LoggerFactory.getLogger(LOGGER)::info, LineBudget::real);

  public static final int DETAIL_CHARS_MAX = 4000;

  private static final int VALUE_CHARS_MAX = 500;
  private static final Pattern TOKEN = Pattern.compile("(SWM[A-Z]{3}-)[\\w+/=%-]+");

  private final Clock clock;
  private final Consumer<String> lines;
  private final LineBudget denials;
  private final String address;

  AuditLog(Clock clock, Consumer<String> lines, Function<LineBudget.Summary, LineBudget> budget) {
    this.clock = clock;
    this.lines = lines;
    address = "";
    denials =
        budget.apply((caller, more) ->
            lines.accept(line(caller, "", "", "denied", "") + ",\"count\":" + more + "}"));
  }

  private AuditLog(AuditLog log, String address) {
    clock = log.clock;
    lines = log.lines;
    denials = log.denials;
    this.address = address;
  }

  /** Returns a view of this log whose lines have the caller's IP address, unless that is empty. */
  public AuditLog from(String callerAddress) {
    return new AuditLog(this, callerAddress);
  }

  /**
   * Records a call that was permitted.
   *
   * @param result {@code ok}, or a short name of the error
   */
  public void record(String caller, String operation, String object, String result) {
    record(caller, operation, object, result, "");
  }

  /** Like {@link #record(String, String, String, String)}, with an explanation. */
  public void record(String caller, String operation, String object, String result, String detail) {
    lines.accept(line(caller, operation, object, result, detail) + "}");
  }

  /** Records a denied call. Beyond a few per caller and minute, only their count is recorded. */
  public void denied(String caller, String operation, String object, String reason) {
    if (denials.admits(caller)) {
      record(caller, operation, object, "denied", reason);
    }
  }

  private String line(
      String caller, String operation, String object, String result, String detail) {
    return "{\"time\":\"%s\",%s\"caller\":%s,\"operation\":%s,\"object\":%s,\"result\":%s%s"
        .formatted(
            clock.now(),
            address.isEmpty() ? "" : "\"address\":" + quoted(address) + ",",
            quoted(caller),
            quoted(operation),
            quoted(object),
            quoted(result),
            detail.isEmpty() ? "" : ",\"detail\":" + quoted(detail, DETAIL_CHARS_MAX));
  }

  private static String quoted(String given) {
    return quoted(given, VALUE_CHARS_MAX);
  }

  /** The result is printable ASCII, so no log layout or terminal changes or interprets it. */
  private static String quoted(String given, int charsMax) {
    // A caller may pass a token or key where an ID belongs.
    String text = TOKEN.matcher(given).replaceAll("$1(hidden)");
    StringBuilder json = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (json.length() > charsMax) {
        json.append("...");
        break;
      } else if (c == '"' || c == '\\') {
        json.append('\\').append(c);
      } else if (c < ' ' || c > '~') {
        json.append("\\u%04x".formatted((int) c));
      } else {
        json.append(c);
      }
    }
    return json.append('"').toString();
  }
}
