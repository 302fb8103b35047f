package dev.swarm.worker.os.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** A digest of the ctimes in a directory tree, which each write, creation or removal changes. */
public record TreeVersion(long digest) {
  public static TreeVersion of(Path directory) throws IOException {
    AtomicLong sum = new AtomicLong();
    TreeWalker.list(directory, (entry, status) -> sum.addAndGet(status.changeNanos()));
    return new TreeVersion(sum.get());
  }
}
