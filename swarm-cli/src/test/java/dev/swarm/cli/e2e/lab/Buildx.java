package dev.swarm.cli.e2e.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The plugin with which {@code docker build} uses BuildKit. */
public final class Buildx {
  private Buildx() {}

  /** Installs the plugin for the user with this home directory. */
  public static void install(Path home) throws IOException {
    Files.createSymbolicLink(
        Files.createDirectories(home.resolve(".docker")).resolve("cli-plugins"),
        EngineRootFilesystem.CLOUD.path().resolve("usr/libexec/docker/cli-plugins"));
  }
}
