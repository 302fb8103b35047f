package dev.swarm.cli.connection;

import dev.swarm.core.base.text.InvalidValueException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The destination of an SSH connection. The system's ssh client applies the user's settings and
 * keys.
 *
 * @param host a host name, an alias from the user's ssh configuration, or an address
 * @param user empty for ssh's default
 */
public record SshTarget(String user, String host, Optional<Integer> port) {
  /** The user and the host cannot start with a hyphen, so ssh never reads them as options. */
  private static final Pattern URL =
      Pattern.compile(
          "ssh://(?:([A-Za-z0-9_][A-Za-z0-9_.-]*)@)?"
              + "(?:\\[([0-9A-Fa-f:]+)]|([A-Za-z0-9_][A-Za-z0-9_.-]*))(?::([0-9]{1,5}))?/?");

  private static final int PORT_MAX = 65_535;

  public static SshTarget parse(String text) {
    Matcher parts = URL.matcher(text);
    if (!parts.matches()) {
      throw wrong(text);
    }
    Optional<Integer> port = Optional.ofNullable(parts.group(4)).map(Integer::parseInt);
    if (port.filter(number -> number < 1 || number > PORT_MAX).isPresent()) {
      throw wrong(text);
    }
    return new SshTarget(group(parts, 1), group(parts, 2) + group(parts, 3), port);
  }

  private static String group(Matcher parts, int number) {
    return Optional.ofNullable(parts.group(number)).orElse("");
  }

  private static InvalidValueException wrong(String text) {
    return new InvalidValueException(
        "an address such as ssh://root@HOST or ssh://root@HOST:PORT", text);
  }

  /**
   * Returns the ssh command line that runs {@code command} on this host.
   *
   * @param identity a private key file; empty for ssh's default
   * @param command a command for the remote shell; must not contain user input
   */
  public List<String> command(String identity, String command) {
    List<String> words =
        words(
            "ssh",
            Duration.ofSeconds(10),
            identity.isEmpty() ? List.of() : List.of("-i", identity));
    words.add(command);
    return words;
  }

  /** Returns the ssh command line up to the host. A broken connection ends after about 30 s. */
  List<String> words(String executable, Duration connectTimeout, List<String> options) {
    List<String> words = new ArrayList<>(List.of(executable, "-T"));
    words.addAll(List.of("-o", "ConnectTimeout=" + connectTimeout.toSeconds()));
    words.addAll(List.of("-o", "ServerAliveInterval=10", "-o", "ServerAliveCountMax=3"));
    words.addAll(options);
    if (!user.isEmpty()) {
      words.addAll(List.of("-l", user));
    }
    port.ifPresent(number -> words.addAll(List.of("-p", Integer.toString(number))));
    words.addAll(List.of("--", host));
    return words;
  }

  @Override
  public String toString() {
    return user.isEmpty() ? host : user + "@" + host;
  }

  public String url() {
    return "ssh://"
        + (user.isEmpty() ? "" : user + "@")
        + (host.contains(":") ? "[" + host + "]" : host)
        + port.map(number -> ":" + number).orElse("");
  }
}
