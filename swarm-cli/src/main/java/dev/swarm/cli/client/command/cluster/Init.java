package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.flag.Numbers;
import dev.swarm.cli.client.command.flag.Unexpected;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.http.DaemonRejection;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.Target;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Implements {@code swarm init}. */
public final class Init {
  private static final String OTHER_MANAGERS =
      """
      The lost managers are now workers of this swarm. If one comes back, run 'swarm leave --force' on it
      and join it again. Otherwise, a majority of them could keep running the old swarm alongside this one.\
      """;

  private Init() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(SwarmSpecFlags.cluster());
    flags.addAll(
        List.of(
            Flag.value(
                "advertise-addr",
                "string",
                "Address to advertise to other nodes (<ip|interface>[:port])"),
            Flag.value(
                    "availability",
                    "string",
                    "Availability of this node (\"active\", \"pause\", \"drain\") (default"
                        + " \"active\")")
                .of("active", "pause", "drain"),
            Flag.value(
                "data-path-addr", "string", "Address or interface for overlay network traffic"),
            Flag.value(
                "data-path-port",
                "number",
                "UDP port for overlay network traffic (1024 to 49151) (default 4789)"),
            Flag.list(
                "default-addr-pool",
                "cidr",
                "Address pool for the subnets of overlay networks (\"10.20.0.0/16\")"),
            Flag.value(
                "default-addr-pool-mask-length",
                "number",
                "Prefix length of the subnets allocated from the address pool (default 24)"),
            Flag.toggle(
                "force-new-cluster",
                "Recover from a lost quorum by making this node the only manager"),
            Flag.value(
                "listen-addr",
                "address",
                "Address to listen on as a manager (<ip|interface>[:port]) (default"
                    + " 0.0.0.0:2377)")));
    return Command.of(
        "init", "", 0, 0, "Initialize a swarm with this node as its manager", flags, Init::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    String nodeId = init(context, request(flags));
    context.print("Swarm initialized: current node (" + nodeId + ") is now a manager.\n\n");
    JoinHint.print(context, nodeId, "worker");
    context.line(
        "To add a manager to this swarm, run 'swarm join-token manager' and follow the"
            + " instructions.");
    if (flags.on("autolock")) {
      UnlockKey.print(context);
    }
    // On standard error: scripts parse standard output, which has the same form as Docker's.
    context.warn(
        "\nTo use the docker CLI with this swarm, run:\n\n    export DOCKER_HOST="
            + context.api().endpoint()
            + "\n");
    SwarmSpecFlags.remark(context, flags);
    if (flags.on("force-new-cluster")) {
      context.warn(context.info()); // reports any lost data
      context.warn(OTHER_MANAGERS);
    }
    return 0;
  }

  private static String init(Context context, ObjectNode request) throws IOException {
    try {
      return context.api().post(Target.of("swarm", "init"), request).asText();
    } catch (DaemonRejection e) {
      String message = String.valueOf(e.getMessage());
      if (message.contains("could not choose an IP address to advertise")
          || message.contains("could not find the system's IP address")) {
        throw new DaemonRejection(e.status(), message + " - specify one with --advertise-addr");
      }
      throw Pending.explained(context, e);
    }
  }

  private static ObjectNode request(Flags flags) {
    ObjectNode request =
        Json.object()
            .put("ListenAddr", SwarmSpecFlags.listenAddress(flags))
            .put("AdvertiseAddr", flags.text("advertise-addr"))
            .put("DataPathAddr", flags.text("data-path-addr"))
            .put("DataPathPort", flags.value("data-path-port", Numbers::uint).orElse(0L));
    List<String> pools = new ArrayList<>();
    flags.values("default-addr-pool", Init::cidrs).forEach(pools::addAll);
    request.set("DefaultAddrPool", Json.strings(pools));
    request
        .put("ForceNewCluster", flags.on("force-new-cluster"))
        .put("AutoLockManagers", flags.on("autolock"))
        .put("Availability", SwarmSpecFlags.availability(flags))
        .put("SubnetSize", flags.value("default-addr-pool-mask-length", Numbers::uint).orElse(24L));
    ObjectNode spec = request.putObject("Spec");
    for (String part :
        List.of(
            "Orchestration",
            "Raft",
            "Dispatcher",
            "CAConfig",
            "TaskDefaults",
            "EncryptionConfig")) {
      spec.putObject(part);
    }
    SwarmSpecFlags.apply(flags, spec);
    return request;
  }

  private static List<String> cidrs(String text) {
    return Arrays.stream(text.split(",", -1)).map(pool -> cidr(pool.strip())).toList();
  }

  private static String cidr(String text) {
    if (!text.matches("[0-9a-fA-F.:]+/\\d{1,3}")) {
      throw new Unexpected("a subnet such as 10.20.0.0/16", text);
    }
    return text;
  }
}
