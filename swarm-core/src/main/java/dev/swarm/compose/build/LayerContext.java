package dev.swarm.compose.build;

import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectBinds;
import dev.swarm.core.Sha256;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.LargeTemporaryFiles;
import dev.swarm.host.image.InspectedImage;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.LocalTree;
import dev.swarm.host.tar.TarEncoder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Writes the context of a {@code docker build} that adds a service's mounted files to its image.
 * Each mount becomes one layer. If the {@link LayerCache} has an earlier archive of a directory,
 * that layer has the earlier archive, and a further layer has the edits since. A small edit then
 * changes only a small layer.
 */
final class LayerContext {
  /** The prefix of the labels that only an image with layers of edits has. */
  private static final String LABELS = "swarm.compose.edits.";

  private static final String EDIT_LAYERS = LABELS + "layers";

  /**
   * The label with a digest of the mounted files, which does not depend on how the layers divide
   * them.
   */
  private static final String FILES = LABELS + "files";

  private final String base;
  private final List<ProjectBinds.Embedded> parts;
  private final LocalBinds binds;
  private final Optional<LayerCache> cache = LayerCache.of(System.getenv());
  private final Optional<InspectedImage> previous;

  /** The value of {@link #FILES} for the written context; empty if nothing needs it. */
  private volatile String files = "";

  /** {@code previous} is the result of the service's last such build. */
  LayerContext(
      String base,
      List<ProjectBinds.Embedded> parts,
      LocalBinds binds,
      Optional<InspectedImage> previous) {
    this.base = base;
    this.parts = parts;
    this.binds = binds;
    this.previous = previous;
  }

  /** Returns how many layers such a build has added to an image for this number of mounts. */
  static int layersIn(InspectedImage image, int mounts) {
    return mounts
        + image
            .label(EDIT_LAYERS)
            .filter(text -> text.matches("\\d{1,3}"))
            .map(Integer::parseInt)
            .orElse(0);
  }

  /**
   * Returns the previous image if its {@link #FILES} label shows that it has the same files as the
   * context that was written.
   */
  Optional<InspectedImage> previousWithSameFiles() {
    return previous.filter(image -> image.label(FILES).equals(Optional.of(files)));
  }

  /** Whether two such builds have started from images with the same layers and settings. */
  boolean haveSameBase(InspectedImage one, InspectedImage other) {
    return one.hasSettingsOf(other, LABELS)
        && one.differsOnlyInLastLayers(
            layersIn(one, parts.size()), other, layersIn(other, parts.size()));
  }

  void write(OutputStream out) throws IOException {
    List<Path> archives = new ArrayList<>();
    try {
      write(new TarEncoder(out, false), archives);
    } finally {
      for (Path archive : archives) {
        Files.delete(archive);
      }
    }
  }

  /**
   * Writes the context. Adds each temporary archive of a directory to {@code archives}, for the
   * caller to delete.
   */
  private void write(TarEncoder tar, List<Path> archives) throws IOException {
    MessageDigest digest = Sha256.start();
    // An empty first member, because Docker recognizes an archive only if its first member has no
    // pax header.
    tar.add(Entry.of("first", Entry.Kind.FILE, 0), new byte[0]);
    List<String> lines = new ArrayList<>(List.of("FROM " + base));
    List<String> edits = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      Path source = parts.get(i).source();
      String target = parts.get(i).target().replaceAll("[\"\\\\]", "\\\\$0");
      digest.update(Sha256.of(target));
      if (!Files.isDirectory(source)) {
        LocalTree.walk(
            source,
            "",
            (_, entry, stamp) -> {
              digest.update(Sha256.of(entry + " " + stamp));
              return false;
            });
        LocalTree.archive(source, "part" + i, List.of(), tar);
        lines.add("COPY [\"part%d\", \"%s\"]".formatted(i, target));
        continue;
      }
      // ADD extracts an archive, and keeps its owners and links.
      lines.add("ADD [\"part%d\", \"%s/\"]".formatted(i, target));
      archives.add(LargeTemporaryFiles.create("swarm-layer", ".tar"));
      if (addDirectory(source, archives.getLast(), "part" + i, "edits" + i, tar)) {
        edits.add("ADD [\"edits%d\", \"%s/\"]".formatted(i, target));
      }
    }
    // The builder repeats every step after a changed one, so the edits come last.
    lines.addAll(edits);
    if (!edits.isEmpty() || previous.flatMap(image -> image.label(FILES)).isPresent()) {
      files = finish(digest, archives);
    }
    if (!edits.isEmpty()) {
      lines.add("LABEL %s=%s %s=%s".formatted(EDIT_LAYERS, edits.size(), FILES, files));
    }
    byte[] dockerfile = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
    tar.add(Entry.of("Dockerfile", Entry.Kind.FILE, dockerfile.length), dockerfile);
    tar.finish();
  }

  private static String finish(MessageDigest digest, List<Path> archives) throws IOException {
    try (OutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), digest)) {
      for (Path archive : archives) {
        Files.copy(archive, out);
      }
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  /**
   * Adds a directory's archive to the context, and a second archive if there are edits since the
   * cached one. Returns whether there are. The archives go through temporary files, because a tar
   * member's size precedes its content.
   */
  private boolean addDirectory(
      Path directory, Path present, String name, String editsName, TarEncoder context)
      throws IOException {
    try (Scratch kept = Scratch.create();
        Scratch edits = Scratch.create()) {
      List<Path> emptied = binds.volumesBelow(directory);
      List<Path> archives = List.of(present);
      try {
        archive(directory, emptied, present);
        if (cache.isPresent()) {
          String key = directory + " " + emptied;
          archives = cache.get().split(key, present, kept.file, edits.file);
        }
      } catch (IOException e) {
        // LocalCommands reports a FileSystemException as the cause of the build's failure. It would
        // take any other for a result of docker's exit.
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
