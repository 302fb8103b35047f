package dev.swarm.cli.sim.outcome;

import java.time.Duration;
import java.util.List;

/**
 * A job of a backup that the simulator made fail.
 *
 * @param volumes those that the job had to save; empty if the whole backup needed the job
 */
public record BackupFailure(List<String> volumes, Duration at) {
  boolean concerns(String object) {
    return volumes.isEmpty()
        ? object.equals("swarm")
        : volumes.contains(object.replace("volume/", ""));
  }
}
