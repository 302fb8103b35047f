package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.port.Reason;
import dev.swarm.core.spec.Defaults;
import dev.swarm.core.text.DurationParser;
import dev.swarm.core.text.InvalidValueException;
import dev.swarm.core.text.NumberParser;
import dev.swarm.core.text.TextSplitter;
import dev.swarm.host.TextFileReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Declares the flags for swarm-wide settings, such as {@code --autolock} and {@code --cert-expiry},
 * and writes their values into the swarm's spec for {@code init}, {@code update} and {@code ca}.
 */
public final class SwarmSpecFlags {
  private static final int PEM_BYTES_MAX = 1024 * 1024;

  private SwarmSpecFlags() {}

  static List<Flag> cluster() {
    return List.of(
        Flag.toggle("autolock", "Require the unlock key to start a manager after a restart"),
        Flag.value(
            "cert-expiry",
            "duration",
            "Validity period of node certificates (default 2160h, 90 days)"),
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

  static void apply(ParsedFlags parsedFlags, ObjectNode spec) {
    parsedFlags
        .value("task-history-limit", SwarmSpecFlags::historyLimit)
        .ifPresent(
            n -> JsonFieldEditor.child(spec, "Orchestration").put("TaskHistoryRetentionLimit", n));
    parsedFlags
        .value("dispatcher-heartbeat", DurationParser::parseNanos)
        .ifPresent(n -> JsonFieldEditor.child(spec, "Dispatcher").put("HeartbeatPeriod", n));
    parsedFlags
        .value("max-snapshots", NumberParser::uint)
        .ifPresent(n -> JsonFieldEditor.child(spec, "Raft").put("KeepOldSnapshots", n));
    parsedFlags
        .value("snapshot-interval", NumberParser::uint)
        .ifPresent(n -> JsonFieldEditor.child(spec, "Raft").put("SnapshotInterval", n));
    if (parsedFlags.has("autolock")) {
      JsonFieldEditor.child(spec, "EncryptionConfig")
          .put("AutoLockManagers", parsedFlags.on("autolock"));
    }
    applyCa(parsedFlags, spec, "");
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
  static void applyCa(ParsedFlags parsedFlags, ObjectNode spec, String caCert) {
    parsedFlags
        .value("cert-expiry", DurationParser::parseNanos)
        .ifPresent(n -> JsonFieldEditor.child(spec, "CAConfig").put("NodeCertExpiry", n));
    if (parsedFlags.has("external-ca")) {
      ArrayNode all = JsonFieldEditor.child(spec, "CAConfig").putArray("ExternalCAs");
      for (ObjectNode ca : parsedFlags.values("external-ca", SwarmSpecFlags::externalCa)) {
        if (!ca.has("CACert") && !caCert.isEmpty()) {
          ca.put("CACert", caCert);
        }
        all.add(ca);
      }
    }
  }

  private static ObjectNode externalCa(String text) {
    ObjectNode ca = Json.object();
    ObjectNode options = ca.putObject("Options");
    for (String field : TextSplitter.csv(text)) {
      TextSplitter.Pair pair = TextSplitter.pair(field);
      if (!pair.hasValue()) {
        throw new InvalidValueException("protocol=cfssl,url=URL[,cacert=FILE]", text);
      }
      switch (pair.key().toLowerCase(Locale.ROOT)) {
        case "protocol" -> {
          if (!pair.value().equalsIgnoreCase("cfssl")) {
            throw new IllegalArgumentException("the only supported external CA protocol is cfssl");
          }
          ca.put("Protocol", "cfssl");
        }
        case "url" -> ca.put("URL", pair.value());
        case "cacert" -> ca.put("CACert", pem(pair.value()));
        default -> options.put(pair.key(), pair.value());
      }
    }
    if (!ca.has("Protocol")) {
      throw new IllegalArgumentException("protocol=cfssl is required");
    }
    if (!ca.has("URL")) {
      throw new IllegalArgumentException("url=URL is required");
    }
    return ca;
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
