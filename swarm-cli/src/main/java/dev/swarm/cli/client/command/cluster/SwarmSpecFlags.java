package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.spec.FlagValueParsers;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.json.ClusterJsonMappings;
import dev.swarm.cli.json.JsonSpecEditor;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.spec.Defaults;
import dev.swarm.core.net.HostPort;
import dev.swarm.host.TextFileReader;
import docker.swarmkit.v1.CAConfig;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.ExternalCA;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Declares the flags for swarm-wide settings, such as {@code --autolock} and {@code --cert-expiry},
 * and writes their values into the swarm's spec for {@code init}, {@code update} and {@code ca}.
 */
public final class SwarmSpecFlags {
  private static final int PEM_BYTES_MAX = 1024 * 1024;

  public static final Flag DATA_PATH_ENCRYPTION =
      Flag.value(
              "data-path-encryption",
              "string",
              "Encrypt all overlay networks (\"on\", \"off\", or \"private-only\" to refuse public"
                  + " nodes instead) (default \"on\" for a public data path address)")
          .withChoices("on", "off", "private-only");

  private SwarmSpecFlags() {}

  public static Optional<DataPathEncryption> dataPathEncryption(ParsedFlags flags) {
    return flags.value(
        DATA_PATH_ENCRYPTION.name(),
        text ->
            DataPathEncryption.parse(text)
                .orElseThrow(() -> new InvalidValueException("on, off or private-only", text)));
  }

  static List<Flag> cluster() {
    return List.of(
        Flag.toggle("autolock", "Require the unlock key to start a manager after a restart"),
        Flag.value(
            "cert-expiry",
            "duration",
            "Validity period of node certificates (default 2160h, 90 days)"),
        DATA_PATH_ENCRYPTION,
        Flag.value(
            "dispatcher-heartbeat",
            "duration",
            "Heartbeat period of the nodes (default depends on the swarm's size)"),
        Flag.list(
            "external-ca",
            "external-ca",
            "External CA that signs node certificates (\"protocol=cfssl,url=URL,cacert=FILE\")"),
        Flag.value("max-snapshots", "number", "Number of older Raft snapshots to keep (default 0)"),
        Flag.value(
            "snapshot-interval",
            "number",
            "Number of Raft log entries between snapshots (default 10000)"),
        Flag.value(
            "task-history-limit",
            "number",
            "Number of tasks to keep in each replica's history, -1 for unlimited (default "
                + Defaults.TASK_HISTORY_LIMIT
                + ")"));
  }

  /** Returns the spec for {@code init}, which the daemon merges: only the fields that flags set. */
  static JsonNode initialSpec(ParsedFlags flags) {
    // Protobuf cannot tell zero from unset, so start from values that no flag produces.
    ClusterSpec.Builder spec = ClusterSpec.newBuilder();
    spec.getOrchestrationBuilder().setTaskHistoryRetentionLimit(Long.MIN_VALUE);
    spec.getRaftBuilder().setKeepOldSnapshots(-1).setSnapshotInterval(-1);
    spec.getDispatcherBuilder().getHeartbeatPeriodBuilder().setNanos(-1);
    spec.getCaConfigBuilder().getNodeCertExpiryBuilder().setNanos(-1);
    spec.getEncryptionConfigBuilder().setAutoLockManagers(!flags.on("autolock"));
    JsonNode unset = ClusterJsonMappings.CLUSTER_REQUEST.write(spec.build());
    apply(flags, spec, "");
    return JsonSpecEditor.patch(
        Json.object(), unset, ClusterJsonMappings.CLUSTER_REQUEST.write(spec.build()));
  }

  static void apply(ParsedFlags flags, ClusterSpec.Builder spec, String caCert) {
    flags
        .value("task-history-limit", SwarmSpecFlags::historyLimit)
        .ifPresent(spec.getOrchestrationBuilder()::setTaskHistoryRetentionLimit);
    flags
        .value("dispatcher-heartbeat", FlagValueParsers::duration)
        .ifPresent(spec.getDispatcherBuilder()::setHeartbeatPeriod);
    flags
        .value("max-snapshots", NumberParser::uint)
        .ifPresent(spec.getRaftBuilder()::setKeepOldSnapshots);
    flags
        .value("snapshot-interval", NumberParser::uint)
        .ifPresent(spec.getRaftBuilder()::setSnapshotInterval);
    flags
        .value("autolock", Boolean::valueOf)
        .ifPresent(spec.getEncryptionConfigBuilder()::setAutoLockManagers);
    dataPathEncryption(flags)
        .ifPresent(value ->
            spec.getAnnotationsBuilder().putLabels(DataPathEncryption.LABEL, value.text()));
    applyCa(flags, spec.getCaConfigBuilder(), caCert);
  }

  private static long historyLimit(String text) {
    long limit = NumberParser.signed(text);
    if (limit < -1) {
      throw new InvalidValueException("a number of 0 or more, or -1 for unlimited", text);
    }
    return limit;
  }

  static void warnIfHeartbeatTooShort(CommandContext commandContext, ParsedFlags parsedFlags) {
    long least = Defaults.HEARTBEAT_MIN.toNanos();
    parsedFlags
        .value("dispatcher-heartbeat", DurationParser::parseNanos)
        .filter(nanos -> nanos > 0 && nanos < least)
        .ifPresent(nanos -> commandContext.warn("The heartbeat period is set to 1s, the minimum."));
  }

  /**
   * Writes {@code --cert-expiry} and {@code --external-ca} into the swarm's spec.
   *
   * @param caCert the PEM certificate for each {@code --external-ca} without {@code cacert=}; may
   *     be empty
   */
  static void applyCa(ParsedFlags flags, CAConfig.Builder config, String caCert) {
    flags.value("cert-expiry", FlagValueParsers::duration).ifPresent(config::setNodeCertExpiry);
    if (flags.has("external-ca")) {
      config
          .clearExternalCas()
          .addAllExternalCas(flags.values("external-ca", text -> externalCa(text, caCert)));
    }
  }

  private static ExternalCA externalCa(String text, String caCert) {
    ExternalCA.Builder ca = ExternalCA.newBuilder().setCaCert(ByteString.copyFromUtf8(caCert));
    Set<String> keys = new HashSet<>();
    for (String field : TextSplitter.csv(text)) {
      TextSplitter.Pair pair = TextSplitter.pair(field);
      if (!pair.hasValue()) {
        throw new InvalidValueException("protocol=cfssl,url=URL[,cacert=FILE]", text);
      }
      String key = pair.key().toLowerCase(Locale.ROOT);
      keys.add(key);
      switch (key) {
        case "protocol" -> {
          if (!pair.value().equalsIgnoreCase("cfssl")) {
            throw new IllegalArgumentException("the only supported external CA protocol is cfssl");
          }
        }
        case "url" -> ca.setUrl(pair.value());
        case "cacert" -> ca.setCaCert(ByteString.copyFromUtf8(pem(pair.value())));
        default -> ca.putOptions(pair.key(), pair.value());
      }
    }
    if (!keys.contains("protocol")) {
      throw new IllegalArgumentException("protocol=cfssl is required");
    }
    if (!keys.contains("url")) {
      throw new IllegalArgumentException("url=URL is required");
    }
    return ca.build();
  }

  public static String pem(String file) {
    try {
      String text = TextFileReader.read(Path.of(file), PEM_BYTES_MAX);
      if (!text.contains("-----BEGIN ")) {
        throw new IllegalArgumentException("the file contains no PEM data");
      }
      return text;
    } catch (IOException e) {
      throw new IllegalArgumentException(Reason.of(e), e);
    }
  }

  static String availability(ParsedFlags parsedFlags) {
    return parsedFlags.text("availability");
  }

  /**
   * Returns {@code --listen-addr}, with port 2377 if it has no port. Returns {@code 0.0.0.0:2377}
   * if the flag was not given.
   */
  public static String listenAddress(ParsedFlags parsedFlags) {
    return parsedFlags
        .value("listen-addr", SwarmSpecFlags::listenAddress)
        .orElse(HostPort.SWARM_DEFAULT.toString());
  }

  private static String listenAddress(String text) {
    try {
      return HostPort.parse(text, HostPort.SWARM_PORT).toString();
    } catch (IllegalArgumentException e) {
      throw new InvalidValueException("<ip|interface>[:port]", text);
    }
  }
}
