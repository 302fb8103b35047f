package dev.swarm.cli.e2e.lab;

import java.util.Map;

/** Gives a daemon a wall clock of its own through libfaketime. The monotonic clock stays real. */
public final class Faketime {
  /**
   * Debian's path; the dynamic linker expands {@code $LIB}. The {@code faketime} program is not
   * asked for it, because it fails if a killed process with the same PID left a semaphore behind.
   */
  private static final String LIBRARY = "/usr/$LIB/faketime/libfaketimeMT.so.1";

  private Faketime() {}

  public static Map<String, String> environment(String variable, String value) {
    return Map.of(
        variable,
        value,
        "LD_PRELOAD",
        LIBRARY,
        "FAKETIME_CACHE_DURATION",
        "1",
        "FAKETIME_DONT_FAKE_MONOTONIC",
        "1",
        "FAKETIME_FORCE_MONOTONIC_FIX",
        "0",
        "NO_FAKE_STAT",
        "1");
  }
}
