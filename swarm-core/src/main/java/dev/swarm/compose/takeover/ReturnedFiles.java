package dev.swarm.compose.takeover;

import dev.swarm.compose.local.BindSources;
import dev.swarm.compose.local.LocalCommands;
import dev.swarm.compose.local.LocalFiles;
import dev.swarm.compose.local.SourceMessages;
import dev.swarm.compose.local.VolumeFiles;
import dev.swarm.compose.local.VolumeSync;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.core.Sha256;
import dev.swarm.core.base.io.Reason;
import dev.swarm.v1.SentFiles;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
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
  private final TakeoverCluster cluster;
  private final Path source;
  private final List<Path> parts;

  /** The source without symbolic links. */
  private final Path target;

  private final Path kept;

  /** Whether an unfinished ejection has replaced the source, which may have newer files by now. */
  private final boolean installed;

  private String digest = "";

  /** {@code parts} are the source and the sources inside it that have volumes, outermost first. */
  ReturnedFiles(LocalBinds local, TakeoverCluster cluster, List<Path> parts) throws IOException {
    this.cluster = cluster;
    this.local = local;
    this.parts = parts;
    source = parts.getFirst();
    target = Files.exists(source) ? source.toRealPath() : source;
    Path free = sibling(".before-eject");
    for (int number = 2; Files.exists(free, LinkOption.NOFOLLOW_LINKS); number++) {
      free = sibling(".before-eject-" + number);
    }
    kept = free;
    installed = Files.exists(receipt()) && hasLocalFiles();
  }

  private Path sibling(String suffix) {
    return target.resolveSibling(target.getFileName() + suffix);
  }

  private Path staging() {
    return sibling(".swarm-eject");
  }

  /**
   * Returns the file that marks the source as replaced until the ejection has finished. It contains
   * a digest of the volumes' archives, so that a repeated ejection notices changed volumes.
   */
  private Path receipt() {
    return sibling(".swarm-ejected");
  }

  void removeReceipt() throws IOException {
    Files.deleteIfExists(receipt());
  }

  private Path staged() {
    return staging().resolve("tree");
  }

  private boolean hasLocalFiles() {
    String[] names = target.toFile().list();
    return names == null ? Files.exists(target) : names.length > 0;
  }

  List<String> notes() {
    if (installed) {
      return List.of(local.shown(source) + ": keeps its files, which an earlier eject copied");
    }
    return Stream.concat(Stream.of(note()), parts.stream().flatMap(this::unsentEdits)).toList();
  }

  private Stream<String> unsentEdits(Path part) {
    SourceMessages messages =
        new SourceMessages(local.shown(part), local.volumeName(part), local.isFile(part));
    try {
      VolumeSync volume = new VolumeSync(cluster::sync, local.volumeName(part));
      SentFiles record = volume.readRecord();
      if (record.getFilesCount() == 0) {
        // The volume holds only data, so the source has no edits to send.
        return Stream.empty();
      }
      LocalFiles found = LocalFiles.read(local, part, record);
      VolumeFiles files = new VolumeFiles(volume, found, record, List.of());
      List<String> edited =
          files.differences().stream()
              .filter(found.paths()::contains)
              .filter(path -> LocalFiles.differs(files.sent(path).getState(), found.state(path)))
              .toList();
      return edited.isEmpty() ? Stream.empty() : Stream.of(messages.movedAside(edited));
    } catch (IOException e) {
      return Stream.of(messages.notCompared(Reason.of(e)));
    }
  }

  private String note() {
    return "%s: gets the files of volume %s%s"
        .formatted(
            local.shown(source),
            parts.stream().map(local::volumeName).collect(Collectors.joining(", ")),
            hasLocalFiles() ? "; the local files move to " + kept : "");
  }

  /** Copies the volumes to a directory beside the source. */
  void download() throws IOException {
    MessageDigest archives = Sha256.start();
    discard();
    Files.createDirectories(target.resolveSibling(""));
    Files.createDirectory(
        staging(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    for (Path part : parts) {
      Path extracted = Files.createDirectory(staging().resolve("volume-" + parts.indexOf(part)));
      extract(part, extracted, archives);
      Path place = staged().resolve(source.relativize(part));
      // A task may have replaced a parent directory with a symbolic link, through which the move
      // would write to another place on this machine.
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
          local.isFile(part) ? extracted.resolve(BindSources.FILE_IN_VOLUME) : extracted, place);
    }
    digest = HexFormat.of().formatHex(archives.digest());
    if (installed && !Files.readString(receipt()).equals(digest)) {
      throw new IOException(
          "volume %s has changed since an earlier eject copied it to %s, so both may have new data. To copy it again, and move the local files to %s, delete %s"
              .formatted(local.volumeName(source), local.shown(source), kept, receipt()));
    }
  }

  private void extract(Path part, Path directory, MessageDigest archives) throws IOException {
    String volume = local.volumeName(part);
    List<String> tar = new ArrayList<>(TAR);
    tar.add("--directory=" + directory);
    // Skips the mount points of inner volumes. They belong to root, and the inner volumes' files
    // replace them anyway.
    parts.stream()
        .filter(inner -> inner.startsWith(part) && !inner.equals(part))
        .forEach(inner -> tar.add("--exclude=./" + part.relativize(inner)));

    // The export's failure is recorded separately, because tar accepts an archive that is cut off
    // between two files.
    AtomicReference<String> failure = new AtomicReference<>("");
    try {
      LocalCommands.run(
          out -> {
            try {
              cluster.export(volume, new DigestOutputStream(out, archives));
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

  /**
   * Moves the local files aside, and puts the download in their place. An existing directory itself
   * stays, because it may be a mount point or the shell's working directory.
   */
  void install() throws IOException {
    if (installed) {
      return;
    }
    removeReceipt();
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
    Files.writeString(receipt(), digest, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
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
