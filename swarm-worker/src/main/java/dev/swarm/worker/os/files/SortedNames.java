package dev.swarm.worker.os.files;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** A directory's names in ascending order. A large directory is sorted in a scratch file. */
final class SortedNames implements AutoCloseable {
  private static final int STRING_OVERHEAD_BYTES = 56;
  private static final int RUN_BYTES = 2 << 20;

  /**
   * More names than this go to a file after the listing. The limit is lower than {@link
   * #RUN_BYTES}, because a walk holds the names of all enclosing directories at the same time.
   */
  private static final int RETAINED_BYTES = 64 << 10;

  private final Path scratchDirectory;
  private final PriorityQueue<Run> runs = new PriorityQueue<>(Comparator.comparing(Run::head));
  private List<String> names = new ArrayList<>();
  private int bytes;
  private int index;
  private @Nullable ScratchFile file;
  private String previous = "";

  /** A sorted part of the names. An empty name ends it. */
  private record Run(String head, DataInputStream rest) {}

  SortedNames(Path scratchDirectory) {
    this.scratchDirectory = scratchDirectory;
  }

  void load(Descriptor directory) throws IOException {
    directory.list(name -> {
      names.add(name);
      bytes += name.length() + STRING_OVERHEAD_BYTES;
      if (bytes > RUN_BYTES) {
        spill();
      }
    });
    if (file != null || bytes > RETAINED_BYTES) {
      spill();
    }
    Collections.sort(names);
  }

  /** Returns null at the end. Skips duplicates, which a concurrent rename can cause. */
  @Nullable String next() throws IOException {
    while (index < names.size() || !runs.isEmpty()) {
      String name;
      if (index < names.size()) {
        name = names.get(index++);
      } else {
        Run run = runs.remove();
        name = run.head();
        enqueue(run.rest());
      }
      if (!name.equals(previous)) {
        previous = name;
        return name;
      }
    }
    return null;
  }

  private void spill() throws IOException {
    if (file == null) {
      file = new ScratchFile(scratchDirectory);
    }
    long start = file.size();
    Collections.sort(names);
    names.add("");
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(file.output()));
    for (String name : names) {
      out.writeUTF(name);
    }
    out.flush();
    enqueue(file.input(start, 4096));
    names = new ArrayList<>();
    bytes = 0;
  }

  private void enqueue(DataInputStream run) throws IOException {
    String head = run.readUTF();
    if (!head.isEmpty()) {
      runs.add(new Run(head, run));
    }
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
  }
}
