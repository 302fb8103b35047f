package dev.swarm.worker.driver.process;

import dev.swarm.host.DurableFiles;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.os.ForeignTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The on-disk state of a task that runs as a host process: its PIDs, user, exit code and output.
 * Only the daemon and the task's wrapper script (supervisor) write these files. The task can access
 * only the {@link #work} subdirectory.
 *
 * <p>The script writes the PID files at the start and the exit code at the end, so a restarted
 * daemon can recover the state. A file that a power loss left empty or corrupt counts as missing.
 */
record TaskDirectory(Path path) {
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");
  private static final Pattern CODE = Pattern.compile("[0-9]{1,9}");
  private static final FileAttribute<?> OWNER =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  /**
   * Returns the task's directory under {@code all}.
   *
   * @throws EngineException if {@code taskId} is not a safe file name
   */
  static TaskDirectory of(Path all, String taskId) {
    if (!canBe(taskId)) {
      throw new EngineException("invalid task ID: " + taskId);
    }
    return new TaskDirectory(all.resolve(taskId));
  }

  static boolean canBe(String taskId) {
    return ID.matcher(taskId).matches();
  }

  Path work() {
    return path.resolve("work");
  }

  /** Returns one of the numbered files that buffer the task's raw stdout or stderr. */
  Path segment(boolean stderr, long number) {
    return path.resolve(segmentPrefix(stderr) + number);
  }

  static String segmentPrefix(boolean stderr) {
    return stderr ? "err." : "out.";
  }

  /** Returns the file that stores the daemon's read position in the task's stdout or stderr. */
  Path mark(boolean stderr) {
    return path.resolve(stderr ? "read.err" : "read.out");
  }

  void create(Optional<TaskUser> user, Optional<Path> group) throws IOException {
    if (!exists()) {
      Files.createDirectory(path, OWNER);
    }
    if (user.isPresent()) {
      write("user", user.get().uid() + " " + user.get().gid());
      // Only the task's group may traverse this directory. The files in it belong to root.
      Files.setAttribute(path, "unix:gid", user.get().gid());
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx--x---"));
    }
    if (group.isPresent()) {
      write("group", group.get().toString());
    }
    if (!Files.exists(work())) {
      Path unfinished = path.resolve("work.tmp");
      ForeignTree.delete(unfinished);
      Files.createDirectory(unfinished, OWNER);
      if (user.isPresent()) {
        Files.setAttribute(unfinished, "unix:gid", user.get().gid());
        Files.setAttribute(unfinished, "unix:uid", user.get().uid());
      }
      Files.move(unfinished, work());
    }
  }

  boolean exists() {
    return Files.isDirectory(path);
  }

  /** Returns the task's user, or empty if the task runs as the daemon's user. */
  Optional<TaskUser> user() {
    return read("user").flatMap(TaskDirectory::user);
  }

  private static Optional<TaskUser> user(String text) {
    String[] ids = text.split(" ", 2);
    try {
      return ids.length == 2
          ? Optional.of(new TaskUser(Integer.parseInt(ids[0]), Integer.parseInt(ids[1])))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  Optional<Path> group() {
    return read("group").filter(group -> group.startsWith("/")).map(Path::of);
  }

  /** Returns the task's wrapper script process, alive or not; empty if none was started. */
  Optional<ProcessIdentity> shim() {
    return ProcessIdentity.read(path.resolve("shim"));
  }

  Optional<ProcessIdentity> child() {
    return ProcessIdentity.read(path.resolve("child"));
  }

  Optional<Integer> exitCode() {
    return read("exit").filter(code -> CODE.matcher(code).matches()).map(Integer::parseInt);
  }

  /** Whether the supervisor received SIGTERM. */
  boolean wasTerminated() {
    return Files.exists(path.resolve("terminated"));
  }

  /** Records an exit code for a task whose supervisor died without writing one. */
  void writeExit(int code) throws IOException {
    write("exit", Integer.toString(code));
  }

  private Optional<String> read(String name) {
    Path file = path.resolve(name);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Files.readString(file).strip());
    } catch (IOException e) {
      throw new EngineException(name + " file of the process cannot be read", e);
    }
  }

  private void write(String name, String text) throws IOException {
    DurableFiles.replace(path.resolve(name), text.getBytes(StandardCharsets.UTF_8));
  }

  void delete() throws IOException {
    ForeignTree.delete(path);
  }
}
