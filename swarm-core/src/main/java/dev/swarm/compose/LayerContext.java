package dev.swarm.compose;

import dev.swarm.compose.internal.build.LayerCache;
import dev.swarm.core.port.Reason;
import dev.swarm.host.image.InspectedImage;
import dev.swarm.host.internal.LargeTemporaryFiles;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.LocalTree;
import dev.swarm.host.tar.TarEncoder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The context of a build that adds one layer to an image for each of a service's mounts, and then
 * one for each directory's edits since its archive entered the cache.
 */
record LayerContext(
    String base, List<ProjectBinds.Embedded> parts, LocalBinds binds, Optional<LayerCache> cache) {
  /** The image label with the number of layers of edits. */
  private static final String EDIT_LAYERS = "swarm.compose.edit-layers";

  /** Returns how many layers such a build has added to an image for this number of mounts. */
  static int layersIn(InspectedImage image, int mounts) {
    return mounts
        + image
            .label(EDIT_LAYERS)
            .filter(text -> text.matches("\\d{1,3}"))
            .map(Integer::parseInt)
            .orElse(0);
  }

  void write(OutputStream out) throws IOException {
    TarEncoder tar = new TarEncoder(out, false);
    // Docker recognizes an archive only if its first member has no pax header.
    tar.add(Entry.of("first", Entry.Kind.FILE, 0), new byte[0]);
    List<String> lines = new ArrayList<>(List.of("FROM " + base));
    List<String> edits = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      Path source = parts.get(i).source();
      String target = parts.get(i).target().replaceAll("[\"\\\\]", "\\\\$0");
      if (!Files.isDirectory(source)) {
        LocalTree.archive(source, "part" + i, List.of(), tar);
        lines.add("COPY [\"part%d\", \"%s\"]".formatted(i, target));
        continue;
      }
      // ADD extracts an archive, and keeps its owners and links.
      lines.add("ADD [\"part%d\", \"%s/\"]".formatted(i, target));
      if (addDirectory(source, "part" + i, "edits" + i, tar)) {
        edits.add("ADD [\"edits%d\", \"%s/\"]".formatted(i, target));
      }
    }
    // The builder repeats every step after a changed one, so the edits come last.
    lines.addAll(edits);
    if (!edits.isEmpty()) {
      lines.add("LABEL " + EDIT_LAYERS + "=" + edits.size());
    }
    byte[] dockerfile = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
    tar.add(Entry.of("Dockerfile", Entry.Kind.FILE, dockerfile.length), dockerfile);
    tar.finish();
  }

  /**
   * Adds a directory's archives, and returns whether one has edits. An archive's size precedes it
   * in the context, so it goes through a file.
   */
  private boolean addDirectory(Path directory, String name, String editsName, TarEncoder context)
      throws IOException {
    try (Scratch present = Scratch.create();
        Scratch kept = Scratch.create();
        Scratch edits = Scratch.create()) {
      List<Path> emptied = binds.volumesBelow(directory);
      List<Path> archives = List.of(present.file);
      try {
        archive(directory, emptied, present.file);
        if (cache.isPresent()) {
          String key = directory + " " + emptied;
          archives = cache.get().split(key, present.file, kept.file, edits.file);
        }
      } catch (IOException e) {
        // As such an exception, it counts as the cause of the build's failure.
        throw e instanceof FileSystemException
            ? e
            : new FileSystemException(null, null, Reason.of(LargeTemporaryFiles.explain(e)));
      }
      LocalTree.archive(archives.getFirst(), name, List.of(), context);
      if (archives.size() == 1) {
        return false;
      }
      LocalTree.archive(archives.getLast(), editsName, List.of(), context);
      return true;
    }
  }

  private static void archive(Path directory, List<Path> emptied, Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      TarEncoder tar = new TarEncoder(out, false);
      LocalTree.archive(directory, "", emptied, tar);
      tar.finish();
    }
  }

  private record Scratch(Path file) implements AutoCloseable {
    static Scratch create() throws IOException {
      return new Scratch(LargeTemporaryFiles.create("swarm-layer", ".tar"));
    }

    @Override
    public void close() throws IOException {
      Files.delete(file);
    }
  }
}
