package dev.swarm.host;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Manages a Unix socket's file: removes a stale file before the bind, and restricts access
 * afterwards.
 *
 * @param flag the option that selects another path, for error messages
 */
public record SocketFile(Path path, String flag) {
  /** The longest path that fits Linux's {@code sockaddr_un}, excluding the final NUL. */
  private static final int PATH_BYTES_MAX = 107;

  private static final int S_IFMT = 0170000;
  private static final int S_IFSOCK = 0140000;

  /**
   * Prepares the path for binding: creates the directory and deletes a stale socket.
   *
   * @throws IOException if the path is too long, in use, or not a socket
   */
  public void makeWay() throws IOException {
    int length = path.toString().getBytes(StandardCharsets.UTF_8).length;
    if (length > PATH_BYTES_MAX) {
      throw new IOException(
          "the socket's path " + path + " is longer than " + PATH_BYTES_MAX + " bytes");
    }
    Path directory = path.toAbsolutePath().getParent();
    if (directory != null) {
      Files.createDirectories(directory);
    }
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (!isSocket()) {
      throw new IOException(
          path + " exists and is not a socket; remove it or choose another " + flag);
    }
    if (isAnswered()) {
      throw new IOException(
          "another daemon listens on " + path + "; stop it or choose another " + flag);
    }
    Files.delete(path);
  }

  /** Restricts access to the owner and group, because socket clients control the swarm. */
  public void restrict() throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw----"));
  }

  public void restrictToOwner() throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
  }

  private boolean isSocket() throws IOException {
    return Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS) instanceof Integer mode
        && (mode & S_IFMT) == S_IFSOCK;
  }

  private boolean isAnswered() {
    try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      return probe.isConnected();
    } catch (IOException e) {
      return false;
    }
  }
}
