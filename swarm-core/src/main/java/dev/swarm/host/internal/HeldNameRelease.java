package dev.swarm.compose.internal;

import dev.swarm.compose.ProjectCluster;
import java.io.IOException;

/** Waits until Docker Compose can start a project whose stack was removed. */
public final class HeldNameRelease {
  private static final int POLLS_MAX = 150;

  /** Waits for a moment between two polls. */
  public interface Pause {
    void run() throws IOException;
  }

  private HeldNameRelease() {}

  /** Returns when no node holds the names of the project's containers. */
  public static void await(ProjectCluster cluster, Pause pause) throws IOException {
    for (int poll = 0; cluster.volumes().getHoldsNames(); poll++) {
      if (poll == POLLS_MAX) {
        throw new IOException(
            "a node still keeps Docker Compose from starting the project; check that none of its"
                + " tasks runs, and that the node's engine responds");
      }
      pause.run();
    }
  }
}
