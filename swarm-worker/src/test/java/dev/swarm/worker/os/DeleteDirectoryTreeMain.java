package dev.swarm.worker.os;

import java.io.IOException;
import java.nio.file.Path;

/** A main class that deletes a directory tree, so that a test can run it as another user. */
final class DeleteDirectoryTreeMain {
  private DeleteDirectoryTreeMain() {}

  public static void main(String[] arguments) throws IOException {
    ForeignTree.delete(Path.of(arguments[0]));
  }
}
