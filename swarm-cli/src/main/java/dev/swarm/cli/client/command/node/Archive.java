package dev.swarm.cli.client.command.node;

import dev.swarm.core.Sha256;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.install.setup.Distribution;
import dev.swarm.host.exec.Programs;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.LongConsumer;

/** A distribution that the client can send to a host: a file, or the client's own installation. */
public final class Archive {
  private final Distribution distribution;
  private final Path path;
  private final Optional<String> sha256;

  private Archive(Distribution distribution, Path path, Optional<String> sha256) {
    this.distribution = distribution;
    this.path = path;
    this.sha256 = sha256;
  }

  /** Reads a whole .tar.gz or .deb file, and throws if it is damaged or is not Swarm. */
  static Archive read(Path file) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new IOException("cannot use the archive " + file + ": it is not a readable file");
    }
    MessageDigest digest = Sha256.start();
    try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
      Distribution distribution =
          ArchiveScanner.scanArchive(String.valueOf(file.getFileName()), in);
      return new Archive(distribution, file, Optional.of(hex(digest)));
    } catch (IOException e) {
      throw new IOException(
          "cannot use the archive %s: %s; use an intact swarm_VERSION_CPU.tar.gz or .deb file"
              .formatted(file, e instanceof EOFException ? "it is truncated" : Reason.of(e)),
          e);
    }
  }

  /** Returns the client's installation, unless it is the portable client. */
  static Optional<Archive> ownInstallation() throws IOException {
    Path home = Path.of(System.getProperty("swarm.home", "")).toRealPath();
    if (!Files.isExecutable(home.resolve("bin/swarm")) || !Files.exists(home.resolve("systemd"))) {
      return Optional.empty();
    }
    try {
      Distribution own = ArchiveScanner.scanInstallation("this client's installation", home);
      return Optional.of(new Archive(own, home, Optional.empty()));
    } catch (IOException | UncheckedIOException e) {
      throw new IOException("cannot copy " + home + ": " + Reason.of(e) + "; use --archive", e);
    }
  }

  public Distribution distribution() {
    return distribution;
  }

  /** Returns the file's checksum. The client's installation has none until it is packed. */
  public Optional<String> sha256() {
    return sha256;
  }

  /**
   * Sends the archive and its checksum to {@code receive_archive} in install.sh. A tar archive has
   * one top directory. Several threads may call this method.
   */
  public void sendTo(SshSession session) throws IOException {
    sendTo(session, _ -> {});
  }

  /** {@code progress} receives the number of bytes sent so far. */
  void sendTo(SshSession session, LongConsumer progress) throws IOException {
    if (sha256.isEmpty()) {
      packAndSend(session, progress);
      return;
    }
    try (InputStream file = Files.newInputStream(path)) {
      session.send(file, progress);
    }
    session.sendLine(sha256.get());
  }

  private void packAndSend(SshSession session, LongConsumer progress) throws IOException {
    // The files compress poorly, so a higher gzip level would cost more time than it saves.
    String[] words = {"tar", "-c", "-I", "gzip -1", "-f", "-", "-C", path.toString(), "."};
    Process tar = Programs.builder(words).redirectError(Redirect.INHERIT).start();
    MessageDigest digest = Sha256.start();
    try (InputStream packed = new DigestInputStream(tar.getInputStream(), digest)) {
      session.send(packed, progress);
      if (tar.onExit().join().exitValue() != 0) {
        throw new IOException("cannot copy " + path + ": tar failed; use --archive");
      }
    } finally {
      tar.destroy();
    }
    session.sendLine(hex(digest));
  }

  private static String hex(MessageDigest digest) {
    return HexFormat.of().formatHex(digest.digest());
  }
}
