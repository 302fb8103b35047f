package com.example.billing;

import dev.swarm.node.SwarmNode;
import dev.swarm.node.bootstrap.Bootstrap;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * One of several identical copies that form a swarm and divide the billing among them. A copy
 * listens on three ports: PORT for the swarm, PORT + 1 for its PEERS, and PORT + 2 for probes.
 */
public final class BillingApplication {
  private BillingApplication() {}

  public static void main(String[] args) throws IOException {
    Build build = Build.valueOf(setting("BUILD"));
    String hostname = setting("HOSTNAME");
    String address = setting("LISTEN_ADDRESS");
    int port = Integer.parseInt(setting("PORT"));
    Bootstrap bootstrap =
        Bootstrap.of(List.of(setting("PEERS").split(",")), setting("BOOTSTRAP_SECRET"))
            .withListen(new InetSocketAddress(address, port + 1));

    SwarmNode node =
        SwarmNode.builder(Path.of(setting("DATA_DIR")))
            .hostname(hostname)
            .listen(address + ":" + port)
            .bootstrap(bootstrap)
            .version(build.number())
            .engine(new BillingEngine(setting("DATABASE_URL"), hostname, build))
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(node::shutdown));
    node.onRoleChange(role -> {
      if (role.isManager()) {
        build.declare(node.client().services());
      }
    });
    Probes.serve(node, new InetSocketAddress(address, port + 2));
  }

  private static String setting(String name) {
    return Objects.requireNonNull(System.getenv(name), "set the environment variable " + name);
  }
}
