package dev.swarm.cli.daemon.dashboard;

import dev.swarm.core.Sha256;
import dev.swarm.core.api.Clock;
import dev.swarm.host.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Checks the dashboard's shared password, and limits failed attempts per client address.
 * Thread-safe.
 */
public final class PasswordAuth implements AuthMethod {
  /** The minimum password length, to resist brute force. */
  static final int LENGTH_MIN = 12;

  static final int LENGTH_MAX = 1000;
  static final int WRONG_MAX = 10;
  static final Duration WRONG_PERIOD = Duration.ofMinutes(1);
  private static final int ADDRESSES_MAX = 10_000;

  enum Outcome {
    RIGHT,
    WRONG,
    TOO_MANY
  }

  private record FailedAttempts(int count, long sinceNanos) {}

  private final byte[] digest;
  private final Clock clock;
  private final Map<String, FailedAttempts> failures =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, FailedAttempts> eldest) {
          return size() > ADDRESSES_MAX;
        }
      };

  PasswordAuth(String password, Clock clock) {
    this.digest = Sha256.of(password);
    this.clock = clock;
  }

  /**
   * Reads the password from a one-line file, which must not be world-readable.
   *
   * @throws IOException if the file or the password is unacceptable
   */
  public static PasswordAuth read(Path file, Clock clock) throws IOException {
    if (!Files.isReadable(file)) {
      throw new IOException("the password file " + file + " does not exist or cannot be read");
    }
    if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
      throw new IOException(
          "all users of this machine can read the password file "
              + file
              + ": run 'chmod 600' on it");
    }
    if (Files.size(file) > LENGTH_MAX) {
      throw new IOException(
          "the password file " + file + " is too large: it must contain a single line");
    }
    String password = TextFileReader.read(file, LENGTH_MAX).strip();
    if (password.length() < LENGTH_MIN) {
      throw new IOException(
          "the password in " + file + " is too short: use " + LENGTH_MIN + " characters or more");
    }
    return new PasswordAuth(password, clock);
  }

  /** Checks the password, unless the client at {@code address} has failed too often. */
  synchronized Outcome attempt(String password, String address) {
    long now = clock.nanoTime();
    FailedAttempts before = failures.getOrDefault(address, new FailedAttempts(0, now));
    if (now - before.sinceNanos() > WRONG_PERIOD.toNanos()) {
      before = new FailedAttempts(0, now);
    }
    if (before.count() >= WRONG_MAX) {
      return Outcome.TOO_MANY;
    }
    if (MessageDigest.isEqual(digest, Sha256.of(password))) {
      failures.remove(address);
      return Outcome.RIGHT;
    }
    failures.put(address, new FailedAttempts(before.count() + 1, before.sinceNanos()));
    return Outcome.WRONG;
  }
}
