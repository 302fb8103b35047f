package dev.swarm.compose.local;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The commit that a project's directory has checked out, and the changes since that commit. */
public final class GitCheckout {
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{40,64}");
  private static final Pattern HEAD = Pattern.compile("(\\d{1,11}) (" + HASH + ")");

  /** The two letters of a path's status, and a space. */
  private static final int STATUS_CHARS = 3;

  /** A commit's hash and committer date. */
  public record Commit(String hash, Instant date) {}

  private final Path directory;
  private final Commit head;
  private final Map<Commit, Boolean> precedes = new HashMap<>();
  private @Nullable Tree tree;

  /** The working tree's root, and its files that differ from the commit and are not ignored. */
  private record Tree(Path root, List<Path> uncommitted) {}

  private GitCheckout(Path directory, Commit head) {
    this.directory = directory;
    this.head = head;
  }

  /** Returns empty without git, a repository or a commit. */
  public static Optional<GitCheckout> of(Path directory) {
    try {
      Matcher found = HEAD.matcher(line(directory, "rev-list", "-1", "--timestamp", "HEAD", "--"));
      if (!found.matches()) {
        return Optional.empty();
      }
      Instant date = Instant.ofEpochSecond(Long.parseLong(found.group(1)));
      return Optional.of(new GitCheckout(directory, new Commit(found.group(2), date)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  public Commit head() {
    return head;
  }

  /**
   * Whether the checked-out commit is older than another. The dates decide if neither commit is an
   * ancestor of the other, or if this clone lacks the history, as a shallow one does.
   */
  public boolean isOlderThan(Commit other) {
    return HASH.matcher(other.hash()).matches()
        && !other.hash().equals(head.hash())
        && precedes.computeIfAbsent(other, this::precedes);
  }

  private boolean precedes(Commit other) {
    String base = mergeBase(other);
    return base.equals(head.hash())
        || (!base.equals(other.hash()) && head.date().isBefore(other.date()));
  }

  private String mergeBase(Commit other) {
    try {
      return line(directory, "merge-base", head.hash(), other.hash());
    } catch (IOException unknownOrUnrelated) {
      return "";
    }
  }

  /**
   * Whether a path is in the working tree, and has no uncommitted change. Ignored files count as
   * unchanged, because a build makes them from the commit.
   */
  public boolean isAsCommitted(Path path) {
    Tree found = tree();
    return path.startsWith(found.root())
        && found.uncommitted().stream().noneMatch(changed -> changed.startsWith(path));
  }

  private Tree tree() {
    if (tree == null) {
      try {
        tree = readTree();
      } catch (IOException | InvalidPathException e) {
        tree = new Tree(directory, List.of());
      }
    }
    return tree;
  }

  private Tree readTree() throws IOException {
    Path root = directory.resolve(line(directory, "rev-parse", "--show-cdup")).normalize();
    List<Path> uncommitted = new ArrayList<>();
    for (String entry :
        GitFiles.git(
            directory,
            List.of(),
            "--no-optional-locks",
            "status",
            "--porcelain",
            "-z",
            "--no-renames",
            "--untracked-files=all")) {
      byte[] name = entry.substring(STATUS_CHARS).getBytes(ISO_8859_1);
      uncommitted.add(root.resolve(new String(name, UTF_8)));
    }
    return new Tree(root, uncommitted);
  }

  private static String line(Path directory, String... arguments) throws IOException {
    return String.join("", GitFiles.git(directory, List.of(), arguments)).strip();
  }
}
