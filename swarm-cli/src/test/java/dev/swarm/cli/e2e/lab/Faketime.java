package dev.swarm.cli.e2e.lab;

import java.util.List;
import java.util.Map;

/** Gives a daemon a wall clock of its own through libfaketime. The monotonic clock stays real. */
public final class Faketime {
  private Faketime() {}

  /**
   * Returns the daemon's environment.
   *
   * @param variable the libfaketime variable that sets the time
   */
  public static Map<String, String> environment(String variable, String value) {
    return Map.of(
        variable,
        value,
        "LD_PRELOAD",
        Programs.run(List.of("faketime", "-m", "now", "printenv", "LD_PRELOAD")).line(),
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
