package dev.swarm.worker.agent.session;

import dev.swarm.core.base.io.Disk;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.SessionError;
import docker.swarmkit.v1.SessionMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects managers whose state predates a restore from backup, by storing the highest cluster
 * generation that this node has seen. Confined to the event loop.
 */
public final class Generation {
  private static final Logger LOG = LoggerFactory.getLogger(Generation.class);
  private static final String NAME = "generation";

  public static final String LEFT_OVER =
      "this manager is left over from before the swarm was restored from a backup: run 'swarm leave"
          + " --force' on its host";

  private final Disk disk;
  private long latest;

  public Generation(Disk disk) {
    this.disk = disk;
  }

  public void restore() throws IOException {
    byte[] stored = disk.readAll().get(NAME);
    if (stored != null && stored.length == Long.BYTES) {
      latest = ByteBuffer.wrap(stored).getLong();
    }
  }

  /**
   * Returns an error if the manager's state predates a restore that this node has seen. Otherwise
   * saves the manager's generation.
   */
  public Optional<SessionError> check(SessionMessage first) {
    long reported = Integer.toUnsignedLong(first.getGeneration());
    if (reported < latest) {
      return Optional.of(new SessionError(SessionError.Kind.OUTDATED_MANAGER, LEFT_OVER));
    }
    if (reported > latest) {
      latest = reported;
      try {
        disk.put(NAME, ByteBuffer.allocate(Long.BYTES).putLong(reported).array());
      } catch (IOException e) {
        LOG.error(
            "cannot record on disk that the swarm was restored from a backup; after a restart, this"
                + " node may connect to outdated managers from before the restore: {}",
            Reason.of(e));
      }
    }
    return Optional.empty();
  }

  /** Whether the swarm has been restored since this node's last session. */
  public boolean precedes(SessionMessage first) {
    return latest < Integer.toUnsignedLong(first.getGeneration());
  }
}
