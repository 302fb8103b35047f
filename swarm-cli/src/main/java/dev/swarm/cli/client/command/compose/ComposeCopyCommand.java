package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.exec.ExecClient;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.host.exec.Programs;
import dev.swarm.host.tar.LocalTree;
import dev.swarm.host.tar.PipedContent;
import dev.swarm.host.tar.TarEncoder;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Implements {@code swarm compose cp}, with {@code exec} and the image's {@code tar}. */
public final class ComposeCopyCommand {
  /**
   * Matches {@code SERVICE:PATH}. On Windows, the service's name needs at least two characters,
   * because {@code C:PATH} is a local path.
   */
  private static final Pattern IN_TASK =
      Pattern.compile(File.separatorChar == '/' ? "(\\w[\\w.-]*):(.+)" : "(\\w[\\w.-]+):(.+)");

  private ComposeCopyCommand() {}

  public static Command command() {
    return Command.of(
        "compose cp",
        "SERVICE:PATH PATH | PATH SERVICE:PATH",
        2,
        2,
        "Copy files from or to a project's running tasks",
        ComposeInvocation.flags(List.of(ComposeExecCommand.indexFlag())),
        ComposeCopyCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> paths)
      throws IOException {
    Matcher from = IN_TASK.matcher(paths.get(0));
    Matcher to = IN_TASK.matcher(paths.get(1));
    if (from.matches() == to.matches()) {
      throw UsageError.conflict("exactly one of the two paths must be SERVICE:PATH");
    }
    if (paths.contains("-")) {
      throw UsageError.conflict(
          "cannot copy from or to \"-\"; use 'swarm compose exec -T' with tar");
    }
    ComposeInvocation compose = new ComposeInvocation(context, flags);
    if (from.matches()) {
      return download(
          context,
          ComposeExecCommand.target(compose, from.group(1)),
          absolute(from.group(2)),
          Path.of(paths.get(1)));
    }
    if (!Files.exists(Path.of(paths.get(0)))) {
      throw new IOException("cannot copy " + paths.get(0) + ": no such file or directory");
    }
    int code = 0;
    for (String target : replicas(compose, to.group(1))) {
      code = Math.max(code, upload(context, paths.get(0), target, absolute(to.group(2))));
    }
    return code;
  }

  /** Names each replica by its slot, because a deploy may replace its task. */
  private static List<String> replicas(ComposeInvocation compose, String service)
      throws IOException {
    String target = ComposeExecCommand.target(compose, service);
    if (compose.flags().has("index")) {
      return List.of(target);
    }
    // Waits for a deploy, which may create or scale the service.
    var _ = isDirectory(compose.context(), target, "/");
    String stack = compose.stack();
    List<String> slots =
        TaskJsonMappings.TASK
            .readResponses(
                Task.class, compose.tasks(stack, compose.services(stack, List.of(service))))
            .stream()
            .filter(ComposeCopyCommand::occupiesSlot)
            .map(task -> target + "." + (task.getSlot() == 0 ? task.getNodeId() : task.getSlot()))
            .distinct()
            .sorted()
            .toList();
    return slots.isEmpty() ? List.of(target) : slots;
  }

  /** Skips a replica that has exited, is scaled away, or that no node can run. */
  private static boolean occupiesSlot(Task task) {
    return task.getDesiredStateValue() <= TaskState.RUNNING_VALUE
        && task.getStatus().getStateValue() <= TaskState.RUNNING_VALUE
        && (!task.getNodeId().isEmpty()
            || task.getDesiredState() == TaskState.READY
            || task.getStatus().getErr().isEmpty());
  }

  /** As in {@code docker cp}, a path is relative to the container's root. */
  private static String absolute(String path) {
    return path.startsWith("/") ? path : "/" + path;
  }

  private static String lastName(String path) {
    return path.replaceFirst("/+$", "").replaceFirst(".*/", "");
  }

  private static boolean isDirectory(CommandContext context, String target, String path)
      throws IOException {
    int code =
        exec(context, InputStream.nullInputStream(), context.out(), target, "test", "-d", path);
    if (code > 1) {
      throw new IOException("cannot copy: the service needs a running task with sh, cat and tar");
    }
    return code == 0;
  }

  private static int upload(CommandContext context, String source, String target, String path)
      throws IOException {
    boolean into = path.endsWith("/") || isDirectory(context, target, path);
    String name = lastName(into ? source.replace(File.separatorChar, '/') : path);
    try (InputStream archive =
        PipedContent.of(out -> {
          TarEncoder tar = new TarEncoder(out, false);
          LocalTree.archive(
              Path.of(source),
              name.matches("\\.{0,2}") ? "" : LocalTree.bytes(Path.of(name)),
              List.of(),
              tar);
          tar.finish();
        })) {
      return exec(
          context,
          archive,
          context.out(),
          target,
          "tar",
          "-xof",
          "-",
          "-C",
          into ? path : path.substring(0, path.lastIndexOf('/') + 1));
    }
  }

  private static int download(CommandContext context, String target, String path, Path given)
      throws IOException {
    Path destination =
        Files.isDirectory(given) && !lastName(path).equals("..")
            ? given.resolve(lastName(path))
            : given;
    if (!isDirectory(context, target, path)) {
      return save(
          destination,
          out -> exec(context, InputStream.nullInputStream(), out, target, "cat", path));
    }
    Process tar =
        Programs.builder("tar", "-xof", "-", "-C", Files.createDirectories(destination).toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    int code;
    try (PrintStream out = new PrintStream(tar.getOutputStream())) {
      code =
          exec(
              context,
              InputStream.nullInputStream(),
              out,
              target,
              "tar",
              "-cf",
              "-",
              "-C",
              path,
              ".");
    }
    return Math.max(code, tar.onExit().join().exitValue());
  }

  /** Writes a file's content, and returns an exit code. */
  interface Download {
    int writeTo(PrintStream out) throws IOException;
  }

  /** An existing file keeps its permissions and, after a failure, its content. */
  static int save(Path destination, Download content) throws IOException {
    boolean exists = Files.exists(destination);
    if (exists && !Files.isRegularFile(destination)) {
      throw new IOException("cannot copy to " + destination + ": it is not a regular file");
    }
    Path file = exists ? destination.toRealPath() : destination;
    Path part = Path.of(file + ".part-" + ProcessHandle.current().pid());
    try {
      int code;
      try (PrintStream out = new PrintStream(Files.newOutputStream(part))) {
        if (exists && LocalTree.isUnix(file)) {
          Files.setPosixFilePermissions(part, Files.getPosixFilePermissions(file));
        }
        code = content.writeTo(out);
        if (out.checkError()) {
          throw new IOException("cannot write " + destination + ": check for a full disk");
        }
      }
      if (code == 0) {
        Files.move(part, file, StandardCopyOption.REPLACE_EXISTING);
      }
      return code;
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private static int exec(
      CommandContext context, InputStream in, PrintStream out, String target, String... words) {
    CommandContext.ClientEnvironment own = context.clientEnvironment();
    CommandContext redirected =
        new CommandContext(
            context.api(),
            new CommandContext.ClientEnvironment(
                out, own.err(), in, own.environment(), own.clock(), own.sleeper(), false));
    return new ExecClient(redirected, true, false)
        .runInNewestVersion(
            target,
            Stream.concat(Stream.of("sh", "-c", "\"$@\"", "sh"), Stream.of(words)).toList());
  }
}
