package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import java.util.ArrayList;
import java.util.List;

/**
 * A test fixture: an overlay network with a web server on every node, and helpers that check DNS
 * and connectivity between those servers.
 */
final class SharedOverlayFixture {
  static final String NETWORK = "shared";
  static final String BYTES = "20971520";

  /** Serves its node's hostname at {@code /}, and {@link #BYTES} bytes at {@code /large}. */
  private static final String SERVER =
      "mkdir -p /tmp/www && echo $HOST > /tmp/www/index.html"
          + " && busybox dd if=/dev/zero of=/tmp/www/large bs=1048576 count=20 2>/dev/null"
          + " && exec httpd -f -p 80 -h /tmp/www";

  private SharedOverlayFixture() {}

  static void create(Host manager) {
    manager.daemon().docker("network", "create", "-d", "overlay", "--attachable", NETWORK).ok();
    onEachNode(
        manager,
        "web",
        "--stop-signal=KILL",
        "--restart-delay=1s",
        "--hostname=on-{{.Node.Hostname}}",
        "--env=HOST={{.Node.Hostname}}",
        "busybox",
        "sh",
        "-c",
        SERVER);
  }

  /**
   * Waits until the servers on these nodes reach each other by hostname and DNS lists no others.
   */
  static void awaitOnly(Host... nodes) {
    for (Host from : nodes) {
      Poller.await(
          from + " finds " + nodes.length,
          LIMIT,
          () -> resolvedAddressCount(from, "tasks.web") == nodes.length);
      for (Host to : nodes) {
        awaitAnswer(from, "on-" + to.name(), to);
      }
    }
  }

  static void awaitAnswer(Host from, String name, Host to) {
    Poller.await(
        name + " answers " + from, LIMIT, () -> get(from, name, "").line().equals(to.name()));
  }

  static String container(Host host, String format) {
    return host.docker(
            "ps", "--format", format, "--filter", "label=com.docker.swarm.service.name=web")
        .line();
  }

  static CommandResult inside(Host host, String script) {
    return host.docker("exec", container(host, "{{.ID}}"), "sh", "-c", script);
  }

  static CommandResult get(Host from, String name, String file) {
    return inside(from, "busybox timeout 10 wget -q -O - http://" + name + "/" + file);
  }

  static long resolvedAddressCount(Host from, String name) {
    return inside(from, "busybox nslookup " + name + " | grep -c 'Address.* 10\\.0\\.'")
        .out()
        .strip()
        .lines()
        .mapToLong(Long::parseLong)
        .findFirst()
        .orElse(0);
  }

  static void onEachNode(Host manager, String name, String... rest) {
    List<String> words = new ArrayList<>(List.of("service", "create", "-d", "--name", name));
    words.addAll(List.of("--mode", "global", "--network", NETWORK));
    words.addAll(List.of(rest));
    manager.swarm(words.toArray(String[]::new)).ok();
  }
}
