package dev.swarm.core.model.wire;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The errors that ask a client to repeat an exec, because the service's newest version does not
 * run. The leader holds no waiting request, which could run after its user has given up. Clients
 * parse the texts, so they must not change.
 */
public final class ExecWait {
  private static final Pattern MESSAGE =
      Pattern.compile(
          "(?:cannot exec: )?the new version of service \\S+ is not running yet(?: \\(deploy"
              + " (.+)\\))?");

  private static final String OUTDATED = "the command may run in an old version of service ";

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

  /** Returns the text that asks the client to warn, and to accept any version. */
  public static String outdated(String service, String cause) {
    return OUTDATED + service + ": " + cause + "; see 'swarm stack status'";
  }

  /** Returns the warning, if the error is from {@link #outdated}. */
  public static Optional<String> warning(@Nullable String error) {
    return Optional.ofNullable(error)
        .map(text -> text.replaceFirst("^cannot exec: ", ""))
        .filter(text -> text.startsWith(OUTDATED));
  }
}
