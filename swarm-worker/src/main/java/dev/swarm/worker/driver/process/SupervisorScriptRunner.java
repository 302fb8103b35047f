package dev.swarm.worker.driver.process;

import dev.swarm.core.base.template.TaskContext;
import dev.swarm.host.exec.Programs;
import docker.swarmkit.v1.Task;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a task's process under a supervisor shell script that outlives the daemon. The script
 * captures a bounded amount of output and records the exit code, which only a parent can obtain.
 *
 * <p>The supervisor may run as root, so it uses a fixed script, fixed programs, an empty
 * environment and a directory that tasks cannot write. It never reads the service's command: a
 * second shell, which runs as the task's user, reads the command from standard input.
 */
final class SupervisorScriptRunner {
  private static final Logger LOG = LoggerFactory.getLogger(SupervisorScriptRunner.class);

  /** A path may be on a hung network mount. */
  private static final Duration PATH_CHECK_TIMEOUT = Duration.ofSeconds(10);

  static final int SEGMENT_BYTES_MAX = 512 << 10;
  private static final int READ_BYTES = 4096;
  // How many sleeps the supervisor waits for a segment to be read before discarding it.
  private static final String SEGMENT_WAIT_POLLS = "100";
  private static final String SLEEP_SECONDS = "0.02";

  private static final String PRINT_IDENTITY =
      "{ echo $$; read -r b </proc/sys/kernel/random/boot_id; echo \"$b\";"
          + " read -r s </proc/$$/stat; echo \"$s\"; } 2>/dev/null";
  // $1 is the task's directory, $2 its cgroup.procs file, and the rest the command to exec.
  private static final String CHILD =
      "d=$1; [ -z \"$2\" ] || echo $$ >\"$2\" || exit 125; shift 2; "
          + resetOomScore("/proc/$$/oom_score_adj")
          + PRINT_IDENTITY
          + " >\"$d/child.tmp\"; @mv@ \"$d/child.tmp\" \"$d/child\" || exit 125; exec \"$@\"";
  // Fills the segment $1 from standard input. dd counts reads, however short, so it runs until the
  // bytes that it reports leave little room.
  private static final String FILL =
      "fill() { left="
          + SEGMENT_BYTES_MAX
          + "; while [ $left -ge "
          + SEGMENT_BYTES_MAX / 4
          + " ]; do r=$(@dd@ bs="
          + READ_BYTES
          + " count=$((left/"
          + READ_BYTES
          + ")) 2>&1 >>\"$1\"); r=${r##*records out?}; r=${r%% *};"
          + " case $r in ''|0|*[!0-9]*) break;; esac; left=$((left-r)); done; }; ";

  // Copies standard input to segments named after $1. At most two exist: the writer waits for the
  // older one to be read, which applies back-pressure to the task.
  private static final String KEEP =
      FILL
          + "keep() { n=0; while :; do fill \"$d/$1.$n\";"
          + " [ -s \"$d/$1.$n\" ] || break; n=$((n+1)); i=0;"
          + " while [ -e \"$d/$1.$((n-2))\" ] && [ $i -lt "
          + SEGMENT_WAIT_POLLS
          + " ]; do @sleep@ "
          + SLEEP_SECONDS
          + "; i=$((i+1)); done; @rm@ -f \"$d/$1.$((n-2))\"; done; @rm@ -f \"$d/$1.$n\"; }; ";
  // $1 is the task's directory, $2 and $3 the supervisors' and the task's cgroups, $4 is CHILD.
  // Unlike an ignored signal, a trap with a command is reset in child processes. The daemon never
  // sends SIGTERM to the supervisor, but a host that shuts down sends it to every process.
  private static final String SHIM =
      "umask 077; trap : HUP INT; d=$1; trap 'true >\"$d/terminated\"' TERM; [ -z \"$2\" ] || echo"
          + " $$ >\"$2\"; "
          + PRINT_IDENTITY
          + " >\"$d/shim.tmp\"; @mv@ \"$d/shim.tmp\" \"$d/shim\"; "
          + KEEP
          + "@mkfifo@ \"$d/out\" \"$d/err\" || exit 125;"
          + " keep out <\"$d/out\" & keep err <\"$d/err\" &"
          + " g=$3; c=$4; shift 4;"
          + " @setsid@ @sh@ -c \"$c\" task \"$d\" \"$g\" \"$@\" >\"$d/out\" 2>\"$d/err\";"
          + " echo $? >\"$d/exit.tmp\"; @mv@ \"$d/exit.tmp\" \"$d/exit\"; wait; wait";

  private final SystemPrograms programs;
  private final List<String> defaults;
  private final String shim;
  private final String child;

  SupervisorScriptRunner(SystemPrograms programs) {
    this.programs = programs;
    this.defaults = defaults(programs);
    this.shim = withPaths(SHIM);
    this.child = withPaths(CHILD);
  }

  /**
   * Returns a command prefix that resets all signal handlers, if this host's {@code env} supports
   * it. A daemon started in the background by a script ignores SIGINT and SIGQUIT. Its tasks would
   * inherit that, and a shell cannot undo it.
   */
  private static List<String> defaults(SystemPrograms programs) {
    List<String> words = List.of(programs.env().toString(), "--default-signal");
    List<String> trial = new ArrayList<>(words);
    trial.addAll(List.of(programs.sh().toString(), "-c", "exit 0"));
    try {
      return bare(trial).start().waitFor() == 0 ? words : List.of();
    } catch (IOException e) {
      return List.of();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    }
  }

  /**
   * Returns shell code that resets a negative OOM score to 0, so that tasks do not inherit the
   * daemon's protection. If root runs it, the task cannot lower the score.
   */
  static String resetOomScore(String file) {
    return "{ read -r o <%1$s && [ \"$o\" -lt 0 ] && echo 0 >%1$s; } 2>/dev/null; ".formatted(file);
  }

  private String withPaths(String script) {
    return script
        .replace("@mv@", programs.mv().toString())
        .replace("@rm@", programs.rm().toString())
        .replace("@dd@", programs.dd().toString())
        .replace("@sleep@", programs.sleep().toString())
        .replace("@mkfifo@", programs.mkfifo().toString())
        .replace("@setsid@", programs.setsid().toString())
        .replace("@sh@", programs.sh().toString());
  }

  /**
   * Returns the command line that launches a task: it resets signals, calls setsid, runs the
   * supervisor script, switches user and starts a shell.
   */
  List<String> commandLine(TaskDirectory directory) {
    List<String> line = new ArrayList<>(defaults);
    line.addAll(List.of(programs.setsid().toString(), programs.sh().toString(), "-c", shim));
    line.addAll(List.of("swarm-task", directory.path().toString()));
    line.add(
        directory
            .group()
            .map(Path::getParent)
            .map(TaskCgroupManager::members)
            .map(Path::toString)
            .orElse(""));
    line.add(directory.group().map(TaskCgroupManager::members).map(Path::toString).orElse(""));
    line.add(child);
    line.addAll(as(directory.user()));
    line.add(programs.sh().toString());
    return line;
  }

  /** Returns a command prefix that switches to {@code user} and drops all other privileges. */
  private List<String> as(Optional<TaskUser> user) {
    return user.map(each ->
            List.of(
                programs.setpriv().toString(),
                "--reuid=" + each.uid(),
                "--regid=" + each.gid(),
                "--clear-groups",
                "--no-new-privs",
                "--"))
        .orElseGet(List::of);
  }

  void start(Task task, ProcessCommand processCommand, TaskDirectory directory) throws IOException {
    // If the shell exits early, the task's exit code and log give the reason.
    var _ = startWithScript(commandLine(directory), script(task, processCommand, directory));
  }

  private static Process startWithScript(List<String> line, String script) throws IOException {
    Process process = bare(line).redirectInput(Redirect.PIPE).start();
    try (OutputStream input = process.getOutputStream()) {
      input.write(script.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      LOG.debug(
          "the shell that launches a process task exited before reading the launch script", e);
    }
    return process;
  }

  /**
   * Returns an error if the task's user cannot enter the working directory or execute the program.
   * Without this check, the task would just exit with code 126.
   */
  Optional<String> accessError(ProcessCommand processCommand, TaskDirectory directory)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(as(directory.user()));
    line.add(programs.sh().toString());
    String work = work(processCommand, directory);
    String file = processCommand.command().getFirst();
    int code =
        exitCode(
            startWithScript(line, LaunchScriptBuilder.accessCheck(work, file)),
            work + " or " + file,
            PATH_CHECK_TIMEOUT);
    String who =
        directory.user().map(user -> "user " + user.uid()).orElse("the user of this daemon");
    return switch (code) {
      case LaunchScriptBuilder.NO_ENTRY ->
          Optional.of(
              "cannot enter the directory %s on this node as %s: permission denied on that directory or on a parent directory (chmod o+x)"
                  .formatted(work, who));
      case LaunchScriptBuilder.NO_EXECUTABLE ->
          Optional.of("cannot run %s on this node as %s: permission denied".formatted(file, who));
      default -> Optional.empty();
    };
  }

  /** Checks for a directory in a child process, because a hung mount would block the caller. */
  boolean isDirectory(String path) throws IOException, InterruptedException {
    List<String> line = List.of(programs.sh().toString(), "-c", "[ -d \"$1\" ]", "swarm", path);
    return exitCode(bare(line).start(), path, PATH_CHECK_TIMEOUT) == 0;
  }

  /**
   * Waits for a process that checks paths, and kills it after {@code limit}.
   *
   * @param paths the paths, for the error message
   */
  static int exitCode(Process check, String paths, Duration limit)
      throws IOException, InterruptedException {
    if (!check.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
      check.destroyForcibly();
      throw new IOException(
          "cannot access %s on this node within %d s: check for a hung mount"
              .formatted(paths, limit.toSeconds()));
    }
    return check.exitValue();
  }

  private static String work(ProcessCommand processCommand, TaskDirectory directory) {
    return processCommand.directory().isEmpty()
        ? directory.work().toString()
        : processCommand.directory();
  }

  private String script(Task task, ProcessCommand processCommand, TaskDirectory directory) {
    String work = work(processCommand, directory);
    List<String> environment = new ArrayList<>();
    environment.add("PATH=" + ProcessCommand.PATH);
    environment.add("HOME=" + work);
    environment.addAll(processCommand.environment());
    environment.add("SWARM_TASK_ID=" + task.getId());
    environment.add("SWARM_TASK_NAME=" + TaskContext.nameOf(task));
    environment.add("SWARM_NODE_ID=" + task.getNodeId());
    return LaunchScriptBuilder.of(programs.env(), processCommand.command(), work, environment);
  }

  /** Sends a signal to PID {@code target}, or to a process group if it is negative. */
  void signal(String signal, long target) throws IOException, InterruptedException {
    // Use the shell builtin, because a kill executable may be missing.
    run(List.of(), "kill -s \"$1\" -- \"$2\"", signal, Long.toString(target));
  }

  /** Kills all processes of {@code user} with one call, so that none can escape by forking. */
  void killAll(TaskUser user) throws IOException, InterruptedException {
    run(as(Optional.of(user)), "kill -s KILL -- -1");
  }

  /** Returns whether a child of the daemon can join a cgroup through its {@code members} file. */
  boolean canJoin(Path members) throws IOException, InterruptedException {
    return run(List.of(), "echo $$ >\"$1\"", members.toString()) == 0;
  }

  private int run(List<String> as, String script, String... arguments)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(as);
    line.addAll(List.of(programs.sh().toString(), "-c", script, "swarm"));
    line.addAll(List.of(arguments));
    return bare(line).start().waitFor();
  }

  static ProcessBuilder bare(List<String> line) {
    ProcessBuilder builder =
        Programs.builder(line)
            .directory(new File("/"))
            .redirectInput(new File("/dev/null"))
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD);
    builder.environment().clear();
    return builder;
  }
}
