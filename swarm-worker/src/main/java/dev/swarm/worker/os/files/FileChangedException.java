package dev.swarm.worker.os.files;

import dev.swarm.host.tar.Entry;
import java.io.IOException;

/** A program has changed a file while the last pass copied it. */
public final class FileChangedException extends IOException {
  private static final long serialVersionUID = 1L;

  FileChangedException(String path) {
    super(
        "cannot copy "
            + Entry.quote(path)
            + ": it changed during the last pass; stop all programs that write to the volume");
  }
}
