package dev.swarm.cli.client.command.volume;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.FileDownloadResponse;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.DurableFiles;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Implements {@code swarm volume export}, which writes a volume as a tar archive. */
public final class VolumeExportCommand {
  private VolumeExportCommand() {}

  public static Command command() {
    return Command.of(
        "volume export",
        "VOLUME",
        1,
        1,
        "Write a volume as a tar archive to standard output or a file",
        List.of(
            Flag.toggle(
                "live",
                "Do not pause the volume's writers; a database in the archive may be corrupt"),
            VolumeRequests.nodeFlag("node", "Node whose copy to export, if there are several"),
            Flag.value("output", "file", "Write to a file instead of standard output")
                .withLetter('o')
                .notEmpty(),
            Flag.toggle(
                "sparse", "Omit the holes of sparse files; BusyBox tar misreads such an archive"),
            Flag.toggle("stop", "Stop the tasks that use the volume until the export ends")),
        VolumeExportCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    String name = operands.getFirst();
    if (flags.has("output") && !flags.text("output").equals("-")) {
      save(context, flags, name, Path.of(flags.text("output")));
    } else if (context.clientEnvironment().terminal()) {
      throw UsageError.conflict(
          "cannot write an archive to a terminal: use --output, or redirect standard output");
    } else {
      export(context, flags, name, new CheckedOutput(context.out()));
    }
    return 0;
  }

  /** Creates or replaces the file only once the archive is complete. Only its owner can read it. */
  private static void save(CommandContext context, ParsedFlags flags, String name, Path given)
      throws IOException {
    if (Files.exists(given) && !Files.isRegularFile(given)) {
      throw new IOException(
          given + " is not a regular file: specify another file, or redirect standard output");
    }
    Path file = Files.exists(given) ? given.toRealPath() : given;
    Path unfinished;
    try {
      unfinished =
          Files.createTempFile(file.resolveSibling("."), ".swarm-export-", DurableFiles.UNFINISHED);
    } catch (IOException e) {
      throw new IOException("cannot create " + given + ": " + Reason.of(e), e);
    }
    unfinished.toFile().deleteOnExit(); // Ctrl-C skips the finally block
    try {
      try (OutputStream out = Files.newOutputStream(unfinished)) {
        export(context, flags, name, out);
      }
      DurableFiles.force(unfinished);
      DurableFiles.publish(unfinished, file);
    } finally {
      Files.deleteIfExists(unfinished);
    }
  }

  private static void export(
      CommandContext context, ParsedFlags flags, String name, OutputStream out) throws IOException {
    RequestTarget target =
        VolumeRequests.onNode(context, VolumeRequests.target(name, "export"), flags.text("node"));
    for (String flag : List.of("live", "sparse", "stop")) {
      if (flags.on(flag)) {
        target = target.with(flag, "1");
      }
    }
    try (FileDownloadResponse archive = context.api().downloadWithoutTimeout(target)) {
      String writers = archive.header("Swarm-Volume-Writers");
      if (!writers.isEmpty()) {
        context.warn(
            "Warning: the archive may be inconsistent, because %s can write to volume %s. Use --stop to stop its tasks during the export."
                .formatted(writers, name));
      }
      archive.body().transferTo(out);
    } catch (EOFException e) {
      throw new IOException(
          "cannot export volume %s: the archive is incomplete; see the daemon log for the cause"
              .formatted(name),
          e);
    }
  }

  /** Throws the write errors that a PrintStream hides, such as a full disk or a closed pipe. */
  private static final class CheckedOutput extends OutputStream {
    private final PrintStream out;

    CheckedOutput(PrintStream out) {
      this.out = out;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
      if (out.checkError()) {
        throw new IOException("cannot write the archive to standard output");
      }
    }
  }
}
