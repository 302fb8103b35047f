package dev.swarm.worker.library;

public final class LibraryCheck {
  private LibraryCheck() {}

  public static void run() {}
}
