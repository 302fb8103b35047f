package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A fixed address follows its task between two nodes, with an old and a new engine. */
@NeedsHosts
@FullSuiteOnly
final class FixedAddressIT {
  private static final String RESOLVER = "172.22.1.2";

  /** A stale neighbor entry would last longer. */
  private static final Duration BEFORE_ARP_EXPIRES = Duration.ofSeconds(15);

  /** The resolver's web server replies with its version and the caller's address. */
  private static final String STACK =
      """
      x-client: &client
        image: busybox
        command: [sleep, "100000"]
        stop_signal: KILL
        dns: [172.22.1.2]
      services:
        manager0:
          <<: *client
          networks: {default: {driver_opts: {dev.swarm.ipv4-address: 172.22.1.3}}}
          deploy: {placement: {constraints: [node.hostname==manager0]}}
        worker0:
          <<: *client
          networks: {default: {driver_opts: {dev.swarm.ipv4-address: 172.22.1.254}}}
          deploy: {placement: {constraints: [node.hostname==worker0]}}
        broker:
          image: busybox
          command:
            - sh
            - -c
            - |
              own=$$(busybox nslookup -type=a broker | busybox sed -n 's/^Address: //p')
              exec httpd -f -p "$$own:9092" -h /www
          stop_signal: KILL
          healthcheck: {test: "wget -q -O /dev/null http://broker:9092/", interval: 1s, retries: 30}
          deploy: {placement: {constraints: [node.hostname==manager0]}}
        resolver:
          image: busybox
          stop_signal: KILL
          environment: {VERSION: "0"}
          command:
            - sh
            - -c
            - |
              busybox mkdir /www/cgi-bin
              cat > /www/cgi-bin/who <<'END'
              #!/bin/sh
              caller=$${REMOTE_ADDR##*:}
              printf 'Content-Type: text/plain\\r\\n\\r\\n%s' "$$VERSION $${caller%]}"
              END
              busybox chmod +x /www/cgi-bin/who
              exec httpd -f -p 80 -h /www
          networks: {default: {driver_opts: {dev.swarm.ipv4-address: 172.22.1.2}}}
          deploy:
            update_config: {order: start-first, monitor: 1s}
            placement: {constraints: [node.labels.resolver==true]}
      networks:
        default: {ipam: {config: [{subnet: 172.22.1.0/24}]}}
      """;

  /** Answers every query with the address 192.0.2.7. */
  private static final String DNS_SERVER =
      """
      import socket
      server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
      server.bind(("172.22.1.2", 53))
      while True:
          query, client = server.recvfrom(512)
          question = query[12 : query.index(0, 12) + 5]
          header = query[:2] + bytes.fromhex("8180 0001 0001 0000 0000")
          record = bytes.fromhex("c00c 0001 0001 00000001 0004 c0000207")
          server.sendto(header + question + record, client)
      """;

  private final TestEnvironment environment = TestEnvironment.open("fixed-address");
  private final Host manager = environment.host("manager0");
  private final Host worker = environment.host("worker0");
  private final Map<Host, String> clients = Map.of(manager, "172.22.1.3", worker, "172.22.1.254");

  @AfterEach
  void close() {
    environment.close();
  }

  @Test
  void addressFollowsItsTaskAndWaitsForADownNode() throws IOException {
    manager.engine().of(EngineKind.STOCK);
    SwarmDriver swarm = SwarmSetup.start(manager, worker);
    run("node update --label-add resolver=true manager0");
    Path file = Files.writeString(manager.disk().resolve("stack.yml"), STACK);
    run("stack deploy --resolve-image never -c " + file + " mail");
    for (String service : List.of("manager0", "worker0", "broker", "resolver")) {
      swarm.awaitReplicas("mail_" + service, 1);
    }
    assertServes(manager, 0);

    environment.journal().step("a single replica listens on its name, and others use its VIP");
    String ip = "{{(index .Endpoint.VirtualIPs 0).Addr}}";
    String vip = manager.swarm("service", "inspect", "--format", ip, "mail_broker").line();
    assertTrue(lookUp(worker, "broker").contains(vip.replace("/24", "\n")));
    assertTrue(inClient(worker, "wget -q -O - http://broker:9092/").ok().contains("It works"));

    environment.journal().step("the task is replaced on its node, and then on the other");
    run("service update --env-add VERSION=1 mail_resolver");
    assertServes(manager, 1);
    run(
        "service update --env-add VERSION=2 --constraint-rm node.labels.resolver==true"
            + " --constraint-add node.hostname==worker0 mail_resolver");
    assertServes(worker, 2);

    environment.journal().step("the service waits for its partitioned node");
    run("service update --constraint-rm node.hostname==worker0 mail_resolver");
    worker.partition();
    swarm.awaitStatus(worker, "Down");
    Poller.assertStaysTrue(
        "no second task starts", Duration.ofSeconds(5), () -> resolver(manager).isEmpty());
    assertTrue(manager.swarm("health").out().contains("make sure that the node is off"));

    environment.journal().step("a drain gives the task up, and the node then returns");
    swarm.availability(worker, "drain");
    Poller.await("the replacement starts", LIMIT, () -> !resolver(manager).isEmpty());
    awaitReply(manager, 2);
    worker.heal();
    Poller.await("the old task stops", LIMIT, () -> resolver(worker).isEmpty());
    swarm.availability(worker, "active");
    swarm.awaitReplicas("mail_worker0", 1);
    assertServes(manager, 2);
  }

  private void run(String line) {
    manager.swarm(line.split(" ")).ok();
  }

  private static String resolver(Host node) {
    return node.docker("ps", "-q", "--filter", "name=mail_resolver").ok().strip();
  }

  private static CommandResult inClient(Host node, String command) {
    String client = node.docker("ps", "-q", "--filter", "name=mail_" + node.name()).line();
    return node.docker("exec", client, "sh", "-c", command);
  }

  private static String lookUp(Host node, String name) {
    return inClient(node, "busybox nslookup -type=a " + name).out();
  }

  private void awaitReply(Host node, int version) {
    String get = "busybox timeout 2 wget -q -O - http://%s/cgi-bin/who".formatted(RESOLVER);
    Poller.await(
        "the resolver answers " + node, BEFORE_ARP_EXPIRES, () -> inClient(node, get).succeeded());
    assertEquals(version + " " + clients.get(node), inClient(node, get).ok().strip());
  }

  /** Asserts that both clients reach the resolver from their own addresses, and use its DNS. */
  private void assertServes(Host node, int version) {
    assertFalse(resolver(node).isEmpty(), () -> "the resolver is not on " + node);
    String pid = node.docker("inspect", "--format", "{{.State.Pid}}", resolver(node)).line();
    Process dns =
        node.start(
            List.of("nsenter", "-t", pid, "--net", "python3", "-c", DNS_SERVER),
            Map.of(),
            node.log("dns"));
    try {
      for (Host client : List.of(manager, worker)) {
        awaitReply(client, version);
        Poller.await(
            "the resolver answers a query from " + client,
            LIMIT,
            () -> lookUp(client, "mx.example.test").contains("192.0.2.7"));
      }
    } finally {
      dns.destroy();
    }
  }
}
