package dev.swarm.compose.local;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.swarm.host.NodeThreads;
import dev.swarm.host.exec.Programs;
import dev.swarm.host.tar.LocalTree;
import dev.swarm.v1.SentFiles.GitStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks the user's {@code git} which files of a bind mount's source are under version control. */
public final class GitFiles {
  private GitFiles() {}

  /**
   * Returns the status of paths in a source's volume, which need not exist locally. Returns nothing
   * if git is missing, or finds no repository that it trusts.
   */
  static Map<String, GitStatus> statuses(Path project, Path source, Collection<String> paths) {
    try {
      Path real = source.toRealPath();
      if (isIgnoredRepository(project, real)) {
        return paths.stream().collect(Collectors.toMap(path -> path, path -> GitStatus.IGNORED));
      }
      Path directory = Files.isDirectory(real) ? real : Objects.requireNonNull(real.getParent());
      UnaryOperator<String> name =
          path -> directory.equals(real) ? path : LocalTree.bytes(directory.relativize(real));
      Set<String> tracked = new HashSet<>();
      for (String file : git(directory, List.of(), "ls-files", "-z", "--recurse-submodules")) {
        tracked.add(file);
        tracked.addAll(VolumePaths.parents(file));
      }
      if (project.startsWith(source)) {
        // The files in the project's own .git count as tracked: they are not the tasks' data.
        paths.stream()
            .filter(path -> VolumePaths.isIn(path, List.of(".git")))
            .forEach(tracked::add);
      }
      Set<String> ignored =
          ignored(
              directory, paths.stream().map(name).filter(path -> !tracked.contains(path)).toList());
      Map<String, GitStatus> statuses = new HashMap<>();
      for (String path : paths) {
        GitStatus untracked =
            ignored.contains(name.apply(path)) ? GitStatus.IGNORED : GitStatus.UNTRACKED;
        statuses.put(path, tracked.contains(name.apply(path)) ? GitStatus.TRACKED : untracked);
      }
      return statuses;
    } catch (IOException e) {
      return Map.of();
    }
  }

  /** Returns those paths in a source that git ignores. Neither they nor the source need exist. */
  public static Set<Path> ignoredAmong(Path source, Collection<Path> paths) {
    Path base = source;
    while (!Files.isDirectory(base) && base.getParent() != null) {
      base = base.getParent();
    }
    Map<String, Path> byName = new HashMap<>();
    for (Path path : paths) {
      byName.put("./" + LocalTree.bytes(base.relativize(path)), path);
    }
    try {
      return git(base.toRealPath(), List.copyOf(byName.keySet()), "check-ignore", "-z", "--stdin")
          .stream()
          .flatMap(name -> Stream.ofNullable(byName.get(name)))
          .collect(Collectors.toSet());
    } catch (IOException e) {
      return Set.of();
    }
  }

  /** Describes the versions of a directory's tracked files. Empty without any, or without git. */
  public static String tracked(Path directory) {
    try {
      return String.join("\n", git(directory, List.of(), "ls-files", "-z", "--stage"));
    } catch (IOException e) {
      return "";
    }
  }

  /** Whether a directory has exactly its {@link #tracked} files. */
  public static boolean isClean(Path directory) {
    try {
      return git(
              directory,
              List.of(),
              "ls-files",
              "-z",
              "--others",
              "--directory",
              "--deleted",
              "--modified")
          .isEmpty();
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Whether the source is a git repository that the project's repository ignores. An application
   * such as a wiki may keep its data in such a repository, so its tracked files are data too.
   */
  private static boolean isIgnoredRepository(Path project, Path source) {
    try {
      return Files.isDirectory(source.resolve(".git"))
          && !project.toRealPath().startsWith(source)
          && !ignored(
                  project, List.of(LocalTree.bytes(project.toRealPath().relativize(source)) + "/"))
              .isEmpty();
    } catch (IOException e) {
      return false; // the project's repository does not contain the source
    }
  }

  private static Set<String> ignored(Path directory, List<String> paths) throws IOException {
    Set<String> ignored = new HashSet<>();
    if (!paths.isEmpty()) {
      // The prefix keeps git from interpreting a leading colon.
      List<String> input = paths.stream().map(path -> "./" + path).toList();
      git(directory, input, "check-ignore", "-z", "--stdin", "--no-index")
          .forEach(path -> ignored.add(path.substring("./".length())));
    }
    return ignored;
  }

  static List<String> git(Path directory, List<String> input, String... arguments)
      throws IOException {
    ProcessBuilder builder =
        Programs.builder(
                // Turns off core.fsmonitor. A task may have written the repository's configuration,
                // and git would run the program that this setting names.
                Stream.concat(Stream.of("git", "-c", "core.fsmonitor="), Stream.of(arguments))
                    .toList())
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    // If the client runs in a git hook, these variables would point git at the hook's repository.
    builder.environment().keySet().removeAll(Set.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"));
    // Keeps a partial clone from asking its remote for a commit that it lacks.
    builder.environment().put("GIT_NO_LAZY_FETCH", "1");
    Process process = builder.start();
    CompletableFuture<Boolean> written =
        CompletableFuture.supplyAsync(() -> write(process, input), NodeThreads::start);
    try (InputStream out = process.getInputStream()) {
      String output = new String(out.readAllBytes(), ISO_8859_1);
      // check-ignore exits with 1 if no path is ignored.
      if (!written.join() || process.onExit().join().exitValue() > (input.isEmpty() ? 0 : 1)) {
        throw new IOException("git " + arguments[0] + " failed");
      }
      return Stream.of(output.split("\0", -1)).filter(path -> !path.isEmpty()).toList();
    } finally {
      process.destroy();
    }
  }

  private static boolean write(Process process, List<String> paths) {
    try (OutputStream in = process.getOutputStream()) {
      for (String path : paths) {
        in.write((path + "\0").getBytes(ISO_8859_1));
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
