package dev.swarm.manager.operation.backup;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** What a {@link BackupRunner} needs from its manager. No method blocks. */
public interface BackupHost {
  /**
   * A directory with the files to save.
   *
   * @param lostImages the pushed images that no manager has
   */
  record StateFiles(String directory, List<String> lostImages) {}

  NodeId self();

  /** Sends one request for a job to a node. */
  CompletionStage<BackupJobStatus> ask(NodeId node, BackupJob job);

  /** Writes the encrypted state and its pushed images to a new directory. */
  CompletionStage<StateFiles> write(Snapshot state, String key);

  /** Returns a new, empty directory. */
  CompletionStage<String> directory();

  /** Reads the state in a restored directory, and takes its images that this manager lacks. */
  CompletionStage<Snapshot> read(String directory, String key);

  /** Deletes the directories. */
  void clear();

  /** Resumes orchestration after a restore. */
  CompletionStage<?> resume();
}
