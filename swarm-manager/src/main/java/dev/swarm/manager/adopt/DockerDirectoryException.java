package dev.swarm.manager.adopt;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Signals that Docker's swarm directory cannot be read. The message is user-facing and never
 * contains secrets.
 */
public final class DockerDirectoryException extends Exception {
  private static final long serialVersionUID = 1L;

  /** The kind of failure. */
  public enum Reason {
    NOT_A_SWARM_DIRECTORY,
    NOT_A_MANAGER,
    /** The unlock key is needed and was not given. */
    LOCKED,
    WRONG_KEY,
    DAMAGED,
    UNSUPPORTED_FORMAT,
    /** An I/O error, a missing permission or too little memory. */
    UNREADABLE
  }

  private final Reason reason;
  private final String message;

  DockerDirectoryException(Reason reason, Path path, String causeAndRemedy) {
    this.reason = reason;
    this.message = "cannot read Docker's swarm state in " + path + ": " + causeAndRemedy;
  }

  static DockerDirectoryException damaged(Path path, String detail) {
    return new DockerDirectoryException(
        Reason.DAMAGED,
        path,
        "it is damaged (" + detail + "); use another manager or an intact copy of the directory");
  }

  static DockerDirectoryException unsupported(Path path, String detail) {
    return new DockerDirectoryException(
        Reason.UNSUPPORTED_FORMAT,
        path,
        detail + ", which this version does not support; check for a newer version of swarm");
  }

  static DockerDirectoryException unreadable(Path path, IOException cause) {
    String detail =
        switch (cause) {
          case AccessDeniedException exception -> "permission denied; run the swarm daemon as root";
          case NoSuchFileException missing ->
              missing.getFile() + " was removed while it was being read; try again";
          default -> String.valueOf(cause.getMessage());
        };
    var failure = new DockerDirectoryException(Reason.UNREADABLE, path, detail);
    failure.initCause(cause);
    return failure;
  }

  public Reason reason() {
    return reason;
  }

  @Override
  public String getMessage() {
    return message;
  }
}
