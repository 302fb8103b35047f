package dev.swarm.worker.agent.task;

import dev.swarm.core.base.io.Reason;
import dev.swarm.host.exec.Programs;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A timer in a shell process, which outlives the daemon. It finds a task's processes by the name of
 * their cgroup, so it needs no engine, and cannot hit a reused PID. It uses no file, because a full
 * or slow disk must not delay a renewal. Not thread-safe.
 */
public final class ShellKillTimer implements KillTimer {
  private static final Logger LOG = LoggerFactory.getLogger(ShellKillTimer.class);
  private static final String NAME = "swarm-on-disconnect";

  /** A shorter ID, as from a custom engine, could be a part of another cgroup's name. */
  private static final Pattern UNIQUE_ID = Pattern.compile("[0-9a-z]{25,64}");

  /** Takes pairs of the seconds to wait and the ID to kill. Repeats a kill, as a task may fork. */
  private static final String SCRIPT =
      """
      trap '' HUP INT
      trap 'kill $sleeper; exit' TERM
      proc=$1; shift
      while [ $# -gt 0 ]; do
        sleep "$1" & sleeper=$!
        wait $sleeper || exit
        sleeper=
        for round in 1 2 3; do
          for file in $(grep -lsF "$2" "$proc"/[0-9]*/cgroup); do
            file=${file%/cgroup}
            kill -KILL "${file##*/}"
          done
        done
        shift 2
      done
      """;

  private final Path proc;
  private List<ProcessHandle> timers = List.of();
  private boolean hasTakenOver;
  private boolean isFailing;

  ShellKillTimer(Path proc) {
    this.proc = proc;
  }

  /** Returns a timer that does nothing if this machine has no cgroups. */
  public static KillTimer ofThisMachine() {
    Path proc = Path.of("/proc");
    return Files.exists(proc.resolve("self/cgroup")) ? new ShellKillTimer(proc) : NONE;
  }

  @Override
  public void set(List<Kill> kills) {
    List<Kill> findable =
        kills.stream()
            .filter(kill -> UNIQUE_ID.matcher(cgroupName(kill)).matches())
            .sorted(Comparator.comparing(Kill::delay))
            .toList();
    List<ProcessHandle> replaced = timers;
    if (!hasTakenOver && !findable.isEmpty()) {
      hasTakenOver = true;
      replaced = ofEarlierDaemon(findable.stream().map(ShellKillTimer::cgroupName).toList());
    }
    timers = findable.isEmpty() ? List.of() : start(findable).stream().toList();
    // Also if the new timer has not started: the old one would kill tasks that have a manager.
    replaced.forEach(ProcessHandle::destroy);
  }

  private static String cgroupName(Kill kill) {
    return kill.containerId().isEmpty() ? kill.taskId() : kill.containerId();
  }

  /** Reads the file, because the JDK cuts off a long command line. */
  private static List<ProcessHandle> ofEarlierDaemon(List<String> names) {
    return ProcessHandle.allProcesses()
        .filter(process -> {
          List<String> arguments = arguments(process);
          return arguments.contains(NAME) && names.stream().anyMatch(arguments::contains);
        })
        .toList();
  }

  private static List<String> arguments(ProcessHandle process) {
    try {
      return List.of(Files.readString(Path.of("/proc/" + process.pid(), "cmdline")).split("\0"));
    } catch (IOException ended) {
      return List.of();
    }
  }

  private Optional<ProcessHandle> start(List<Kill> kills) {
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, NAME, proc.toString()));
    long waited = 0;
    for (Kill kill : kills) {
      long seconds = Math.max(0, kill.delay().toSeconds());
      command.add(Long.toString(seconds - waited));
      command.add(cgroupName(kill));
      waited = seconds;
    }
    ProcessBuilder builder =
        Programs.builder(command)
            .directory(new File("/"))
            .redirectInput(new File("/dev/null"))
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD);
    builder.environment().clear();
    builder.environment().put("PATH", "/usr/bin:/bin");
    try {
      ProcessHandle timer = builder.start().toHandle();
      isFailing = false;
      return Optional.of(timer);
    } catch (IOException e) {
      if (!isFailing) {
        LOG.warn("--on-disconnect will not apply if this daemon stops: {}", Reason.of(e));
      }
      isFailing = true;
      return Optional.empty();
    }
  }
}
