package dev.swarm.host;

import dev.swarm.v1.ListVolumesResponse;
import java.io.IOException;

/** Waits until Docker Compose can start a project whose stack was removed. */
public final class HeldNameRelease {
  private static final int POLLS_MAX = 150;

  /** Lists the volumes, with the project's state. */
  public interface Listing {
    ListVolumesResponse get() throws IOException;
  }

  /** Waits for a moment between two polls. */
  public interface Pause {
    void run() throws IOException;
  }

  private HeldNameRelease() {}

  /** Returns when no node holds the names of the project's containers. */
  public static void await(Listing listing, Pause pause) throws IOException {
    for (int poll = 0; listing.get().getHoldsNames(); poll++) {
      if (poll == POLLS_MAX) {
        throw new IOException(
            "a node still keeps Docker Compose from starting the project; check that none of its"
                + " tasks runs, and that the node's engine responds");
      }
      pause.run();
    }
  }
}
