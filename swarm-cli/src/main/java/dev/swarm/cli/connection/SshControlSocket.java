package dev.swarm.cli.connection;

import dev.swarm.core.Sha256;
import dev.swarm.host.exec.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The socket of an OpenSSH control master, which lets consecutive commands share one login. */
record SshControlSocket(Path path) {
  private static final Duration PERSISTENCE = Duration.ofMinutes(1);

  /** Limits how long new commands work with a revoked key or with former group memberships. */
  private static final Duration AGE_MAX = Duration.ofMinutes(10);

  private static final Set<PosixFilePermission> PRIVATE =
      PosixFilePermissions.fromString("rwx------");

  /** Has nothing that ssh expands, and leaves room for its suffix in the 104 bytes of macOS. */
  private static final Pattern USABLE_PATH = Pattern.compile("/[\\w./-]{1,85}");

  private static final String CONFIGURATION_FILE = "debug1: Reading configuration data ";

  /** The resolved settings do not distinguish "ControlMaster no" from the default. */
  private static final Pattern USERS_CHOICE =
      Pattern.compile("(?im)^\\s*Control(Master|Path|Persist)\\b");

  /**
   * A forwarding must not outlive its command. A proxy process stays in the first command's process
   * group, so Ctrl-C there would disconnect the other commands.
   */
  private static final Pattern UNSHAREABLE =
      Pattern.compile(
          "(controlpath|proxyjump|proxycommand|(local|remote|dynamic)forward|forwardagent|forwardx11|tunnel)"
              + " (?!(no|none|false)$).*");

  /**
   * Returns the socket for an ssh command line that ends with the host, or none if its login must
   * not be shared.
   *
   * @param temporary the system's directory for temporary files
   */
  static Optional<SshControlSocket> find(
      List<String> ssh, Map<String, String> environment, Path temporary) {
    // OpenSSH for Windows has no control masters.
    if (environment.getOrDefault("SWARM_SSH_REUSE", "").matches("0|false|no")
        || !temporary.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      return Optional.empty();
    }
    try {
      Optional<String> settings = shareableSettings(ssh);
      if (settings.isEmpty()) {
        return Optional.empty();
      }
      // A login with another key, agent or known_hosts file gets another socket.
      String name = Sha256.hex(settings.get() + environment.get("SSH_AUTH_SOCK")).substring(0, 16);
      Path directory = temporary.resolve("swarm-" + System.getProperty("user.name"));
      Path path = directory.resolve(name);
      return USABLE_PATH.matcher(path.toString()).matches() && createPrivate(directory)
          ? Optional.of(new SshControlSocket(path))
          : Optional.empty();
    } catch (IOException | InvalidPathException e) {
      return Optional.empty(); // the login reports a problem with ssh
    }
  }

  private static Optional<String> shareableSettings(List<String> ssh) throws IOException {
    StringBuilder settings = new StringBuilder();
    for (String line : printSettings(ssh).lines().toList()) {
      if (UNSHAREABLE.matcher(line).matches() || namesFileWithUsersChoice(line)) {
        return Optional.empty();
      }
      if (!line.startsWith("debug")) {
        settings.append(line).append('\n');
      }
    }
    return settings.indexOf("\ncontrolmaster false\n") < 0
        ? Optional.empty()
        : Optional.of(settings.toString());
  }

  private static String printSettings(List<String> ssh) throws IOException {
    List<String> words = new ArrayList<>(ssh);
    words.addAll(1, List.of("-G", "-v"));
    Process process = Programs.builder(words).redirectErrorStream(true).start();
    try {
      process.getOutputStream().close();
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      process.destroy();
    }
  }

  private static boolean namesFileWithUsersChoice(String line) throws IOException {
    if (!line.startsWith(CONFIGURATION_FILE)) {
      return false;
    }
    Path file = Path.of(line.substring(CONFIGURATION_FILE.length()));
    return USERS_CHOICE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).find();
  }

  /** Returns whether only this user can access the directory. */
  private static boolean createPrivate(Path directory) throws IOException {
    try {
      Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(PRIVATE));
    } catch (FileAlreadyExistsException e) {
      // Another user may have created it.
    }
    PosixFileAttributes found =
        Files.readAttributes(directory, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    return found.isDirectory()
        && found.permissions().equals(PRIVATE)
        && found.owner().getName().equals(System.getProperty("user.name"));
  }

  /** Whether a master has logged in recently. It may have lost its connection since. */
  boolean hasRecentMaster(Instant now) {
    try {
      Instant login = Files.getLastModifiedTime(path).toInstant();
      return Duration.between(login, now).abs().compareTo(AGE_MAX) < 0;
    } catch (IOException missing) {
      return false;
    }
  }

  /** Returns the options with which ssh uses the master, or fails without a login or a prompt. */
  List<String> reuseOptions() {
    return List.of("-S", path.toString(), "-o", "ProxyCommand=false");
  }

  /**
   * Returns the options with which ssh logs in and leaves a new master. An earlier master finishes
   * its sessions and exits.
   */
  List<String> replaceMaster() throws IOException {
    Files.deleteIfExists(path);
    return List.of(
        "-S",
        path.toString(),
        "-o",
        "ControlMaster=auto",
        "-o",
        "ControlPersist=" + PERSISTENCE.toSeconds());
  }
}
