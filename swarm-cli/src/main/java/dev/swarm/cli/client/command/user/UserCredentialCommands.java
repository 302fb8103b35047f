package dev.swarm.cli.client.command.user;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.UserJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.host.DurableFiles;
import dev.swarm.v1.CreateUserRequest;
import dev.swarm.v1.CreateUserResponse;
import dev.swarm.v1.RenewUserRequest;
import dev.swarm.v1.UserInfo;
import dev.swarm.v1.UserRole;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Implements {@code swarm user create} and {@code renew}, which write a credential to a new file.
 */
public final class UserCredentialCommands {
  private static final Flag EXPIRES =
      Flag.value(
          "expires", "duration", "Lifetime of the credential, such as 12h or 30d (default 90d)");
  private static final Flag OUTPUT =
      Flag.value("output", "file", "File to create (default \"NAME.pem\")")
          .withLetter('o')
          .notEmpty();

  private UserCredentialCommands() {}

  public static Command create() {
    Flag role =
        Flag.value("role", "string", "Role of the user (\"viewer\", \"deployer\", \"admin\")")
            .withChoices("viewer", "deployer", "admin");
    return Command.of(
        "user create",
        "NAME",
        1,
        1,
        "Create a user, and write its credential to a new file",
        GrantFlags.sorted(GrantFlags.granting(""), Stream.of(EXPIRES, OUTPUT, role)),
        UserCredentialCommands::runCreate);
  }

  public static Command renew() {
    Flag overlap =
        Flag.value(
            "overlap",
            "duration",
            "How long the current credential stays valid; 0 revokes it (default 24h)");
    return Command.of(
        "user renew",
        "NAME",
        1,
        1,
        "Write a new credential for a user to a new file",
        List.of(EXPIRES, OUTPUT, overlap),
        UserCredentialCommands::runRenew);
  }

  private static int runCreate(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    String name = operands.getFirst();
    CreateUserRequest request = request(name, flags);
    GrantFlags.requireSupported(context, flags, "");
    Path file = reserve(name, flags);
    CreateUserResponse created =
        issue(
            context,
            RequestTarget.of("swarm", "users"),
            UserJsonMappings.CREATE.write(request),
            file);
    try {
      write(file, created);
    } catch (IOException e) {
      IOException failure = undoCreation(context, name, e);
      Files.deleteIfExists(file);
      throw failure;
    }
    context.line(
        "Created user %s. Its credential is in %s: keep that file secret.".formatted(name, file));
    explainImport(context, name, file);
    return 0;
  }

  private static int runRenew(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    String name = operands.getFirst();
    RenewUserRequest.Builder request = RenewUserRequest.newBuilder();
    flags
        .value("expires", UserCredentialCommands::lifetimeSeconds)
        .ifPresent(request.getExpiresAfterBuilder()::setSeconds);
    flags
        .value("overlap", text -> text.matches("0[smhd]?") ? 0 : lifetimeSeconds(text))
        .ifPresent(seconds -> request.getOverlapBuilder().setSeconds(seconds));
    Path file = reserve(name, flags);
    CreateUserResponse renewed =
        issue(
            context,
            RequestTarget.of("swarm", "users", name, "renew"),
            UserJsonMappings.RENEW.write(request.build()),
            file);
    try {
      write(file, renewed);
    } catch (IOException e) {
      Files.deleteIfExists(file);
      throw new IOException(e.getMessage() + "; the new credential is lost, so renew it again", e);
    }
    UserInfo user = renewed.getUser();
    context.line(
        "Renewed user %s. The previous credential %s."
            .formatted(
                name,
                user.hasPreviousExpiresAt()
                    ? "works until "
                        + Instant.ofEpochSecond(user.getPreviousExpiresAt().getSeconds())
                    : "no longer works"));
    context.line("The new credential is in %s: keep that file secret.".formatted(file));
    explainImport(context, "--force " + name, file);
    return 0;
  }

  private static void explainImport(CommandContext context, String arguments, Path file) {
    context.print(
        "To use it, copy the file to the user's machine and run:\n\n    swarm context import %s %s\n"
            .formatted(arguments, file.getFileName()));
  }

  private static CreateUserResponse issue(
      CommandContext context, RequestTarget target, JsonNode request, Path reserved)
      throws IOException {
    try {
      return UserJsonMappings.CREATED.readResponse(
          CreateUserResponse.class, context.api().post(target, request));
    } catch (IOException e) {
      Files.deleteIfExists(reserved);
      throw e;
    }
  }

  private static CreateUserRequest request(String name, ParsedFlags flags) {
    if (!flags.has("role")) {
      throw UsageError.conflict("--role is required: use viewer, deployer or admin");
    }
    CreateUserRequest.Builder request = CreateUserRequest.newBuilder();
    request
        .getSpecBuilder()
        .setName(name)
        .setRole(UserRole.valueOf("USER_ROLE_" + flags.text("role").toUpperCase(Locale.ROOT)));
    GrantFlags.copy(flags, "", request.getSpecBuilder(), "");
    flags
        .value("expires", UserCredentialCommands::lifetimeSeconds)
        .ifPresent(request.getExpiresAfterBuilder()::setSeconds);
    return request.build();
  }

  private static long lifetimeSeconds(String text) {
    Duration lifetime = Duration.ofNanos(DurationParser.parseNanos(text));
    if (lifetime.toSeconds() == 0) {
      throw new InvalidValueException("a lifetime such as 12h or 30d", text);
    }
    return lifetime.toSeconds();
  }

  /** Creates the file before the credential, so that most failures change nothing. */
  private static Path reserve(String name, ParsedFlags flags) throws IOException {
    Path file = Path.of(flags.has("output") ? flags.text("output") : name + ".pem");
    if (file.toString().equals("-")) {
      throw UsageError.conflict(
          "--output must be a file, because the credential contains a private key");
    }
    try {
      return Files.createFile(file);
    } catch (FileAlreadyExistsException e) {
      throw new IOException(file + " already exists: choose another file with --output", e);
    } catch (IOException e) {
      throw new IOException("cannot create " + file + ": " + Reason.of(e), e);
    }
  }

  private static void write(Path file, CreateUserResponse created) throws IOException {
    try (FileChannel out = DurableFiles.create(file)) {
      Channels.newOutputStream(out).write(created.getCredentialBytes().toByteArray());
      out.force(true);
    } catch (IOException e) {
      throw new IOException("cannot write " + file + ": " + Reason.of(e), e);
    }
  }

  private static IOException undoCreation(CommandContext context, String name, IOException why) {
    try {
      context.api().delete(RequestTarget.of("swarm", "users", name));
      return new IOException(why.getMessage() + "; the user was not created", why);
    } catch (IOException stays) {
      return new IOException(
          why.getMessage() + "; remove the unusable user with 'swarm user rm " + name + "'", stays);
    }
  }
}
