package dev.swarm.worker.driver.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The absolute paths of the host commands that launch a task's process and capture its output. Some
 * run as root, so they are looked up in fixed directories instead of PATH, and are rejected if a
 * user other than root can modify them.
 */
public record SystemPrograms(
    Path sh,
    Path setsid,
    Path setpriv,
    Path mv,
    Path rm,
    Path mkfifo,
    Path dd,
    Path sleep,
    Path env) {
  private static final List<Path> DIRECTORIES =
      List.of(Path.of("/usr/bin"), Path.of("/bin"), Path.of("/usr/sbin"), Path.of("/sbin"));
  private static final Map<String, String> PACKAGES =
      Map.of("setsid", "util-linux", "setpriv", "util-linux");
  private static final int OTHERS_WRITE = 0002;
  private static final int GROUP_WRITE = 0020;

  /**
   * Locates {@code sh}, {@code setsid} and the other commands. Throws if one is missing or a
   * non-root user can modify it.
   */
  public static SystemPrograms find() throws IOException {
    return findIn(DIRECTORIES);
  }

  static SystemPrograms findIn(List<Path> directories) throws IOException {
    return new SystemPrograms(
        find("sh", directories),
        find("setsid", directories),
        find("setpriv", directories),
        find("mv", directories),
        find("rm", directories),
        find("mkfifo", directories),
        find("dd", directories),
        find("sleep", directories),
        find("env", directories));
  }

  private static Path find(String name, List<Path> directories) throws IOException {
    for (Path directory : directories) {
      Path executable = directory.resolve(name);
      if (Files.isRegularFile(executable) && Files.isExecutable(executable)) {
        check(executable);
        check(executable.toRealPath());
        return executable;
      }
    }
    throw new IOException(
        "the process runtime needs the program "
            + name
            + ", which was not found in "
            + String.join(", ", directories.stream().map(Path::toString).toList())
            + "; install "
            + PACKAGES.getOrDefault(name, "coreutils"));
  }

  /** Rejects a program if a non-root user can modify it or any of its parent directories. */
  private static void check(Path executable) throws IOException {
    for (Path each = executable; each != null; each = each.getParent()) {
      Map<String, Object> facts =
          Files.readAttributes(each, "unix:uid,gid,mode,isSymbolicLink", LinkOption.NOFOLLOW_LINKS);
      int mode = facts.get("mode") instanceof Integer bits ? bits : 0;
      boolean writable =
          !Boolean.TRUE.equals(facts.get("isSymbolicLink"))
              && ((mode & OTHERS_WRITE) != 0
                  || ((mode & GROUP_WRITE) != 0 && !Integer.valueOf(0).equals(facts.get("gid"))));
      if (!Integer.valueOf(0).equals(facts.get("uid")) || writable) {
        throw new IOException(
            "the process runtime will not use "
                + executable
                + ", because users other than root can modify "
                + each);
      }
    }
  }
}
