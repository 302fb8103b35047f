package dev.swarm.core.model;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the error of a task that the kernel killed for lack of memory. */
public final class MemoryKill {
  /** Only the start counts, because a health check's output can follow. */
  private static final Pattern ERROR =
      Pattern.compile(
          "(?:task: non-zero exit \\(\\d+\\): )?((?:%s|%s) \\([^)]{1,60}\\))"
              .formatted(TaskPhrase.OOM_KILLED.text(), TaskPhrase.PROCESS_OOM_KILLED.text()));

  private MemoryKill() {}

  /** Returns the part of a task's error that names the kill and the limit. */
  public static Optional<String> in(String error) {
    Matcher kill = ERROR.matcher(error);
    return kill.lookingAt() ? Optional.of(kill.group(1)) : Optional.empty();
  }
}
