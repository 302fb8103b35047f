package dev.swarm.cli.daemon.api.http;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.server.Request;

/** The browser for which the dashboard calls the daemon, as the audit log names it. */
public record DashboardClient(String name, String address) {
  public static final String HEADER = "Swarm-Dashboard-Client";

  private static final int NAME_CHARS_MAX = 200;
  private static final Pattern VALUE =
      Pattern.compile("([\\w.:%-]{1,64}) (\\p{Print}{1," + NAME_CHARS_MAX + "})");

  /** Returns {@code headers} together with the header that names this client. */
  public Map<String, String> addTo(Map<String, String> headers) {
    Map<String, String> all = new HashMap<>(headers);
    all.put(
        HEADER,
        address
            + " "
            + name.substring(0, Math.min(name.length(), NAME_CHARS_MAX))
                .replaceAll("\\P{Print}", "?"));
    return all;
  }

  /** Accepts the header of a request, which must come from an administrator. */
  public static void trust(Request request) {
    String header = request.getHeaders().get(HEADER);
    if (header != null) {
      Matcher value = VALUE.matcher(header);
      if (!value.matches()) {
        throw ApiErrorException.badRequest("the header " + HEADER + " is malformed");
      }
      request.setAttribute(HEADER, new DashboardClient(value.group(2), value.group(1)));
    }
  }

  static Optional<DashboardClient> of(Request request) {
    return Optional.ofNullable((DashboardClient) request.getAttribute(HEADER));
  }
}
