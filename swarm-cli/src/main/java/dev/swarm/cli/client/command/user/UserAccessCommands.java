package dev.swarm.cli.client.command.user;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.UserJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.v1.UserAccessSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Implements {@code swarm user enable} and {@code swarm user disable}. */
public final class UserAccessCommands {
  private static final RequestTarget ACCESS = RequestTarget.of("swarm", "user-access");
  private static final int PORT_MAX = 65_535;

  private UserAccessCommands() {}

  public static Command enable() {
    return Command.of(
        "user enable",
        "",
        0,
        0,
        "Let users connect to the managers",
        List.of(
            Flag.list(
                "name",
                "list",
                "Further host name or IP address in the managers' certificates, for the docker CLI;"
                    + " replaces earlier names"),
            Flag.value(
                "port",
                "number",
                "HTTPS port on each manager (default: unchanged, initially 2376)")),
        (context, flags, operands) -> {
          Optional<Integer> port = flags.value("port", UserAccessCommands::port);
          UserAccessSpec.Builder access = current(context).toBuilder().setEnabled(true);
          port.ifPresent(access::setPort);
          if (flags.has("name")) {
            access
                .clearNames()
                .addAllNames(flags.all("name").stream().filter(name -> !name.isEmpty()).toList());
          }
          JsonNode answer =
              context.api().post(ACCESS, UserJsonMappings.ACCESS.write(access.build()));
          context.line("User access is enabled on port " + access.getPort() + " of each manager.");
          context.line("To add a user, run 'swarm user create NAME --role ROLE'.");
          context.warn(answer);
          return 0;
        });
  }

  public static Command disable() {
    return Command.of(
        "user disable",
        "",
        0,
        0,
        "Disconnect all users and close their port; the users are kept",
        List.of(),
        (context, flags, operands) -> {
          UserAccessSpec access = current(context).toBuilder().setEnabled(false).build();
          context.api().post(ACCESS, UserJsonMappings.ACCESS.write(access));
          context.line("User access is disabled.");
          return 0;
        });
  }

  private static UserAccessSpec current(CommandContext context) throws IOException {
    return UserJsonMappings.ACCESS.readResponse(UserAccessSpec.class, context.api().get(ACCESS));
  }

  private static int port(String text) {
    long port = NumberParser.uint(text);
    if (port < 1 || port > PORT_MAX) {
      throw new InvalidValueException("a port from 1 to " + PORT_MAX, text);
    }
    return (int) port;
  }
}
