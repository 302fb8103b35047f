package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A two-node cluster, of Docker or of Swarm, that runs the probe commands of a differential test.
 * Addresses that differ between two swarms are written as placeholders, such as {@code <web@front>}
 * for the address of container web on network front, in both a probe's command and its output.
 */
final class DifferentialTestSwarm {
  private static final Pattern ADDRESS = Pattern.compile("\\b\\d+\\.\\d+\\.\\d+\\.\\d+\\b");
  private static final Pattern PLACEHOLDER = Pattern.compile("<[a-z-]+(@[a-z]+)?>");

  private static final String FUNCTIONS =
      """
      addresses() { ip -o -4 addr | busybox awk '$2 != "lo" { print $4 }'; }
      routes() { ip route | busybox sed 's/ dev .*//'; }
      mtu() { cat /sys/class/net/$(ip -o -4 addr | busybox grep " $1/" | busybox awk '{ print $2 }')/mtu; }
      resolv() { busybox grep "^$1" /etc/resolv.conf; }
      hosts() { busybox grep "$(hostname)" /etc/hosts | busybox cut -f1; }
      answers() {
        busybox nslookup "$@" 2>&1 | busybox sed -nE -e '/:53$/d' -e 's/^Address: //p' \\
          -e 's/.* = //p' -e 's/.*No answer/empty/p' -e "s/.*can't find.*: //p" \\
          -e 's/.*timed out.*/timeout/p' | busybox grep . || echo empty
      }
      lookup() { answers -type="$1" "$2"; }
      reverse() { answers "$1"; }
      reach() { busybox timeout 2 wget -q -O /dev/null "http://$1" 2>/dev/null && echo yes || echo no; }
      ping() { busybox ping -c 1 -W 2 -s "$2" "$1" >/dev/null 2>&1 && echo yes || echo no; }
      """;

  private record Container(Host host, String id) {}

  private final Host manager;
  private final Host worker;
  private final boolean docker;
  private final Map<String, Container> containers = new LinkedHashMap<>();
  private final Map<String, String> addresses = new LinkedHashMap<>();

  /**
   * @param docker whether the engines form the swarm themselves
   */
  DifferentialTestSwarm(Host manager, Host worker, boolean docker) {
    this.manager = manager;
    this.worker = worker;
    this.docker = docker;
    addresses.put("<manager>", manager.address());
    addresses.put("<worker>", worker.address());
  }

  void start() {
    if (docker) {
      manager.engine().start();
      worker.engine().start();
      manager.docker("swarm", "init", "--advertise-addr", manager.address()).ok();
      String token = manager.docker("swarm", "join-token", "-q", "worker").line();
      worker.docker("swarm", "join", "--token", token, manager.address() + ":2377").ok();
    } else {
      SwarmDriver.init(manager).join(worker);
    }
  }

  /** Runs the docker client on the manager. An argument ON_MANAGER or ON_WORKER is a constraint. */
  CommandResult docker(String... arguments) {
    List<String> words = new ArrayList<>();
    for (String argument : arguments) {
      words.add(
          switch (argument) {
            case "ON_MANAGER" -> "--constraint=node.role==manager";
            case "ON_WORKER" -> "--constraint=node.role==worker";
            default -> argument;
          });
    }
    String[] line = words.toArray(String[]::new);
    return docker ? manager.docker(line) : manager.daemon().docker(line);
  }

  void awaitContainers(int count) {
    Poller.await(
        count + " containers run in " + this,
        SwarmDriver.LIMIT.multipliedBy(2),
        () -> {
          containers.clear();
          List.of(manager, worker).forEach(this::listContainers);
          assertEquals(count, containers.size(), containers::toString);
          return true;
        });
    containers.forEach(this::recordAddresses);
    for (String service : docker("service", "ls", "--format", "{{.Name}}").ok().lines().toList()) {
      recordVirtualIps(service);
    }
  }

  private void listContainers(Host host) {
    for (String line : host.docker("ps", "--format", "{{.Names}} {{.ID}}").ok().lines().toList()) {
      String[] words = line.split(" ", 2);
      containers.put(words[0].split("\\.", 2)[0], new Container(host, words[1]));
    }
  }

  private void recordAddresses(String name, Container container) {
    String format =
        "{{range $n, $e := .NetworkSettings.Networks}}{{println $n $e.IPAddress}}{{end}}";
    for (String line : inspect(container, format).lines().toList()) {
      String[] words = line.split(" ", 2);
      addresses.put("<%s@%s>".formatted(name, words[0]), words[1]);
    }
  }

  private void recordVirtualIps(String service) {
    String format = "{{range .Endpoint.VirtualIPs}}{{println .NetworkID .Addr}}{{end}}";
    for (String line :
        docker("service", "inspect", "-f", format, service).line().lines().toList()) {
      String[] words = line.split("[ /]", -1);
      if (words.length > 1) {
        String network = docker("network", "inspect", "-f", "{{.Name}}", words[0]).line();
        addresses.put("<%s-vip@%s>".formatted(service, network), words[1]);
      }
    }
  }

  private static String inspect(Container container, String format) {
    return container.host().docker("inspect", "-f", format, container.id()).line();
  }

  private Container container(String name) {
    return Objects.requireNonNull(containers.get(name), name);
  }

  void startIn(String name, List<String> program) {
    Container container = container(name);
    List<String> words =
        new ArrayList<>(List.of("nsenter", "-n", "-t", inspect(container, "{{.State.Pid}}")));
    words.addAll(program);
    var _ = container.host().start(words, Map.of(), container.host().log(name));
  }

  /** Returns the output of a shell command in a container, as sorted lines joined by commas. */
  String probe(String name, String command) {
    String script =
        PLACEHOLDER
            .matcher(command)
            .replaceAll(found -> Objects.requireNonNull(addresses.get(found.group()), command));
    Container container = container(name);
    CommandResult commandResult =
        container.host().docker("exec", container.id(), "sh", "-c", FUNCTIONS + script);
    return (commandResult.out() + commandResult.err())
        .lines()
        .map(this::normalise)
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private String normalise(String line) {
    return ADDRESS
        .matcher(line.strip())
        .replaceAll(found -> Matcher.quoteReplacement(placeholder(found.group())))
        .replaceAll("\\.1\\.[a-z0-9]{25}", ".1.TASK");
  }

  private String placeholder(String address) {
    return addresses.entrySet().stream()
        .filter(entry -> entry.getValue().equals(address))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseGet(() ->
            address
                .replaceFirst("^172\\.\\d+\\.0\\.(?![01]$)\\d+$", "<gwbridge>")
                .replaceFirst("^172\\.\\d+\\.0\\.", "gwbridge.")
                .replaceFirst("^10\\.0\\.0\\.(?!0$)\\d+$", "<node@ingress>"));
  }

  @Override
  public String toString() {
    return docker ? "Docker" : "Swarm";
  }
}
