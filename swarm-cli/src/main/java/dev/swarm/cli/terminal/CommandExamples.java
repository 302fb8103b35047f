package dev.swarm.cli.terminal;

import static java.util.Map.entry;

import java.util.Map;
import java.util.Optional;

/** One example for each of the commonest commands, for help, man pages and the CLI reference. */
public final class CommandExamples {
  private static final Map<String, String> ARGUMENTS =
      Map.ofEntries(
          entry("init", "--advertise-addr 192.0.2.1"),
          entry("join", "--token \"$TOKEN\" 192.0.2.1:2377"),
          entry("join-token", "worker"),
          entry("daemon", "--config-file /etc/swarm/daemon.yaml --validate"),
          entry("node ls", "--filter role=manager"),
          entry("node update", "--label-add zone=east worker1"),
          entry("node drain", "worker1"),
          entry("service create", "--name web --replicas 3 --publish 8080:80 nginx"),
          entry("service ls", "--filter name=web"),
          entry("service ps", "--filter desired-state=running web"),
          entry("service inspect", "--pretty web"),
          entry("service logs", "--follow --tail 100 web"),
          entry("service scale", "web=5"),
          entry("service update", "--image nginx:1.29 web"),
          entry("stack deploy", "--compose-file compose.yaml shop"),
          entry("stack ps", "--no-trunc shop"),
          entry("compose up", "--detach --build"),
          entry("exec", "-it web sh"),
          entry("port-forward", "shop_db 15432:5432"),
          entry("network create", "--driver overlay --attachable backend"),
          entry("secret create", "db_password password.txt"));

  private CommandExamples() {}

  /** Returns the example for a command such as {@code node ls}, if it has one. */
  public static Optional<String> of(String path) {
    return Optional.ofNullable(ARGUMENTS.get(path)).map(words -> "swarm " + path + " " + words);
  }
}
