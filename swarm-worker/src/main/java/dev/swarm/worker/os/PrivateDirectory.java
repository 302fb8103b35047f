package dev.swarm.worker.os;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.EnumSet;
import java.util.Set;

/**
 * Creates an owner-only directory inside a shared one, such as {@code /dev/shm}. Another user could
 * have created a directory or symlink of that name first, so an existing path is accepted only if
 * it is an owner-only directory of the daemon's user.
 */
public final class PrivateDirectory {
  private static final Set<PosixFilePermission> OWNER =
      PosixFilePermissions.fromString("rwx------");
  private static final FileAttribute<?> AS_OWNER = PosixFilePermissions.asFileAttribute(OWNER);
  private static final int WRITABLE = 0022;
  private static final int STICKY = 01000;

  private PrivateDirectory() {}

  /**
   * Creates {@code directory} for this user only, or verifies an existing one.
   *
   * @throws IOException if another user owns, can access or could rename the directory
   */
  public static void make(Path directory) throws IOException {
    requireSafeParent(above(directory));
    try {
      Files.createDirectory(directory, AS_OWNER);
    } catch (FileAlreadyExistsException e) {
      check(directory);
    }
  }

  /**
   * Restores owner-only permissions on {@code directory}, so that its content is safe to delete.
   *
   * @return false if the directory is missing or belongs to another user
   * @throws IOException if other users could replace the directory
   */
  public static boolean close(Path directory) throws IOException {
    if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
        || !Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(self())) {
      return false;
    }
    requireSafeParent(above(directory));
    Set<PosixFilePermission> open = Files.getPosixFilePermissions(directory);
    if (!OWNER.equals(open)) {
      Files.setPosixFilePermissions(directory, OWNER);
    }
    check(directory);
    return true;
  }

  private static UserPrincipal self() throws IOException {
    return Files.getOwner(Path.of("/proc/self"));
  }

  private static Path above(Path directory) throws IOException {
    Path above = directory.toAbsolutePath().getParent();
    if (above == null) {
      throw new IOException(
          directory + " cannot be used as a directory that only the swarm daemon can access");
    }
    return above;
  }

  private static void requireSafeParent(Path above) throws IOException {
    int mode = Files.getAttribute(above, "unix:mode") instanceof Integer bits ? bits : WRITABLE;
    if ((mode & WRITABLE) != 0 && (mode & STICKY) == 0) {
      throw new IOException(
          "other users can rename the files in "
              + above
              + ": remove group and other write permission from that directory, or set the"
              + " directory's sticky bit");
    }
  }

  /** Verifies owner and permissions through an open handle, to avoid racing with a rename. */
  private static void check(Path directory) throws IOException {
    PosixFileAttributes found = attributes(directory);
    if (!found.owner().equals(self())) {
      throw new IOException(
          directory
              + " belongs to "
              + found.owner().getName()
              + " and not to this daemon's user; remove the directory");
    }
    Set<PosixFilePermission> others = EnumSet.copyOf(found.permissions());
    others.removeAll(OWNER);
    if (!others.isEmpty()) {
      throw new IOException(
          directory
              + " is open to other users ("
              + PosixFilePermissions.toString(found.permissions())
              + "); remove the directory, or check its contents and run chmod 0700 on the"
              + " directory");
    }
  }

  private static PosixFileAttributes attributes(Path directory) throws IOException {
    Path above = above(directory);
    Path name = above.relativize(directory.toAbsolutePath());
    try (DirectoryStream<Path> parent = Files.newDirectoryStream(above)) {
      if (!(parent instanceof SecureDirectoryStream<Path> secure)) {
        throw new IOException(
            "this system cannot securely open " + above + " to inspect its contents");
      }
      try (SecureDirectoryStream<Path> opened =
          secure.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS)) {
        return opened.getFileAttributeView(PosixFileAttributeView.class).readAttributes();
      } catch (FileSystemException e) {
        throw new IOException(
            directory + " is not a directory owned by this daemon's user; remove that path", e);
      }
    }
  }
}
