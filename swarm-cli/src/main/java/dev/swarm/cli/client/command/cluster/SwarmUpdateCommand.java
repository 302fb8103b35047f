package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.OptimisticSpecUpdater;
import dev.swarm.cli.client.command.spec.ServicePolicyFlagApplier;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ClusterJsonMappings;
import dev.swarm.cli.json.JsonSpecEditor;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.HelpPageFormatter;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.model.spec.AdviceLabels;
import dev.swarm.core.model.spec.ImagePrunePolicy.Setting;
import docker.swarmkit.v1.ClusterSpec;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Implements {@code swarm update}, which changes the swarm's settings or this node's address. */
public final class SwarmUpdateCommand {
  private static final List<String> OF_THIS_NODE = List.of("advertise-addr", "listen-addr", "host");

  private SwarmUpdateCommand() {}

  public static Command command() {
    return Command.of(
        "update",
        "",
        0,
        0,
        "Change the swarm's settings",
        Stream.concat(SwarmSpecFlags.cluster().stream().map(Flag::withoutDefault), own().stream())
            .toList(),
        SwarmUpdateCommand::run);
  }

  private static List<Flag> own() {
    return List.of(
        Flag.value(
            "advertise-addr",
            "string",
            "New address to advertise to other nodes (<ip|interface>[:port])"),
        Flag.list(
            "dismiss-advice", "kind", "Hide a kind of advice in 'swarm health', such as NoBackup"),
        Flag.value(
            "feature-level",
            "number",
            "Pin the feature level (the version of the stored data format) so that managers can be"
                + " downgraded; \"newest\" removes the pin"),
        Flag.value(
            Setting.PUSH_LIMIT.flag(),
            "size",
            "Limit the disk space for pushed images on each manager (\"20g\", or \"off\", the"
                + " default)"),
        Flag.value(
            Setting.AFTER.flag(),
            "duration",
            "Remove images that Swarm pulled once they have been unused for this long (\"168h\", or"
                + " \"off\", the default)"),
        Flag.value(
            Setting.THRESHOLD.flag(),
            "percent",
            "Remove unused images that Swarm pulled when a node's disk is this full (\"85\" in a"
                + " new swarm, or \"off\")"),
        Flag.value(
            "listen-addr",
            "address",
            "Address to listen on as a manager, with --advertise-addr (<ip|interface>[:port])"),
        Flag.value(
            "reschedule-after",
            "duration",
            "How long a task with a local volume waits for its node, unless its service sets"
                + " --reschedule-after (\"10m\", \"never\", or \"default\" for never)"),
        Flag.list("restore-advice", "kind", "Show a dismissed kind of advice again"),
        Flag.value(
            Setting.LOG_LIMIT.flag(),
            "size",
            "Limit the logs of each new task, unless its service or engine has log settings"
                + " (\"100m\" in a new swarm, or \"off\")"));
  }

  private static int move(CommandContext commandContext, ParsedFlags parsedFlags)
      throws IOException {
    for (String name : parsedFlags.names()) {
      if (!OF_THIS_NODE.contains(name)) {
        throw UsageError.conflict(
            "--advertise-addr changes this node and --%s changes the swarm: run them as separate commands"
                .formatted(name));
      }
    }
    if (!parsedFlags.has("advertise-addr")) {
      throw UsageError.conflict("--listen-addr requires --advertise-addr");
    }
    Optional<String> listen =
        parsedFlags.has("listen-addr")
            ? Optional.of(SwarmSpecFlags.listenAddress(parsedFlags))
            : Optional.empty();
    commandContext.post(
        RequestTarget.of("swarm", "address"),
        new SwarmBodies.ChangeAddress(parsedFlags.text("advertise-addr"), listen));
    commandContext.line(
        "This node's address is now " + commandContext.localNode().nodeAddr() + ".");
    NodeWarnings.printAddressWarning(commandContext);
    return 0;
  }

  private static String highest(String text) {
    if (text.equals("newest")) {
      return "0";
    }
    long level = NumberParser.uint(text);
    if (level == 0) {
      throw new InvalidValueException("the feature level that 'swarm info' shows, or newest", text);
    }
    return Long.toString(level);
  }

  private static Map<Setting, String> imagePruning(ParsedFlags parsedFlags) {
    Map<Setting, String> values = new EnumMap<>(Setting.class);
    for (Setting setting : Setting.values()) {
      parsedFlags
          .value(setting.flag(), text -> checked(setting, text))
          .ifPresent(value -> values.put(setting, value));
    }
    return values;
  }

  private static String advice(String kind) {
    if (!AdviceLabels.KINDS.contains(kind)) {
      throw new InvalidValueException("one of " + String.join(", ", AdviceLabels.KINDS), kind);
    }
    return kind;
  }

  private static String checked(Setting setting, String text) {
    if (!text.equals("off") && !setting.accepts(text)) {
      throw new InvalidValueException(setting.expected() + ", or off", text);
    }
    return text;
  }

  /** Applies {@code edit} to the cluster's spec, and retries after a version conflict. */
  public static void change(
      CommandContext commandContext,
      JsonNode swarm,
      JsonSpecEditor.Edit<ClusterSpec.Builder> edit,
      UnaryOperator<RequestTarget> query)
      throws IOException {
    new OptimisticSpecUpdater<>(
            "the swarm",
            ClusterJsonMappings.CLUSTER_REQUEST,
            () -> ClusterSpec.newBuilder(),
            commandContext::swarm,
            edit,
            now -> commandContext.api().post(query.apply(now.updateTarget("swarm")), now.spec()))
        .run(commandContext, swarm, OptimisticSpecUpdater.ConflictPolicy.MERGE);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    if (!parsedFlags.names().iterator().hasNext()) {
      Command command = command();
      CommandContext.ClientEnvironment client = commandContext.clientEnvironment();
      commandContext.print(
          HelpPageFormatter.of(client.environment(), client.terminal())
              .page(command.path(), command.usage(), command.summary(), command.flags()));
      return 0;
    }
    if (parsedFlags.hasAny("advertise-addr", "listen-addr")) {
      return move(commandContext, parsedFlags);
    }
    if (parsedFlags.has("reschedule-after")
        && !parsedFlags.text("reschedule-after").equals("default")) {
      commandContext.requireNativeManagers("set a default for --reschedule-after");
    }
    if (SwarmSpecFlags.dataPathEncryption(parsedFlags).isPresent()) {
      commandContext.require(ClusterFeature.DATA_PATH_ENCRYPTION);
    }
    Map<Setting, String> pruning = imagePruning(parsedFlags);
    if (!pruning.values().stream().allMatch("off"::equals)) {
      commandContext.requireNativeManagers("limit images or logs");
    }
    List<String> dismissed = parsedFlags.values("dismiss-advice", SwarmUpdateCommand::advice);
    List<String> restored = parsedFlags.values("restore-advice", SwarmUpdateCommand::advice);
    JsonNode swarm = commandContext.swarm();
    String root = CaCommand.trustRoot(swarm);
    boolean locked = ApiObjects.isAutolocked(swarm);
    change(
        commandContext,
        swarm,
        spec -> {
          SwarmSpecFlags.apply(parsedFlags, spec, root);
          ServicePolicyFlagApplier.rescheduleAfter(parsedFlags, spec.getAnnotationsBuilder());
          pruning.forEach((setting, value) -> setting.apply(value, spec.getAnnotationsBuilder()));
          dismissed.forEach(kind -> AdviceLabels.dismiss(kind, true, spec.getAnnotationsBuilder()));
          restored.forEach(kind -> AdviceLabels.dismiss(kind, false, spec.getAnnotationsBuilder()));
        },
        target ->
            parsedFlags
                .value("feature-level", SwarmUpdateCommand::highest)
                .map(level -> target.with("featureLevel", level))
                .orElse(target));
    commandContext.line("Swarm updated.");
    SwarmSpecFlags.warnIfHeartbeatTooShort(commandContext, parsedFlags);
    if (parsedFlags.on("autolock") && !locked) {
      UnlockKeyCommand.print(commandContext);
    }
    return 0;
  }
}
