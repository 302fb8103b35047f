package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.http.DaemonRejection;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.Target;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm join}. */
public final class Join {
  private Join() {}

  public static Command command() {
    return Command.of(
        "join",
        "HOST:PORT",
        1,
        1,
        "Join a swarm as a worker or manager, depending on the token",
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
            Flag.toggle(
                "rejoin",
                "Reconnect to this node's swarm at the given address, after a restore or with a"
                    + " token from 'swarm node readmit'"),
            Flag.value(
                "listen-addr",
                "address",
                "Address to listen on as a manager (<ip|interface>[:port]) (default 0.0.0.0:2377)"),
            Flag.value(
                "token", "string", "Join token, as printed by 'swarm join-token' on a manager")),
        Join::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    if (flags.on("rejoin")) {
      return rejoin(context, flags, operands);
    }
    ObjectNode request =
        Json.object()
            .put("ListenAddr", SwarmSpecFlags.listenAddress(flags))
            .put("AdvertiseAddr", flags.text("advertise-addr"))
            .put("DataPathAddr", flags.text("data-path-addr"));
    request.set("RemoteAddrs", Json.strings(operands));
    request
        .put("JoinToken", flags.text("token"))
        .put("Availability", SwarmSpecFlags.availability(flags));
    if (context.surroundings().terminal()) {
      context.warn("Joining the swarm at " + operands.getFirst() + " …");
    }
    try {
      context.api().post(Target.of("swarm", "join"), request);
    } catch (DaemonRejection e) {
      throw Pending.explained(context, e);
    }
    boolean manager = context.info().path("Swarm").path("ControlAvailable").asBoolean();
    context.line("This node joined a swarm as a " + (manager ? "manager." : "worker."));
    return 0;
  }

  private static int rejoin(Context context, Flags flags, List<String> operands)
      throws IOException {
    if (flags.hasAny("advertise-addr", "availability", "data-path-addr", "listen-addr")) {
      throw UsageError.conflict(
          "--rejoin cannot be combined with any flag except --token: the node keeps its role and"
              + " settings");
    }
    ObjectNode request = Json.object().put("JoinToken", flags.text("token"));
    request.set("RemoteAddrs", Json.strings(operands));
    context.api().post(Target.of("swarm", "rejoin"), request);
    context.line("This node rejoined its swarm. Its tasks were not interrupted.");
    return 0;
  }
}
