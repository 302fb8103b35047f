package dev.swarm.core.model.spec;

import com.google.protobuf.ByteString;
import docker.swarmkit.v1.LogMessage;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the access log's lines in the service logs of the HTTPS proxy. */
public final class AccessLogLine {
  /** Caddy names each logger of an access log by this prefix, a dot and the configured name. */
  public static final String LOGGER = "http.log.access";

  /** A service's logger has this name, followed by a dot and the service's ID. */
  public static final String NAME = "service";

  private static final int START_BYTES = 200;

  /** Matches only fields that precede all text from the request. */
  private static final Pattern START =
      Pattern.compile(
          "\\{\"ts\":\"[^\"]*\",\"logger\":\""
              + Pattern.quote(LOGGER + "." + NAME + ".")
              + "([^\"]+)\"");

  private AccessLogLine() {}

  /** Returns the ID of the service whose request the line records; empty for any other line. */
  public static Optional<String> serviceId(LogMessage line) {
    ByteString data = line.getData();
    Matcher start =
        START.matcher(data.substring(0, Math.min(data.size(), START_BYTES)).toStringUtf8());
    return start.lookingAt() ? Optional.of(start.group(1)) : Optional.empty();
  }
}
