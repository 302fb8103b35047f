package dev.swarm.compose;

import dev.swarm.core.port.Reason;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replaces a local bind source with the files of its volume, and of the volumes inside it. The
 * local files move to a directory beside the source, so that the two states never mix.
 */
final class ReturnedFiles {
  private static final List<String> TAR =
      List.of(
          "tar",
          "--extract",
          "--file=-",
          "--ignore-zeros",
          "--same-owner",
          "--numeric-owner",
          "--same-permissions",
          "--xattrs",
          "--xattrs-include=*",
          "--anchored",
          "--no-wildcards");

  private final LocalBinds local;
  private final Path source;
  private final List<Path> parts;

  /** The source without symbolic links. */
  private final Path target;

  private final Path kept;

  /** {@code parts} are the source and the sources inside it that have volumes, outermost first. */
  ReturnedFiles(LocalBinds local, List<Path> parts) throws IOException {
    this.local = local;
    this.parts = parts;
    source = parts.getFirst();
    target = Files.exists(source) ? source.toRealPath() : source;
    Path free = sibling(".before-eject");
    for (int number = 2; Files.exists(free, LinkOption.NOFOLLOW_LINKS); number++) {
      free = sibling(".before-eject-" + number);
    }
    kept = free;
  }

  private Path sibling(String suffix) {
    return target.resolveSibling(target.getFileName() + suffix);
  }

  private Path staging() {
    return sibling(".swarm-eject");
  }

  private Path staged() {
    return staging().resolve("tree");
  }

  private boolean hasLocalFiles() {
    String[] names = target.toFile().list();
    return names == null ? Files.exists(target) : names.length > 0;
  }

  String note() {
    return "%s: gets the files of volume %s%s"
        .formatted(
            local.shown(source),
            parts.stream().map(local::volumeName).collect(Collectors.joining(", ")),
            hasLocalFiles() ? "; the local files move to " + kept : "");
  }

  /** Copies the volumes to a directory beside the source. */
  void download(TakeoverCluster cluster) throws IOException {
    discard();
    Files.createDirectories(target.resolveSibling(""));
    Files.createDirectory(
        staging(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    for (Path part : parts) {
      Path extracted = Files.createDirectory(staging().resolve("volume-" + parts.indexOf(part)));
      extract(cluster, part, extracted);
      Path place = staged().resolve(source.relativize(part));
      // A task may have replaced a directory with a link to a path of this machine.
      for (Path parent = place.resolveSibling("");
          !parent.equals(staging());
          parent = parent.resolveSibling("")) {
        if (Files.isSymbolicLink(parent)) {
          throw new IOException(
              "%s is behind a symbolic link in its outer volume; remove the link"
                  .formatted(local.shown(part)));
        }
      }
      Files.createDirectories(place.resolveSibling(""));
      if (Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
        Files.move(place, staging().resolve("hidden-" + parts.indexOf(part)));
      }
      Files.move(
          local.isFile(part) ? extracted.resolve(LocalBinds.FILE_IN_VOLUME) : extracted, place);
    }
  }

  private void extract(TakeoverCluster cluster, Path part, Path directory) throws IOException {
    String volume = local.volumeName(part);
    List<String> tar = new ArrayList<>(TAR);
    tar.add("--directory=" + directory);
    // The mount points of inner volumes belong to root, and are replaced anyway.
    parts.stream()
        .filter(inner -> inner.startsWith(part) && !inner.equals(part))
        .forEach(inner -> tar.add("--exclude=./" + part.relativize(inner)));

    // tar accepts an archive that ends early, between two files.
    AtomicReference<String> failure = new AtomicReference<>("");
    try {
      LocalCommands.run(
          out -> {
            try {
              cluster.export(volume, out);
            } catch (IOException | RuntimeException e) {
              failure.set(Reason.of(e));
            }
          },
          tar.toArray(String[]::new));
    } catch (IOException e) {
      failure.set(Reason.of(e) + "\n" + failure.get());
    }
    if (!"".equals(failure.get())) {
      throw new IOException("cannot copy volume %s: %s".formatted(volume, failure.get()));
    }
  }

  /** Keeps the directory itself, which may be a mount point or the shell's working directory. */
  void install() throws IOException {
    if (local.isFile(source) || Files.notExists(target)) {
      if (Files.exists(target)) {
        move(target, kept);
      }
      move(staged(), target);
    } else {
      if (hasLocalFiles()) {
        moveContent(target, Files.createDirectory(kept));
      }
      moveContent(staged(), target);
    }
    LocalCommands.run(in -> {}, "sync", "-f", target.toString());
  }

  private static void moveContent(Path from, Path to) throws IOException {
    for (String attribute : List.of("unix:uid", "unix:gid", "unix:mode")) {
      Files.setAttribute(to, attribute, Files.getAttribute(from, attribute));
    }
    try (Stream<Path> children = Files.list(from)) {
      for (Path child : children.toList()) {
        move(child, to.resolve(from.relativize(child)));
      }
    }
  }

  private static void move(Path from, Path to) throws IOException {
    try {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    } catch (AtomicMoveNotSupportedException otherFileSystem) {
      LocalCommands.run(in -> {}, "mv", "-T", from.toString(), to.toString());
    }
  }

  /** Removes what is left of the download. The volumes still have those files. */
  void discard() throws IOException {
    LocalCommands.run(in -> {}, "rm", "-rf", staging().toString());
  }
}
