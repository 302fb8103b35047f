package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.flag.Unexpected;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A machine that the system's ssh client reaches, with the user's own settings and keys.
 *
 * @param host a name, also one of the user's ssh settings, or an address
 * @param user empty where ssh is to know
 */
record SshTarget(String user, String host, Optional<Integer> port) {
  /** Neither user nor host can be taken for an option. */
  private static final Pattern URL =
      Pattern.compile(
          "ssh://(?:([A-Za-z0-9_][A-Za-z0-9_.-]*)@)?"
              + "(?:\\[([0-9A-Fa-f:]+)]|([A-Za-z0-9_][A-Za-z0-9_.-]*))(?::([0-9]{1,5}))?/?");

  private static final int PORT_MAX = 65_535;

  static SshTarget parse(String text) {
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

  private static Unexpected wrong(String text) {
    return new Unexpected("an address such as ssh://root@HOST or ssh://root@HOST:PORT", text);
  }

  /**
   * The words that run {@code command} there.
   *
   * @param identity a file with a key; empty for ssh's own choice
   * @param command for the shell there; never made of what a user typed
   */
  List<String> command(String identity, String command) {
    // A connection that is cut ends within half a minute, and a machine that is off at once.
    List<String> words = new ArrayList<>(List.of("ssh", "-T", "-o", "ConnectTimeout=10"));
    words.addAll(List.of("-o", "ServerAliveInterval=10", "-o", "ServerAliveCountMax=3"));
    if (!identity.isEmpty()) {
      words.addAll(List.of("-i", identity));
    }
    if (!user.isEmpty()) {
      words.addAll(List.of("-l", user));
    }
    port.ifPresent(number -> words.addAll(List.of("-p", Integer.toString(number))));
    words.addAll(List.of("--", host, command));
    return words;
  }

  /** As messages name it. */
  @Override
  public String toString() {
    return user.isEmpty() ? host : user + "@" + host;
  }
}
