package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** The bodies that routes and commands share through {@link RecordJson}. Names are wire format. */
public final class SwarmBodies {
  private SwarmBodies() {}

  public record Init(
      String listenAddr,
      String advertiseAddr,
      String dataPathAddr,
      long dataPathPort,
      List<String> defaultAddrPool,
      boolean forceNewCluster,
      boolean autoLockManagers,
      String availability,
      long subnetSize,
      Optional<JsonNode> spec) {}

  public record Join(
      String listenAddr,
      String advertiseAddr,
      String dataPathAddr,
      List<String> remoteAddrs,
      String joinToken,
      String availability) {}

  public record Rejoin(String joinToken, List<String> remoteAddrs) {}

  public record ChangeAddress(String advertiseAddr, Optional<String> listenAddr) {}

  public record Unlock(String unlockKey) {}

  public record CreatedJoinToken(String id, String token) {}

  public record TakeBackup(Optional<String> key) {}

  public record RestoreStatus(
      boolean holdsStill, List<UnknownTask> unknownTasks, List<String> warnings) {
    public record UnknownTask(String id, String nodeId, String service, String reason) {}
  }

  public record Exec(
      Optional<String> target,
      boolean attachStdin,
      boolean tty,
      Optional<List<String>> cmd,
      Optional<String> node,
      Optional<List<Long>> consoleSize,
      ExecOptions options,
      ExecSelection selection,
      Optional<ExecBodies.ForwardedPort> forward,
      Optional<ExecBodies.DebugContainer> debug) {}

  public record ExecOptions(String user, List<String> env, String workingDir, boolean detach)
      implements RecordJson.Inline {}

  public record ExecSelection(boolean mainProcess, boolean newestVersion, String awaitedDeploy)
      implements RecordJson.Inline {}

  /** The {@code Swarm} field of {@code /info}. */
  public record LocalNode(
      String nodeId,
      String nodeAddr,
      String localNodeState,
      boolean controlAvailable,
      String error,
      List<Peer> remoteManagers,
      Optional<Cluster> cluster) {
    public record Peer(String nodeId, String addr) {}

    /** The route adds this field with a protobuf mapping. */
    public record Cluster(int dataPathPort) {}

    public boolean isIn(State state) {
      return state.isNamed(localNodeState);
    }
  }

  /** The values of {@code LocalNodeState} that commands act on. */
  public enum State {
    INACTIVE,
    PENDING,
    ERROR,
    LOCKED;

    boolean isNamed(String text) {
      return name().equalsIgnoreCase(text);
    }
  }

  /** The body of {@code POST /swarm/backups/from}. {@code at} is in seconds since 1970. */
  public record BackupsFrom(String recoveryFile, Optional<String> at, String volume) {
    @Override
    public String toString() {
      return "BackupsFrom[volume=" + volume + "]";
    }
  }

  /** The body of {@code POST /swarm/restore/from}. {@code at} is in seconds since 1970. */
  public record RestoreFrom(
      String recoveryFile,
      Optional<String> at,
      String listenAddr,
      String advertiseAddr,
      String dataPathAddr) {
    @Override
    public String toString() {
      return "RestoreFrom[advertiseAddr=" + advertiseAddr + "]";
    }
  }
}
