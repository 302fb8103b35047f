package dev.swarm.manager.members;

import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.Reason;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.DurableFiles;
import dev.swarm.manager.loop.CommitListener;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the cluster's feature level beside this manager's log, so that an older program sees it
 * before it opens the log. Lives on an event loop that may be blocked for as long as a file is
 * written.
 */
public final class LevelFile implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(LevelFile.class);

  private final Path file;
  private final EventLoop events;
  private int written; // on the event loop

  public LevelFile(Path file, EventLoop events) {
    this.file = file;
    this.events = events;
  }

  /**
   * Says whether this program can read the log that {@code file} lies beside.
   *
   * @throws IOException if it cannot, in a sentence for people
   */
  public static void requireKnown(Path file) throws IOException {
    if (!Files.exists(file)) {
      return;
    }
    String text = Files.readString(file).strip();
    if (!text.matches("[0-9]{1,9}")) {
      throw new IOException(
          file
              + " does not contain a valid feature level (Raft log format version): delete the file"
              + " and restart the daemon");
    }
    if (Integer.parseInt(text) > FeatureLevel.known()) {
      throw new IOException(
          FeatureLevel.unknown("this manager's Raft log", Integer.parseInt(text)));
    }
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (deltas.stream().anyMatch(delta -> !delta.clusters().isEmpty())) {
      restored(snapshot);
    }
  }

  @Override
  public void restored(Snapshot snapshot) {
    if (snapshot.cluster().isPresent()) {
      int level = snapshot.featureLevel();
      events.execute(() -> write(level));
    }
  }

  private void write(int level) {
    if (level == written) {
      return;
    }
    try {
      DurableFiles.replace(file, (level + "\n").getBytes(StandardCharsets.UTF_8));
      written = level;
    } catch (IOException e) {
      // An older program would then stop at the first entry that it does not know.
      LOG.warn(
          "cannot write the feature level (Raft log format version) to {}: {}", file, Reason.of(e));
    }
  }
}
