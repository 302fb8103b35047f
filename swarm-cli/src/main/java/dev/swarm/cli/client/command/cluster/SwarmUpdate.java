package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.flag.Numbers;
import dev.swarm.cli.client.command.flag.Unexpected;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.framework.VersionedEdit;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.Target;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.HelpPage;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Implements {@code swarm update}, which changes the swarm's settings or this node's address. */
public final class SwarmUpdate {
  private static final List<String> OF_THIS_NODE = List.of("advertise-addr", "listen-addr", "host");

  private SwarmUpdate() {}

  public static Command command() {
    return Command.of(
        "update",
        "",
        0,
        0,
        "Change the swarm's settings",
        Stream.concat(SwarmSpecFlags.cluster().stream().map(Flag::ofChange), own().stream())
            .toList(),
        SwarmUpdate::run);
  }

  private static List<Flag> own() {
    return List.of(
        Flag.value(
            "advertise-addr",
            "string",
            "New address to advertise to other nodes (<ip|interface>[:port])"),
        Flag.value(
            "feature-level",
            "number",
            "Pin the feature level (the version of the stored data format) so that managers can be"
                + " downgraded; \"newest\" removes the pin"),
        Flag.value(
            "listen-addr",
            "address",
            "Address to listen on as a manager, with --advertise-addr (<ip|interface>[:port])"));
  }

  private static int move(Context context, Flags flags) throws IOException {
    for (String name : flags.names()) {
      if (!OF_THIS_NODE.contains(name)) {
        throw UsageError.conflict(
            "--advertise-addr changes this node and --%s changes the swarm: run them as separate commands"
                .formatted(name));
      }
    }
    if (!flags.has("advertise-addr")) {
      throw UsageError.conflict("--listen-addr requires --advertise-addr");
    }
    ObjectNode request = Json.object().put("AdvertiseAddr", flags.text("advertise-addr"));
    if (flags.has("listen-addr")) {
      request.put("ListenAddr", SwarmSpecFlags.listenAddress(flags));
    }
    context.api().post(Target.of("swarm", "address"), request);
    context.line(
        "This node's address is now "
            + context.info().path("Swarm").path("NodeAddr").asText()
            + ".");
    return 0;
  }

  private static String highest(String text) {
    if (text.equals("newest")) {
      return "0";
    }
    long level = Numbers.uint(text);
    if (level == 0) {
      throw new Unexpected("the feature level that 'swarm info' shows, or newest", text);
    }
    return Long.toString(level);
  }

  /** Returns the request target that updates the cluster at the version that was read. */
  static Target target(JsonNode swarm) {
    return Target.of("swarm", "update")
        .with("version", swarm.path("Version").path("Index").asText());
  }

  /** Applies {@code edit} to the cluster's spec, and retries after a version conflict. */
  static void change(
      Context context, JsonNode swarm, VersionedEdit.Edit edit, Function<JsonNode, Target> target)
      throws IOException {
    new VersionedEdit(
            "the swarm",
            context::swarm,
            edit,
            now -> context.api().post(target.apply(now), now.path("Spec")))
        .run(context, swarm, VersionedEdit.Policy.MERGE);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    if (!flags.names().iterator().hasNext()) {
      Command command = command();
      context.print(HelpPage.of(command.usage(), command.summary(), command.flags()));
      return 0;
    }
    if (flags.hasAny("advertise-addr", "listen-addr")) {
      return move(context, flags);
    }
    JsonNode swarm = context.swarm();
    String root = swarm.path("TLSInfo").path("TrustRoot").asText();
    boolean locked =
        swarm.path("Spec").path("EncryptionConfig").path("AutoLockManagers").asBoolean();
    change(
        context,
        swarm,
        spec -> {
          SwarmSpecFlags.apply(flags, spec);
          SwarmSpecFlags.applyCa(flags, spec, root);
        },
        now ->
            flags
                .value("feature-level", SwarmUpdate::highest)
                .map(level -> target(now).with("featureLevel", level))
                .orElseGet(() -> target(now)));
    context.line("Swarm updated.");
    SwarmSpecFlags.remark(context, flags);
    if (flags.on("autolock") && !locked) {
      UnlockKey.print(context);
    }
    return 0;
  }
}
