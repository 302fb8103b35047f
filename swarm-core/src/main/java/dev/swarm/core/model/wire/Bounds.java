package dev.swarm.core.model.wire;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Size limits for received protobuf messages: the bytes and element count of each field, and the
 * total size of unknown fields. Map entries have a size limit only if {@code special} sets one.
 * Timestamps and durations must also be valid. These checks run before a message is used; semantic
 * validation follows later.
 */
public final class Bounds {
  private static final String V1 = "docker.swarmkit.v1.";

  /** The limits of one field: bytes per string or message, and elements per list. */
  public record Limit(int bytesMax, int elementsMax) {}

  /**
   * The limits for messages from nodes, which may be compromised, and from unauthenticated clients.
   */
  public static final Bounds OF_NODES =
      new Bounds(
          4 << 10,
          1_000,
          Map.ofEntries(
              // Truncated when read.
              text("TaskStatus.message", 4 << 20),
              text("TaskStatus.err", 4 << 20),
              list("UpdateTaskStatusRequest.updates", 1 << 20 << 3, 10_000),
              list("PortStatus.ports", 1 << 10, 65_536),
              Map.entry("dev.swarm.v1.TellTasksRequest.tasks", new Limit(4 << 10, 10_000)),
              Map.entry(
                  "dev.swarm.v1.AgentAnswer.payload", new Limit(AgentMethod.ANSWER_BYTES_MAX, 1)),
              exec("ExecInput.start", ExecProtocol.START_BYTES_MAX),
              exec("ExecStart.command", ExecProtocol.START_BYTES_MAX),
              exec("ExecStart.env", ExecProtocol.START_BYTES_MAX),
              exec("ExecStart.debug", ExecProtocol.START_BYTES_MAX),
              exec("DebugContainer.command", ExecProtocol.START_BYTES_MAX),
              exec("ExecInput.stdin", ExecProtocol.CHUNK_BYTES_MAX),
              exec("ExecOutput.stdout", ExecProtocol.OUTPUT_BYTES_MAX),
              exec("ExecOutput.stderr", ExecProtocol.OUTPUT_BYTES_MAX),
              Map.entry(
                  "dev.swarm.v1.VolumeFrame.data", new Limit(VolumeProtocol.CHUNK_BYTES_MAX, 1)),
              Map.entry("dev.swarm.v1.VolumeFrame.started", new Limit(64 << 10, 1)),
              Map.entry(
                  "dev.swarm.v1.BeginPushRequest.config",
                  new Limit(PushProtocol.CONFIG_BYTES_MAX, 1)),
              Map.entry(
                  "dev.swarm.v1.WriteLayerRequest.data",
                  new Limit(PushProtocol.CHUNK_BYTES_MAX, 1)),
              Map.entry("dev.swarm.v1.HoldImageRequest.content", new Limit(64 << 10, 1)),
              // Stored with every node.
              text("SessionRequest.description", 128 << 10),
              text("NodeDescription.hostname", 255),
              list("EngineDescription.labels", 16 << 10, 1_000),
              list("EngineDescription.volumes", 1 << 10, 1_000),
              list("EngineDescription.shared_mounts", 1 << 10, 1_000),
              list("EngineDescription.shared_bound_volumes", 1 << 10, 1_000),
              list("Resources.generic", 1 << 10, 2_000),
              text("NodeTLSInfo.trust_root", 64 << 10),
              text("IssueNodeCertificateRequest.csr", 16 << 10),
              text("IssueNodeCertificateRequest.token", 256),
              text("IssueNodeCertificateRequest.data_path_addr", 256),
              text("AttachNetworkRequest.config", 64 << 10),
              // One log message may be long, and a batch has many.
              text("LogMessage.data", 2 << 20),
              // With --log-opt env, a value can be as long as Linux allows for an environment
              // variable.
              text("LogAttr.value", 128 << 10),
              list("PublishLogsMessage.tasks", KeptLogs.SPEC_BYTES_MAX + (1 << 10), 1_000),
              Map.entry("dev.swarm.v1.LoggedTask.spec", new Limit(KeptLogs.SPEC_BYTES_MAX, 1)),
              list("PublishLogsMessage.messages", 4 << 20, 10_000)));

  /**
   * The limits for services that only authenticated API clients call, such as Control. Each
   * object's own validation also applies.
   */
  public static final Bounds OF_PEOPLE = new Bounds(2 << 20, 20_000, Map.of());

  /** The default limit for a string or bytes field. */
  final int textBytesMax;

  /** The default limit for a list or map. */
  final int elementsMax;

  /** Overrides, by full field name. */
  final Map<String, Limit> special;

  /** By message type and tag. Threads may race to store the same rule. */
  final Map<Descriptor, BoundsCheck.@Nullable Rule[]> rules = new ConcurrentHashMap<>();

  public Bounds(int textBytesMax, int elementsMax, Map<String, Limit> special) {
    this.textBytesMax = textBytesMax;
    this.elementsMax = elementsMax;
    this.special = special;
  }

  private static Map.Entry<String, Limit> text(String field, int bytesMax) {
    return Map.entry(V1 + field, new Limit(bytesMax, 1));
  }

  private static Map.Entry<String, Limit> exec(String field, int bytesMax) {
    return Map.entry("dev.swarm.v1." + field, new Limit(bytesMax, 10_000));
  }

  private static Map.Entry<String, Limit> list(String field, int bytesMax, int elementsMax) {
    return Map.entry(V1 + field, new Limit(bytesMax, elementsMax));
  }

  /** Returns an error message for the first field that violates a limit; empty if none does. */
  public Optional<String> problem(Message message) {
    return BoundsCheck.problem(this, message);
  }
}
