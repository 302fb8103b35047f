package dev.swarm.core.model.wire;

import dev.swarm.core.model.TaskStatus;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.PortStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;

/**
 * Sanitizes a task status that a node reports. Workers are untrusted, so text is truncated and
 * timestamps are capped.
 */
public final class Reported {
  /**
   * The limit for a message or error, in bytes: enough for engine errors, but not for log dumps.
   */
  public static final int TEXT_BYTES_MAX = 4 << 10;

  /**
   * The tolerated clock skew. A timestamp further in the future is replaced by the manager's time.
   */
  public static final Duration SKEW_MAX = Duration.ofSeconds(10);

  private static final int ID_BYTES_MAX = 256;
  private static final int PORTS_BYTES_MAX = 64 << 10;
  private static final int PORT_MAX = 65_535;
  private static final Pattern IP_TEXT = Pattern.compile("[0-9A-Fa-f:.]{0,45}");

  private Reported() {}

  public static TaskStatus status(docker.swarmkit.v1.TaskStatus wire, Instant now) {
    TaskStatus reported = FromWire.status(wire);
    return new TaskStatus(
        reported.state(),
        time(reported.at(), now),
        Excerpt.of(reported.message(), TEXT_BYTES_MAX),
        Excerpt.of(reported.err(), TEXT_BYTES_MAX),
        run(reported.run()));
  }

  private static Instant time(Instant reported, Instant now) {
    if (reported.isBefore(Instant.EPOCH)) {
      return Instant.EPOCH;
    }
    return reported.isAfter(now.plus(SKEW_MAX)) ? now : reported;
  }

  private static TaskStatus.Run run(TaskStatus.Run reported) {
    return reported == TaskStatus.Run.NONE
        ? reported
        : new TaskStatus.Run(
            Excerpt.of(reported.containerId(), ID_BYTES_MAX),
            reported.pid(),
            reported.exitCode(),
            ports(reported.ports()));
  }

  /**
   * Copies a reported port status up to a size limit, dropping invalid ports and unknown fields.
   */
  private static PortStatus ports(PortStatus reported) {
    if (reported.getPortsCount() == 0) {
      return PortStatus.getDefaultInstance();
    }
    PortStatus.Builder kept = PortStatus.newBuilder();
    int bytes = 0;
    for (PortConfig port : reported.getPortsList()) {
      if (!isPort(port.getTargetPort()) || !isPort(port.getPublishedPort())) {
        continue;
      }
      PortConfig known =
          PortConfig.newBuilder()
              .setName(Excerpt.of(port.getName(), ID_BYTES_MAX))
              .setProtocolValue(port.getProtocolValue())
              .setTargetPort(port.getTargetPort())
              .setPublishedPort(port.getPublishedPort())
              .setPublishModeValue(port.getPublishModeValue())
              .setHostIp(IP_TEXT.matcher(port.getHostIp()).matches() ? port.getHostIp() : "")
              .build();
      bytes += known.getSerializedSize() + 4;
      if (bytes > PORTS_BYTES_MAX) {
        break;
      }
      kept.addPorts(known);
    }
    return kept.build();
  }

  private static boolean isPort(int number) {
    return number >= 0 && number <= PORT_MAX;
  }
}
