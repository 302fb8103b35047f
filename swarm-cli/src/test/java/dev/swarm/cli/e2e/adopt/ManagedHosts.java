package dev.swarm.cli.e2e.adopt;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/**
 * Creates hosts for {@code swarm adopt --cluster}. Each has its own installation directories, and a
 * stand-in for systemctl that controls its Docker Engine.
 */
final class ManagedHosts {
  private static final String OVERLAY =
      """
      set -e
      for dir in /opt /usr/bin /usr/local/bin /var/lib /var/log; do
        mkdir -p /run/layers$dir/upper /run/layers$dir/work
        mount -t overlay -o lowerdir=$dir,upperdir=/run/layers$dir/upper,workdir=/run/layers$dir/work layer $dir
      done
      [ ! -d /var/lib/docker ] || mount -t tmpfs tmpfs /var/lib/docker
      rm -rf /usr/bin/swarm /opt/swarm /var/lib/swarm /var/lib/swarm-adopt
      ln -sf "$1" /var/log/swarm.log
      install "$0" /usr/local/bin/systemctl
      """;

  /** The file "hold" delays the end of a stop, so that a test can act while the engine is down. */
  private static final String SYSTEMCTL =
      """
      #!/bin/sh
      cd '@DISK@' && [ "$2" = docker.service ] || exit 5
      case $1 in stop | restart)
        pid=$(cat docker.pid) && kill $pid && while kill -0 $pid; do sleep 0.1; done 2>/dev/null
        [ ! -e hold ] || touch held
        while [ -e hold ]; do sleep 0.1; done
      esac
      case $1 in start | restart)
        [ -e docker.pid ] || setsid @ENGINE@ >>'@LOG@' 2>&1 </dev/null &
      esac
      """;

  private ManagedHosts() {}

  /** Adds a host whose engine is not started yet. */
  static Host add(TestEnvironment lab, String name, EngineKind kind) {
    Host host = DockerHosts.add(lab, name, kind);
    // Keeps the line breaks of a script in the command.
    String engine =
        host.engine().command().stream()
            .map(word -> "'" + word.replace("'", "'\\''") + "'")
            .collect(Collectors.joining(" "));
    Path systemctl = host.disk().resolve("systemctl");
    try {
      Files.writeString(
          systemctl,
          SYSTEMCTL
              .replace("@DISK@", host.disk().toString())
              .replace("@ENGINE@", engine)
              .replace("@LOG@", host.log("engine").toString()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    host.run("sh", "-c", OVERLAY, systemctl.toString(), host.log("swarm").toString()).ok();
    return host;
  }
}
