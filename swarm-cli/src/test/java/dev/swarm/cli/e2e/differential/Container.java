package dev.swarm.cli.e2e.differential;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * A running container.
 *
 * @param pid its first process, on its host
 * @param health empty without a health check
 */
record Container(Host host, String id, long pid, String service, int replica, String health) {
  private static final String PROBE =
      """
      names=$1 state=$2 hooks=$3; shift 3
      [ -d $state ] || state=/dev/shm
      [ -p $state/crash ] && cat $state/start || exit
      [ ! -e $hooks ] || cat $hooks
      show() {
        if [ -L "$1" ]; then echo "$1 -> $(readlink "$1")"
        elif [ -d "$1" ]; then
          echo "$1/"
          for child in "$1"/* "$1"/.[!.]*; do [ ! -e "$child" ] && [ ! -L "$child" ] || show "$child"; done
        else
          [ -x "$1" ] && echo "$1 is executable"
          line=; read -r line <"$1"; echo "$1 begins with $line"
          files="$files$1:"
        fi
      }
      for path; do
        [ -e "$path" ] || continue
        show "$path" 2>&1
        # With a symbolic link, a read-only directory becomes a layer, which is writable.
        case $path in /code | /conf) grep -q " $path " /proc/mounts || continue ;; esac
        # The engine gives the tmpfs of a restarted container another mode.
        case $path in /run/secrets | /motd | /scratch) ;; *) [ -w "$path" ] && touch -c "$path" 2>/dev/null && echo "$path is writable" ;; esac
      done
      [ -z "$files" ] || (IFS=:; md5sum $files 2>&1)
      for name in $names; do
        # The reference's engine has no firewall, so it would route to another network's address.
        case $name in 10.*) grep -qF " ${name%.*}." /proc/net/fib_trie || continue ;; esac
        who=$(RES_OPTIONS=attempts:1 timeout 3 wget -qO- http://$name:8000/who 2>/dev/null) && echo "$name is $who"
      done
      echo probed
      """;

  CommandResult sh(String script, String... arguments) {
    return host.docker(
        Stream.concat(Stream.of("exec", id, "sh", "-c", script, "sh"), Stream.of(arguments))
            .toArray(String[]::new));
  }

  /** Whether both containers are in the same namespace of a kind, such as {@code net}. */
  boolean shares(String kind, Container other) {
    try {
      return namespace(kind).equals(other.namespace(kind));
    } catch (IOException exited) {
      return false;
    }
  }

  private Path namespace(String kind) throws IOException {
    return Files.readSymbolicLink(host.file("/proc/%d/ns/%s".formatted(pid, kind)));
  }

  /**
   * Returns what the container's user sees, and which of the names answer. Entering the namespaces
   * takes much less CPU time than {@code docker exec}.
   */
  List<String> probe(Collection<String> names) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "env",
                "-i",
                "PATH=/bin:/usr/bin",
                "nsenter",
                "--target=" + pid,
                "--mount",
                "--net",
                "--pid",
                "--uts"));
    try {
      Path process = host.file("/proc/" + pid);
      words.add("--setuid=" + Files.getAttribute(process, "unix:uid"));
      words.add("--setgid=" + Files.getAttribute(process, "unix:gid"));
    } catch (IOException exited) {
      return List.of();
    }
    words.addAll(List.of("sh", "-c", PROBE, "sh", String.join(" ", names)));
    words.addAll(List.of(GeneratedSidecar.SIDECAR_STATE, GeneratedSidecar.HOOK_LOG));
    words.addAll(GeneratedProject.TARGETS);
    return host.run(words.toArray(String[]::new)).out().lines().toList();
  }
}
