package dev.swarm.worker.os.files;

import dev.swarm.core.api.Clock;
import dev.swarm.host.tar.Entry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Copies a volume to an empty directory on the same node, in the passes of a move. Calls block. */
public final class TreeCopy implements AutoCloseable {
  private final TreeSender sender;
  private final TreeReceiver receiver;
  private final Executor threads;
  private CompletableFuture<Optional<IOException>> received =
      CompletableFuture.completedFuture(Optional.empty());

  public TreeCopy(Path volume, Path copy, Path scratchDirectory, Clock clock, Executor threads)
      throws IOException {
    this.threads = threads;
    receiver = TreeReceiver.open(copy, scratchDirectory);
    sender = new TreeSender(volume, scratchDirectory, clock::now);
    try {
      // The copy is empty, but only its description lets the last pass use SKIP, which passes over
      // an unchanged file in constant time.
      ByteArrayOutputStream description = new ByteArrayOutputStream();
      receiver.describe(description);
      sender.compareWith(new ByteArrayInputStream(description.toByteArray()));
    } catch (IOException e) {
      close();
      throw e;
    }
    // The description has selected the keyed hash, but lists no block.
    receiver.hashWith(BlockHash.crcs());
    sender.hashWith(BlockHash.crcs());
  }

  void filterWith(ContentFilter filter) {
    sender.filterWith(filter);
  }

  void allowHostWrites() {
    sender.allowHostWrites();
  }

  TreeWriter writer() {
    return receiver.writer();
  }

  /** Returns once the volume has been read. Call {@link #await} before the next pass. */
  public void pass(boolean last) throws IOException {
    Pipe pipe = Pipe.open();
    try (Pipe.SinkChannel sink = pipe.sink()) {
      received = CompletableFuture.supplyAsync(() -> receive(pipe.source()), threads);
      sender.sendPass(Channels.newOutputStream(sink), last);
    } catch (IOException e) {
      // Reports the original failure. If the receiver failed first, the sender only saw a closed
      // pipe. If the sender failed first, the receiver only saw an early end of its input.
      throw received
          .join()
          .filter(failure -> !(failure.getCause() instanceof EOFException))
          .orElse(e);
    }
  }

  private Optional<IOException> receive(Pipe.SourceChannel source) {
    try (source) {
      var _ = receiver.receivePass(Channels.newInputStream(source));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(e);
    }
  }

  /** Waits until the copy has the latest pass. */
  public void await() throws IOException {
    Optional<IOException> failure = received.join();
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  @Override
  public void close() {
    var _ = received.handle((result, error) -> true).join();
    sender.close();
    receiver.close();
  }

  /** Flushes a directory that another program has written. */
  public static void flush(Path directory) throws IOException {
    try (Descriptor root = Descriptor.root(directory)) {
      root.syncFileSystem();
    }
  }

  /**
   * Gives a directory the owner, the mode and the extended attributes of another, which include the
   * ACLs. It keeps its SELinux label, on which the containers' access depends.
   */
  public static void copyMetadata(Path from, Path to) throws IOException {
    try (Descriptor source = Descriptor.root(from);
        Descriptor target = Descriptor.root(to)) {
      SortedMap<String, String> xattrs = new TreeMap<>(source.xattrs());
      xattrs.remove("security.selinux");
      Entry entry = TreeWalker.entry("", source.status(), Entry.Kind.DIRECTORY, "", xattrs);
      TreeWriter.setMetadata(target, entry, true);
    }
  }
}
