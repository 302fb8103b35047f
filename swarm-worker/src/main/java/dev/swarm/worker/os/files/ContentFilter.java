package dev.swarm.worker.os.files;

import dev.swarm.host.tar.Entry;
import java.io.IOException;

/**
 * Lets a {@link TreeSender} leave out the content of regular files. The receiver then creates a
 * sparse file with the original's size and metadata. Calls follow the order of a walk.
 */
interface ContentFilter {
  /** Reports an entry of any kind, unless {@link #omitsUnopened} has accepted it. */
  default void opened(Status status) {}

  /** Whether the copy does not need this file's content. */
  default boolean omits(Entry file, Status status) throws IOException {
    return false;
  }

  /** Like {@link #omits}, but only for a file that is known to have no extended attributes. */
  default boolean omitsUnopened(Entry file, Status status) throws IOException {
    return false;
  }

  /**
   * Reports a file whose content the copy needs and already has: an earlier pass copied it, and its
   * stamp has not changed.
   */
  default void kept(Entry file, Status status) throws IOException {}

  /**
   * Lets the filter copy a new or changed file itself, as with a reflink. Returns false if the
   * sender must read and send the content.
   */
  default boolean copiesItself(Entry file, TreeWalker.Source source) throws IOException {
    return false;
  }

  /** Reports a hard link to an entry that was reported earlier. */
  default void linked(Entry link, Status status) throws IOException {}
}
