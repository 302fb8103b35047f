package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.Durations;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.flag.Numbers;
import dev.swarm.cli.client.command.flag.Unexpected;
import dev.swarm.cli.client.command.flag.Words;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.spec.Tree;
import dev.swarm.cli.config.TextFiles;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.port.Reason;
import dev.swarm.core.spec.Defaults;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Declares and applies the cluster settings flags that {@code init}, {@code update} and {@code ca}
 * share.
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

  /** Writes the given flags into {@code spec}. */
  static void apply(Flags flags, ObjectNode spec) {
    flags
        .value("task-history-limit", SwarmSpecFlags::historyLimit)
        .ifPresent(n -> Tree.child(spec, "Orchestration").put("TaskHistoryRetentionLimit", n));
    flags
        .value("dispatcher-heartbeat", Durations::parseNanos)
        .ifPresent(n -> Tree.child(spec, "Dispatcher").put("HeartbeatPeriod", n));
    flags
        .value("max-snapshots", Numbers::uint)
        .ifPresent(n -> Tree.child(spec, "Raft").put("KeepOldSnapshots", n));
    flags
        .value("snapshot-interval", Numbers::uint)
        .ifPresent(n -> Tree.child(spec, "Raft").put("SnapshotInterval", n));
    if (flags.has("autolock")) {
      Tree.child(spec, "EncryptionConfig").put("AutoLockManagers", flags.on("autolock"));
    }
    applyCa(flags, spec, "");
  }

  private static long historyLimit(String text) {
    long limit = Numbers.signed(text);
    if (limit < -1) {
      throw new Unexpected("a number of 0 or more, or -1 for unlimited", text);
    }
    return limit;
  }

  /** Warns if the requested heartbeat period is below the minimum. */
  static void remark(Context context, Flags flags) {
    long least = Defaults.HEARTBEAT_MIN.toNanos();
    flags
        .value("dispatcher-heartbeat", Durations::parseNanos)
        .filter(nanos -> nanos > 0 && nanos < least)
        .ifPresent(nanos -> context.warn("The heartbeat period is set to 1s, the minimum."));
  }

  /**
   * Writes the certificate expiry and external CA flags into {@code spec}.
   *
   * @param caCert the certificate for external CAs that specify none
   */
  static void applyCa(Flags flags, ObjectNode spec, String caCert) {
    flags
        .value("cert-expiry", Durations::parseNanos)
        .ifPresent(n -> Tree.child(spec, "CAConfig").put("NodeCertExpiry", n));
    if (flags.has("external-ca")) {
      ArrayNode all = Tree.child(spec, "CAConfig").putArray("ExternalCAs");
      for (ObjectNode ca : flags.values("external-ca", SwarmSpecFlags::externalCa)) {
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
    for (String field : Words.csv(text)) {
      Words.Pair pair = Words.pair(field);
      if (!pair.hasValue()) {
        throw new Unexpected("protocol=cfssl,url=URL[,cacert=FILE]", text);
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

  /** Reads a PEM file. */
  public static String pem(String file) {
    try {
      String text = TextFiles.read(Path.of(file), PEM_BYTES_MAX);
      if (!text.contains("-----BEGIN ")) {
        throw new IllegalArgumentException("the file contains no PEM data");
      }
      return text;
    } catch (IOException e) {
      throw new IllegalArgumentException(Reason.of(e), e);
    }
  }

  /** Returns {@code --availability}, or an empty string if it was not given. */
  static String availability(Flags flags) {
    return flags.text("availability");
  }

  /** Returns {@code --listen-addr}, with defaults for a missing address or port. */
  public static String listenAddress(Flags flags) {
    return flags
        .value("listen-addr", SwarmSpecFlags::listenAddress)
        .orElse(HostPort.SWARM_DEFAULT.toString());
  }

  private static String listenAddress(String text) {
    try {
      return HostPort.parse(text, HostPort.SWARM_PORT).toString();
    } catch (IllegalArgumentException e) {
      throw new Unexpected("<ip|interface>[:port]", text);
    }
  }
}
