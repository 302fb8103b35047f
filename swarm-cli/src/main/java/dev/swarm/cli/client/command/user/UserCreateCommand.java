package dev.swarm.cli.client.command.user;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.json.UserJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.port.Reason;
import dev.swarm.core.text.DurationParser;
import dev.swarm.core.text.InvalidValueException;
import dev.swarm.host.DurableFiles;
import dev.swarm.v1.CreateUserRequest;
import dev.swarm.v1.CreateUserResponse;
import dev.swarm.v1.UserRole;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Implements {@code swarm user create}, which writes a new user's credential to a file. */
public final class UserCreateCommand {
  private UserCreateCommand() {}

  public static Command command() {
    return Command.of(
        "user create",
        "NAME",
        1,
        1,
        "Create a user, and write its credential to a new file",
        List.of(
            Flag.value(
                "expires",
                "duration",
                "Lifetime of the credential, such as 12h or 30d (default 90d)"),
            Flag.list("network", "list", "Network outside its stacks that a deployer may use"),
            Flag.value("output", "file", "File to create (default \"NAME.pem\")")
                .withLetter('o')
                .notEmpty(),
            Flag.value("role", "string", "Role of the user (\"viewer\", \"deployer\", \"admin\")")
                .withChoices("viewer", "deployer", "admin"),
            Flag.list("stack", "list", "Stack that a deployer operates; * matches any characters")),
        UserCreateCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    String name = operands.getFirst();
    CreateUserRequest request = request(name, flags);
    Path file = Path.of(flags.has("output") ? flags.text("output") : name + ".pem");
    if (file.toString().equals("-")) {
      throw UsageError.conflict(
          "--output must be a file, because the credential contains a private key");
    }

    reserve(file);
    try {
      JsonNode created =
          context
              .api()
              .post(RequestTarget.of("swarm", "users"), UserJsonMappings.CREATE.write(request));
      write(
          context,
          name,
          file,
          UserJsonMappings.CREATED.readResponse(CreateUserResponse.class, created));
    } catch (IOException e) {
      Files.deleteIfExists(file);
      throw e;
    }
    context.print(
        """
        Created user %s. Its credential is in %s: keep that file secret.
        To use it, copy the file to the user's machine and run:

            swarm context import %s %s
        """
            .formatted(name, file, name, file.getFileName()));

    return 0;
  }

  private static CreateUserRequest request(String name, ParsedFlags flags) {
    if (!flags.has("role")) {
      throw UsageError.conflict("--role is required: use viewer, deployer or admin");
    }
    CreateUserRequest.Builder request = CreateUserRequest.newBuilder();
    request
        .getSpecBuilder()
        .setName(name)
        .setRole(UserRole.valueOf("USER_ROLE_" + flags.text("role").toUpperCase(Locale.ROOT)))
        .addAllStacks(flags.all("stack"))
        .addAllNetworks(flags.all("network"));
    flags
        .value("expires", UserCreateCommand::lifetimeSeconds)
        .ifPresent(request.getExpiresAfterBuilder()::setSeconds);
    return request.build();
  }

  private static long lifetimeSeconds(String text) {
    Duration lifetime =
        text.matches("[0-9]{1,5}d")
            ? Duration.ofDays(Long.parseLong(text.substring(0, text.length() - 1)))
            : Duration.ofNanos(text.endsWith("d") ? 0 : DurationParser.parseNanos(text));
    if (lifetime.toSeconds() == 0) {
      throw new InvalidValueException("a lifetime such as 12h or 30d", text);
    }
    return lifetime.toSeconds();
  }

  /** Creates the file before the user, so that most failures change nothing. */
  private static void reserve(Path file) throws IOException {
    try {
      Files.createFile(file);
    } catch (FileAlreadyExistsException e) {
      throw new IOException(file + " already exists: choose another file with --output", e);
    } catch (IOException e) {
      throw new IOException("cannot create " + file + ": " + Reason.of(e), e);
    }
  }

  private static void write(
      CommandContext context, String name, Path file, CreateUserResponse created)
      throws IOException {
    try (FileChannel out = DurableFiles.create(file)) {
      Channels.newOutputStream(out).write(created.getCredentialBytes().toByteArray());
      out.force(true);
    } catch (IOException e) {
      String failure = "cannot write " + file + ": " + Reason.of(e);
      try {
        context.api().delete(RequestTarget.of("swarm", "users", name));
      } catch (IOException stays) {
        throw new IOException(
            failure + "; remove the unusable user with 'swarm user rm " + name + "'", stays);
      }
      throw new IOException(failure + "; the user was not created", e);
    }
  }
}
