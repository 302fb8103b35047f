package dev.swarm.cli.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.swarm.worker.api.SwarmVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Identifies this build of the client and the daemon. */
public final class Build {
  /** The compiler inlines this constant, so the client does not need swarm-worker. */
  public static final String VERSION = SwarmVersion.CURRENT;

  private Build() {}

  /**
   * Returns the abbreviated commit, with {@code -dirty} if the sources had uncommitted changes, or
   * {@code unknown} if they were not a git checkout.
   */
  public static String commit() {
    // The output of git, which is an error message outside a checkout.
    try (InputStream file = Build.class.getResourceAsStream("commit")) {
      String text = file == null ? "" : new String(file.readAllBytes(), UTF_8).strip();
      return text.matches("[0-9a-f]+(-dirty)?") ? text : "unknown";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
