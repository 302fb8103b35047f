package dev.swarm.worker.data.volume;

import dev.swarm.v1.AnonymousVolume;
import dev.swarm.v1.VolumeMark;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Stores a mark for each of a node's named volumes. Methods may block. */
public interface MarkStore {
  /** A named volume on this node. */
  interface Copy {
    String name();

    /** Whether its data is a directory that the daemon can use. Otherwise it can have no mark. */
    boolean isPlain();

    boolean hasFiles() throws IOException;

    /**
     * Returns the volume's mark, if it has one. A mark without a data ID is valid only while the
     * files stay unchanged.
     */
    Optional<VolumeMark> mark() throws IOException;

    /** Returns the task that created the volume, if it is a kept anonymous volume. */
    default Optional<AnonymousVolume> origin() throws IOException {
      return Optional.empty();
    }

    /** Replaces the mark atomically and durably. */
    void store(VolumeMark mark) throws IOException;

    /** Returns the mark's {@code unfinished}, which stays while a restore replaces the rest. */
    default long unfinished() throws IOException {
      return 0;
    }

    /** Replaces that value atomically and durably. */
    default void storeUnfinished(long attempt) throws IOException {
      throw new IOException("this store cannot mark an unfinished restore");
    }
  }

  List<Copy> list();

  Optional<Copy> find(String name);
}
