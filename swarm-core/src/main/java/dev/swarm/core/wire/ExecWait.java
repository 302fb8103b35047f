package dev.swarm.core.wire;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The error that asks a client to repeat an exec, because the service's newest version does not run
 * yet. The leader holds no waiting request, which could run after its user has given up. Clients
 * parse the text, so it must not change.
 */
public final class ExecWait {
  private static final Pattern MESSAGE =
      Pattern.compile(
          "(?:cannot exec: )?the new version of service \\S+ is not running yet(?: \\(deploy"
              + " (.+)\\))?");

  private ExecWait() {}

  /** Returns the error's text. {@code deploy} is empty for an update that no deploy follows. */
  public static String message(String service, String deploy) {
    return "the new version of service %s is not running yet%s"
        .formatted(service, deploy.isEmpty() ? "" : " (deploy " + deploy + ")");
  }

  /** Returns the {@code awaited_deploy} of the next request, if the error asks for one. */
  public static Optional<String> awaitedDeploy(@Nullable String error) {
    return Optional.ofNullable(error)
        .map(MESSAGE::matcher)
        .filter(Matcher::matches)
        .map(match -> Objects.requireNonNullElse(match.group(1), ""));
  }
}
