package dev.swarm.worker.os.files;

import dev.swarm.host.NodeThreads;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Reads the status of a large directory's entries on other threads, shortly ahead of one walk. */
final class StatusReader implements AutoCloseable {
  private static final int BATCH_NAMES = 64;
  private static final int BATCHES_AHEAD = 8;

  /** At most 3, because with more the walk itself is the bottleneck. */
  private static final int THREADS = Math.min(3, Runtime.getRuntime().availableProcessors() - 1);

  interface Visitor {
    /**
     * Visits one entry. The status is null if it could not be read. It is read ahead, so it may
     * date from before the previous entry's visit.
     */
    void visit(String name, @Nullable Status status) throws IOException;
  }

  /** An empty element ends one thread. */
  private final BlockingQueue<Optional<Batch>> queue = new LinkedBlockingQueue<>();

  private int threads;

  /** Visits a directory's entries in the order of their names. A visit may call this again. */
  void forEach(Descriptor directory, SortedNames names, Visitor visitor) throws IOException {
    List<String> first = take(names);
    Deque<Batch> ahead = new ArrayDeque<>();
    try {
      fill(ahead, directory, names);
      // The walk reads the first batch itself, because it would have to wait for another thread.
      for (String name : first) {
        visitor.visit(name, statusOf(directory, name, directory.linux));
      }
      while (!ahead.isEmpty()) {
        ahead.remove().visit(visitor);
        fill(ahead, directory, names);
      }
    } finally {
      ahead.forEach(Batch::cancel);
    }
  }

  private void fill(Deque<Batch> ahead, Descriptor directory, SortedNames names)
      throws IOException {
    while (ahead.size() < BATCHES_AHEAD) {
      List<String> part = take(names);
      if (part.isEmpty()) {
        return;
      }
      Batch batch = new Batch(directory, part);
      ahead.add(batch);
      if (threads < THREADS) {
        startThread();
      }
      if (threads > 0) {
        queue.add(Optional.of(batch));
      }
    }
  }

  private static List<String> take(SortedNames names) throws IOException {
    List<String> part = new ArrayList<>();
    while (part.size() < BATCH_NAMES) {
      String name = names.next();
      if (name == null) {
        break;
      }
      part.add(name);
    }
    return part;
  }

  /**
   * Starts a platform thread. A virtual thread would block its carrier during the system calls, and
   * so delay the node's other work.
   */
  private void startThread() throws IOException {
    Linux linux = new Linux();
    NodeThreads.startPlatform(() -> readQueued(linux));
    threads++;
  }

  private void readQueued(Linux linux) {
    try {
      for (Optional<Batch> batch = queue.take(); batch.isPresent(); batch = queue.take()) {
        batch.get().read(linux);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the walk reads the remaining batches itself
    }
  }

  private static @Nullable Status statusOf(Descriptor directory, String name, Linux linux) {
    try {
      return directory.status(name, linux);
    } catch (IOException e) {
      return null; // the walk tries again, and decides whether it tolerates the failure
    }
  }

  @Override
  public void close() {
    queue.addAll(Collections.nCopies(threads, Optional.empty()));
  }

  /**
   * A run of adjacent names. Whichever comes first, a reader thread or the walk, reads their
   * status.
   */
  private static final class Batch {
    private final Descriptor directory;
    private final List<String> names;
    private final @Nullable Status[] statuses;
    private final AtomicBoolean claimed = new AtomicBoolean();
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    Batch(Descriptor directory, List<String> names) {
      this.directory = directory;
      this.names = names;
      statuses = new Status[names.size()];
    }

    void read(Linux linux) {
      if (claimed.getAndSet(true)) {
        return;
      }
      try {
        for (int i = 0; i < statuses.length; i++) {
          statuses[i] = statusOf(directory, names.get(i), linux);
        }
      } finally {
        done.complete(null);
      }
    }

    void visit(Visitor visitor) throws IOException {
      read(directory.linux);
      done.join();
      for (int i = 0; i < statuses.length; i++) {
        visitor.visit(names.get(i), statuses[i]);
      }
    }

    /** Returns once no thread uses the directory's descriptor for this batch. */
    void cancel() {
      if (claimed.getAndSet(true)) {
        done.join();
      }
    }
  }
}
