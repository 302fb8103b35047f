package dev.swarm.manager.raft.members;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.level.FeatureLevel;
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
 * Copies the cluster's Raft log format version ("feature level") to a file, so that an older
 * release can refuse to start before it opens the log. Runs on an event loop, which it blocks while
 * writing.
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
   * Checks that this release can read the Raft log format version recorded in {@code file}, if the
   * file exists.
   *
   * @throws IOException with a user-facing message if it cannot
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
      // Without the file, an older release stops at the first entry that it cannot read.
      LOG.warn(
          "cannot write the feature level (Raft log format version) to {}: {}", file, Reason.of(e));
    }
  }
}
