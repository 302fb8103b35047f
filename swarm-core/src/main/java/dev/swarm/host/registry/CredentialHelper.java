package dev.swarm.host.registry;

import dev.swarm.core.base.text.Printable;
import dev.swarm.host.exec.ExternalCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Queries a {@code docker-credential-NAME} program with Docker's credential helper protocol. */
final class CredentialHelper {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Pattern NAME = Pattern.compile("[\\w.+-]+");
  private static final String NOT_FOUND = "credentials not found in native keychain";

  /** The user name by which a helper marks its secret as an identity token. */
  private static final String TOKEN_USER = "<token>";

  private CredentialHelper() {}

  static Optional<Credentials> get(
      String name, String server, Map<String, String> environment, JsonParser parser)
      throws IOException {
    if (!NAME.matcher(name).matches()) {
      throw new IOException("\"" + Printable.of(name) + "\" is not a credential helper name");
    }
    String executable = "docker-credential-" + name;
    ExternalCommand.Result result =
        new ExternalCommand(executable, environment, TIMEOUT).run(List.of("get"), server);
    if (result.exitCode() != 0) {
      if (result.output().strip().equals(NOT_FOUND)) {
        return Optional.empty();
      }
      throw new IOException(
          "%s exited with code %d; run 'echo %s | %s get' to see why"
              .formatted(executable, result.exitCode(), server, executable));
    }
    JsonObjectReader reply =
        JsonObjectReader.parse(parser, result.output(), "the output of " + executable);
    String user = reply.text("Username");
    String secret = reply.text("Secret");
    Credentials found =
        user.equals(TOKEN_USER)
            ? new Credentials(server, "", "", secret, "")
            : new Credentials(server, user, secret, "", "");
    return found.isEmpty() ? Optional.empty() : Optional.of(found);
  }
}
