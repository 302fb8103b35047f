package dev.swarm.core.install.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that the container engine responds, has a supported version, runs as root and is not in a
 * Docker swarm.
 */
public final class EngineChecks {
  public static final String CHECK = "engine";
  private static final SoftwareVersion OLDEST = new SoftwareVersion(20, 10, 0);
  private static final SoftwareVersion FIRST_CRASHING = new SoftwareVersion(29, 0, 0);
  private static final SoftwareVersion FIXED = new SoftwareVersion(29, 0, 3);

  private EngineChecks() {}

  /**
   * A container engine's version and configuration.
   *
   * @param docker whether it is Docker Engine; other engines have their own version numbers
   * @param swarmState the {@code LocalNodeState} of the engine's built-in swarm mode
   */
  public record Engine(boolean docker, String version, boolean rootless, String swarmState) {}

  public static Finding unreachable(String socket) {
    return Finding.failed(
        CHECK,
        "no container engine answers at " + socket,
        "start Docker Engine, install it with 'apt install docker.io', or name its socket with"
            + " --engine");
  }

  /** Returns whether an engine with this {@code LocalNodeState} is in a Docker swarm. */
  public static boolean isSwarmMember(String swarmState) {
    return List.of("active", "pending", "locked").contains(swarmState);
  }

  public static List<Finding> of(Engine engine) {
    String name = (engine.docker() ? "Docker Engine " : "container engine ") + engine.version();
    Optional<SoftwareVersion> version =
        engine.docker() ? SoftwareVersion.in(engine.version()) : Optional.empty();
    List<Finding> problems = new ArrayList<>();
    if (version
        .filter(known -> !known.isBefore(FIRST_CRASHING) && known.isBefore(FIXED))
        .isPresent()) {
      problems.add(
          Finding.failed(
              CHECK,
              name + " crashes when it uses a remote network driver, as overlay networks do",
              "upgrade Docker Engine to " + FIXED + " or newer"));
    }
    if (version.filter(known -> known.isBefore(OLDEST)).isPresent()) {
      problems.add(
          Finding.warning(
              CHECK,
              name + " is older than 20.10, the oldest supported version",
              "upgrade Docker Engine"));
    }
    if (engine.rootless()) {
      problems.add(
          Finding.failed(
              CHECK,
              name + " is rootless and cannot use overlay networks",
              "use an engine that runs as root"));
    }
    if (isSwarmMember(engine.swarmState())) {
      problems.add(
          Finding.failed(
              CHECK,
              "Docker Engine is already part of a Docker swarm, which uses the same ports",
              "run 'swarm adopt --check' to take over that swarm or this node, or drain the node"
                  + " and run 'docker swarm leave'"));
    }
    return problems.isEmpty() ? List.of(Finding.ok(CHECK, name)) : problems;
  }
}
