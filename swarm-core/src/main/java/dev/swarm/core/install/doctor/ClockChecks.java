package dev.swarm.core.install.doctor;

import java.time.Duration;

/** Checks the host's clock, on which the validity of certificates depends. */
public final class ClockChecks {
  private static final String CHECK = "clock";
  private static final Duration OFFSET_MAX = Duration.ofMinutes(1);
  private static final String REMEDY =
      "enable time synchronization, for example with 'timedatectl set-ntp true'";

  private ClockChecks() {}

  public static Finding synchronization(Host host) {
    return switch (host.output("timedatectl", "show", "--property=NTPSynchronized")
        .orElse("")
        .strip()) {
      case "NTPSynchronized=yes" -> Finding.ok(CHECK, "the clock is synchronized");
      case "NTPSynchronized=no" -> Finding.warning(CHECK, "the clock is not synchronized", REMEDY);
      default ->
          Finding.skipped(
              CHECK, "timedatectl is unavailable; 'swarm health' compares the nodes' clocks");
    };
  }

  /** Returns a failure if the host's clock is too far ahead of or behind a manager's clock. */
  public static Finding offset(String host, Duration ahead) {
    String message =
        "the clock of %s is %d s %s"
            .formatted(host, ahead.abs().toSeconds(), ahead.isNegative() ? "behind" : "ahead");
    return ahead.abs().compareTo(OFFSET_MAX) > 0
        ? Finding.failed(CHECK, message, REMEDY)
        : Finding.ok(CHECK, message);
  }
}
