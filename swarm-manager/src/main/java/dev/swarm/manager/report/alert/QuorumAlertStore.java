package dev.swarm.manager.report.alert;

import dev.swarm.core.base.io.Reason;
import dev.swarm.host.DurableFiles;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.QuorumAlerts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a manager's alerts about a lost quorum across restarts, so that it can report their end.
 * Not thread-safe.
 */
public final class QuorumAlertStore {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumAlertStore.class);

  private final Optional<Path> file;
  private @Nullable Map<String, AlertOutbox> outboxes;

  /** Without a directory, the alerts are kept in memory. */
  public QuorumAlertStore(Optional<Path> directory) {
    file = directory.map(path -> path.resolve("quorum-alerts"));
  }

  AlertOutbox get(String receiver) {
    return outboxes().getOrDefault(receiver, AlertOutbox.getDefaultInstance());
  }

  /** Never fails, because a full disk may be the reason for the alert. */
  void put(String receiver, AlertOutbox outbox) {
    outboxes().put(receiver, outbox);
    outboxes().values().removeIf(one -> one.getAlertsCount() == 0);
    try {
      if (file.isPresent()) {
        DurableFiles.replace(
            file.get(),
            QuorumAlerts.newBuilder().putAllByReceiver(outboxes()).build().toByteArray());
      }
    } catch (IOException e) {
      LOG.warn("cannot save the alerts about the quorum: {}", Reason.of(e));
    }
  }

  private Map<String, AlertOutbox> outboxes() {
    if (outboxes == null) {
      outboxes = new HashMap<>();
      try {
        if (file.isPresent() && Files.exists(file.get())) {
          outboxes.putAll(
              QuorumAlerts.parseFrom(Files.readAllBytes(file.get())).getByReceiverMap());
        }
      } catch (IOException e) {
        LOG.warn("cannot read the alerts about the quorum: {}", Reason.of(e));
      }
    }
    return outboxes;
  }
}
