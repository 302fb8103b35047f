package dev.swarm.cli.client.command.user;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.render.UserTableFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.UserJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.v1.UpdateUserRequest;
import java.util.List;

/** Implements {@code swarm user ls}, {@code update} and {@code rm}. */
public final class UserCommands {
  private UserCommands() {}

  public static Command ls() {
    return Command.of(
        "user ls",
        "",
        0,
        0,
        "List users",
        List.of(
            Flag.value("format", "string", "\"table\", \"json\" or a Go template for each line")),
        (context, flags, operands) -> {
          JsonNode users = context.api().get(RequestTarget.of("swarm", "users"));
          context.print(
              UserTableFormatter.render(
                  users, flags.text("format"), context.clientEnvironment().clock().instant()));
          return 0;
        });
  }

  public static Command update() {
    return Command.of(
        "user update",
        "NAME",
        1,
        1,
        "Change a deployer's grants",
        GrantFlags.sorted(GrantFlags.granting("-add"), GrantFlags.removing()),
        (context, flags, operands) -> {
          UpdateUserRequest.Builder edit = UpdateUserRequest.newBuilder();
          GrantFlags.requireSupported(context, flags, "-add");
          GrantFlags.copy(flags, "-add", edit, "add_");
          GrantFlags.copy(flags, "-rm", edit, "remove_");
          UpdateUserRequest request = edit.build();
          if (request.equals(UpdateUserRequest.getDefaultInstance())) {
            throw UsageError.conflict(
                "nothing to change: use a flag such as --stack-add or --stack-rm");
          }
          String name = operands.getFirst();
          context
              .api()
              .post(
                  RequestTarget.of("swarm", "users", name, "update"),
                  UserJsonMappings.UPDATE.write(request));
          context.line(name);
          return 0;
        });
  }

  public static Command rm() {
    return Command.of(
        "user rm",
        "NAME [NAME...]",
        1,
        Command.ANY,
        "Remove users, which revokes their credentials and ends their connections",
        List.of(),
        (context, flags, operands) ->
            context.forEach(
                operands,
                name -> {
                  context.api().delete(RequestTarget.of("swarm", "users", name));
                  context.line(name);
                }));
  }
}
