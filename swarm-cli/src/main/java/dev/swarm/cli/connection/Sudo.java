package dev.swarm.cli.connection;

import dev.swarm.core.loop.adopt.ShellWords;

/**
 * Says when a command on another machine runs with passwordless sudo. Root never needs sudo.
 *
 * @param condition a shell command without single quotes, in which {@code $0} is {@code argument}
 */
public record Sudo(String condition, String argument) {
  public static final Sudo NEVER = new Sudo("false", "sh");
  public static final Sudo ALWAYS = new Sudo("true", "sh");

  /** For a command that explains by itself that it needs root. */
  public static final Sudo IF_ALLOWED = new Sudo("sudo -n true 2>/dev/null", "sh");

  /** For a command that needs only a socket, which the account may be able to use without sudo. */
  public static Sudo ifDenied(String socket) {
    return new Sudo("[ -e \"$0\" ] && [ ! -w \"$0\" ] && command -v sudo >/dev/null", socket);
  }

  /**
   * Returns a line for any login shell.
   *
   * @param command a program and its quoted arguments, which sudo writes to the system log
   */
  public String wrap(String command) {
    return "exec sh -c '[ \"$(id -u)\" -ne 0 ] && %s && exec sudo -n -H \"$@\"; exec \"$@\"' %s %s"
        .formatted(condition, ShellWords.quote(argument), command);
  }
}
