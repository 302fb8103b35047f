package dev.swarm.compose.local;

import com.google.protobuf.ByteString;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.LocalTree;
import dev.swarm.v1.DirectoryAccess;
import dev.swarm.v1.DirectoryChange;
import dev.swarm.v1.DirectoryHistory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which owners and modes of directories a deploy sends to a volume. They differ between
 * checkouts, and entrypoints set them, so only a change in this checkout is sent, and only to a
 * directory that no task has changed.
 */
public final class DirectoryPermissions {
  /**
   * Limits the walk, and the size of the volume's record. The walk is breadth-first, so the
   * directories nearest to the root are kept.
   */
  private static final int DIRECTORIES_MAX = 1000;

  private static final int ENTRIES_MAX = 10_000;
  private static final int CHECKOUTS_MAX = 4;
  private static final int WRITABLE_BY_ALL = 0777;
  private static final int WRITABLE_BY_OTHERS = 02;

  private final long checkout;
  private final DirectoryHistory history;
  private final Map<ByteString, DirectoryAccess> local = new LinkedHashMap<>();
  private final Map<ByteString, DirectoryAccess> given;
  private final List<DirectoryChange> changes = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();

  /** {@code history} is empty for a volume that is created or replaced. */
  public DirectoryPermissions(BindSources binds, Path source, Optional<DirectoryHistory> history)
      throws IOException {
    this.history = history.orElse(DirectoryHistory.getDefaultInstance());
    checkout = Checkout.id(binds.projectDirectory(), source);
    given = byPath(this.history.getGivenList());
    if (Files.isDirectory(source) && LocalTree.isUnix(source)) {
      read(source, binds.volumesBelow(source));
    }
    Optional<Map<ByteString, DirectoryAccess>> last =
        this.history.getCheckoutsList().stream()
            .filter(each -> each.getId() == checkout)
            .findFirst()
            .map(each -> byPath(each.getDirectoriesList()));
    if (history.isEmpty() && Files.notExists(source)) {
      given.put(ByteString.EMPTY, sent(DirectoryAccess.newBuilder().setMode(0755).build()));
    }
    for (DirectoryAccess now : local.values()) {
      DirectoryAccess before = last.map(all -> all.get(now.getPath())).orElse(null);
      if (before != null && !before.equals(now)) {
        change(before, now);
      } else if (before == null
          && history.isPresent()
          && (last.isEmpty() || given.containsKey(now.getPath()))) {
        checkUnknown(now);
      } else if (before == null) {
        given.put(now.getPath(), sent(now));
      }
    }
  }

  /**
   * Plans to send only the attributes that have changed locally: the owner, the mode or both. An
   * unchanged attribute keeps its value in the volume, which may come from another checkout.
   */
  private void change(DirectoryAccess before, DirectoryAccess now) {
    DirectoryAccess expected = given.getOrDefault(now.getPath(), before);
    DirectoryAccess.Builder after = expected.toBuilder();
    if (before.getMode() != now.getMode()) {
      after.setMode(now.getMode());
    }
    if (before.getUid() != now.getUid() || before.getGid() != now.getGid()) {
      after.setUid(now.getUid()).setGid(now.getGid());
    }
    changes.add(DirectoryChange.newBuilder().setBefore(expected).setAfter(after).build());
    given.put(now.getPath(), after.build());
  }

  /**
   * Handles a directory for which the history has no earlier local state. Only write access for all
   * users counts as a change: no usual umask gives that mode, so the user probably set it to get
   * around a permission error.
   */
  private void checkUnknown(DirectoryAccess now) {
    DirectoryAccess expected = given.get(now.getPath());
    if (expected != null && (now.getMode() & ~expected.getMode() & WRITABLE_BY_OTHERS) != 0) {
      change(now.toBuilder().setMode(expected.getMode()).build(), now);
    } else if (expected == null && (now.getMode() & WRITABLE_BY_OTHERS) != 0) {
      unknown.add(VolumePaths.decode(now.getPath()));
    }
  }

  private void read(Path source, List<Path> others) {
    Deque<Path> open = new ArrayDeque<>(List.of(source));
    for (int entries = 0; !open.isEmpty() && local.size() < DIRECTORIES_MAX; ) {
      Path directory = open.remove();
      try {
        Map<String, Object> found = Files.readAttributes(directory, "unix:mode,uid,gid");
        ByteString path = VolumePaths.encode(LocalTree.bytes(source.relativize(directory)));
        local.put(
            path,
            DirectoryAccess.newBuilder()
                .setPath(path)
                .setMode((int) found.getOrDefault("mode", 0) & 07777)
                .setUid((int) found.getOrDefault("uid", 0))
                .setGid((int) found.getOrDefault("gid", 0))
                .build());
        try (Stream<Path> list = Files.list(directory)) {
          List<Path> children = list.limit(ENTRIES_MAX - entries).sorted().toList();
          entries += children.size();
          children.stream()
              .filter(child ->
                  !others.contains(child)
                      && !child.endsWith(".git")
                      && Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS))
              .forEach(open::add);
        }
      } catch (IOException | UncheckedIOException unreadable) {
        // LocalFiles reports an unreadable directory when it reads the source.
      }
    }
  }

  private static Map<ByteString, DirectoryAccess> byPath(List<DirectoryAccess> directories) {
    Map<ByteString, DirectoryAccess> byPath = new LinkedHashMap<>();
    directories.forEach(directory -> byPath.put(directory.getPath(), directory));
    return byPath;
  }

  /**
   * Whether the client runs on macOS. Docker Desktop lets every user of a container write to a
   * Mac's directories, so the directories in the volume become writable by all.
   */
  static boolean isMac() {
    return System.getProperty("os.name", "").startsWith("Mac");
  }

  private static DirectoryAccess sent(DirectoryAccess directory) {
    return isMac()
        ? directory.toBuilder().setMode(directory.getMode() | WRITABLE_BY_ALL).build()
        : directory;
  }

  /** Returns a local entry with the mode that it gets in a volume. See {@link #isMac}. */
  static Entry forVolume(Entry entry) {
    return isMac() && entry.kind() == Entry.Kind.DIRECTORY
        ? entry.withMode(entry.mode() | WRITABLE_BY_ALL)
        : entry;
  }

  public List<DirectoryChange> changes() {
    return changes;
  }

  /**
   * Returns the local directories that all users can write to, and whose mode is not sent because
   * the volume has no record of them.
   */
  public List<String> unknown() {
    return unknown;
  }

  /** Returns the history after the changes. */
  public DirectoryHistory next() {
    List<DirectoryHistory.Checkout> checkouts = new ArrayList<>(history.getCheckoutsList());
    checkouts.removeIf(each -> each.getId() == checkout);
    checkouts.add(
        DirectoryHistory.Checkout.newBuilder()
            .setId(checkout)
            .addAllDirectories(local.values())
            .build());
    return DirectoryHistory.newBuilder()
        .addAllGiven(
            given.values().stream()
                .filter(each -> each.getPath().isEmpty() || local.containsKey(each.getPath()))
                .toList())
        .addAllCheckouts(
            checkouts.subList(Math.max(0, checkouts.size() - CHECKOUTS_MAX), checkouts.size()))
        .build();
  }
}
