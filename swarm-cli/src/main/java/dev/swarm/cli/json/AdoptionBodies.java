package dev.swarm.cli.json;

import dev.swarm.core.loop.adopt.AdoptionReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The bodies of the {@code /swarm/adopt} routes, for {@link RecordJson}. Names are wire format. */
public final class AdoptionBodies {
  private AdoptionBodies() {}

  public record Request(
      Optional<String> from, Optional<Duration> grace, Optional<String> unlockKey) {}

  /** The Docker node that is taken over. */
  public record Source(
      String from,
      String setAside,
      String role,
      String clusterId,
      String nodeId,
      String addr,
      Optional<String> startedAt)
      implements RecordJson.Inline {
    public boolean isWorker() {
      return role.equals("worker");
    }
  }

  /** The phases that the command acts on. A newer daemon may report others. */
  public enum Phase {
    NONE,
    INTERRUPTED,
    WAITING,
    ADOPTED,
    LEFT,
    FINISHING,
    FINISHED
  }

  public record Status(
      String phase,
      String localNodeState,
      Source source,
      List<Awaited> nodes,
      boolean awaitsEngine,
      Optional<String> holdEndsAt,
      String advice) {
    public boolean isIn(Phase... phases) {
      return Stream.of(phases).anyMatch(each -> each.name().equalsIgnoreCase(phase));
    }

    public boolean nodeIs(SwarmBodies.State state) {
      return state.isNamed(localNodeState);
    }
  }

  public record Awaited(String id, String hostname, boolean reconnected) {
    public String name() {
      return hostname.isEmpty() ? id : hostname;
    }
  }

  public record Preview(
      Source source,
      boolean dockerRunning,
      boolean supported,
      boolean ready,
      List<String> obstacles,
      Report report) {}

  /** The check of the cluster state, which is empty on a worker. */
  public record Report(
      String hostname,
      boolean autolock,
      Optional<String> refusal,
      List<Manager> managers,
      List<AdoptionReport.AffectedService> affected,
      AdoptionReport.Imported imported,
      List<AdoptionReport.Restart> restarts,
      List<AdoptionReport.Finding> blockers,
      List<AdoptionReport.Finding> warnings,
      List<AdoptionReport.Procedure> procedures)
      implements RecordJson.Inline {}

  public record Manager(String nodeId, String hostname, String addr, String engineVersion) {}

  public record Revert(
      String nodeId,
      String role,
      String from,
      boolean allowed,
      boolean compared,
      List<Change> changes,
      List<String> warnings,
      List<String> refusals,
      List<String> nextSteps) {}

  public record Change(String kind, String name, String effect) {}
}
