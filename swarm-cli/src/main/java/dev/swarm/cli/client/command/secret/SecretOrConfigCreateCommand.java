package dev.swarm.cli.client.command.secret;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.spec.FlagValueParsers;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.SecretAndConfigJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.spec.LabelScope;
import docker.swarmkit.v1.SecretSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm secret create} and {@code swarm config create}. */
public final class SecretOrConfigCreateCommand {
  private SecretOrConfigCreateCommand() {}

  public static Command command(SecretOrConfigKind kind) {
    List<Flag> flags = new ArrayList<>();
    flags.add(
        Flag.list("label", "list", kind.capital() + " labels (\"key=value\")").withLetter('l'));
    flags.add(
        Flag.value(
            "template-driver",
            "string",
            "Template driver that expands placeholders in the data (\"golang\")"));
    if (kind == SecretOrConfigKind.SECRET) {
      flags.add(
          Flag.value("driver", "string", "Secret driver: a Docker plugin that supplies the value")
              .withLetter('d'));
    }
    return Command.of(
        kind.noun() + " create",
        kind.operand() + " file|-",
        kind == SecretOrConfigKind.SECRET ? 1 : 2,
        2,
        "Create a " + kind.noun() + " from a file, or from standard input (-)",
        List.copyOf(flags),
        (commandContext, given, operands) -> run(commandContext, given, operands, kind));
  }

  private static int run(
      CommandContext commandContext,
      ParsedFlags parsedFlags,
      List<String> operands,
      SecretOrConfigKind kind)
      throws IOException {
    // A config's spec is a secret's without the driver.
    SecretSpec.Builder spec = SecretSpec.newBuilder();
    spec.getAnnotationsBuilder()
        .setName(operands.getFirst())
        .putAllLabels(TextSplitter.map(parsedFlags.values("label", FlagValueParsers::label)));
    String driver = parsedFlags.isDeclared("driver") ? parsedFlags.text("driver") : "";
    String file = operands.size() > 1 ? operands.get(1) : "";
    if (driver.isEmpty()) {
      spec.setData(ByteString.copyFrom(read(commandContext.clientEnvironment().in(), file, kind)));
    } else if (file.isEmpty()) {
      spec.getDriverBuilder().setName(driver);
    } else {
      throw new IOException(
          "a file cannot be combined with --driver: the driver supplies the secret's data");
    }
    if (!parsedFlags.text("template-driver").isEmpty()) {
      spec.getTemplatingBuilder().setName(parsedFlags.text("template-driver"));
    }
    ObjectNode request = SecretAndConfigJsonMappings.SECRET_SPEC.write(spec.build());
    commandContext.line(
        ApiViews.Named.of(commandContext.api().post(kind.creation(), request)).id());
    LabelScope.SECRET_OR_CONFIG
        .warnings(kind.noun() + " " + operands.getFirst(), spec.getAnnotations().getLabelsMap())
        .forEach(commandContext::warn);
    return 0;
  }

  static byte[] read(InputStream in, String file, SecretOrConfigKind kind) throws IOException {
    if (file.isEmpty()) {
      throw new IOException(
          kind.noun() + " file is required: specify a path, or - to read from standard input");
    }
    String source = file.equals("-") ? "STDIN" : file;
    byte[] data = source.equals(file) ? readFile(file, kind) : readSome(in, kind);
    if (data.length == 0) {
      throw new IOException("error reading from " + source + ": data is empty");
    }
    if (data.length >= kind.bytesLimit()) {
      throw new IOException("error reading from " + source + ": " + kind.tooLarge());
    }
    return data;
  }

  private static byte[] readFile(String file, SecretOrConfigKind kind) throws IOException {
    Path path = Path.of(file);
    if (Files.isDirectory(path)) {
      throw new IOException("error reading from " + file + ": it is a directory");
    }
    try (InputStream in = Files.newInputStream(path)) {
      return readSome(in, kind);
    } catch (NoSuchFileException e) {
      throw new IOException("error reading from " + file + ": no such file or directory", e);
    } catch (java.nio.file.AccessDeniedException e) {
      throw new IOException("error reading from " + file + ": permission denied", e);
    }
  }

  /** Reads no further than the limit, which is enough to detect oversized data. */
  private static byte[] readSome(InputStream in, SecretOrConfigKind kind) throws IOException {
    return in.readNBytes(kind.bytesLimit());
  }
}
