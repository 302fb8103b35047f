package dev.swarm.cli.connection;

import java.util.regex.Pattern;

/** Rewrites the {@code docker} commands in the daemon's messages as {@code swarm} commands. */
public final class DockerCommandHintRewriter {
  private static final Pattern SWARM = Pattern.compile("\\bdocker swarm (?=[a-z])");
  private static final Pattern OTHERS =
      Pattern.compile(
          "\\bdocker (info|version|(?:node|service|stack|secret|config) [a-z]+"
              + "|network (?:create|inspect|ls|prune|rm))\\b");

  private DockerCommandHintRewriter() {}

  /**
   * Rewrites, for example, {@code docker swarm leave} as {@code swarm leave}. Keeps Docker-only
   * commands.
   */
  public static String of(String message) {
    return message.contains("docker ")
        ? OTHERS.matcher(SWARM.matcher(message).replaceAll("swarm ")).replaceAll("swarm $1")
        : message;
  }
}
