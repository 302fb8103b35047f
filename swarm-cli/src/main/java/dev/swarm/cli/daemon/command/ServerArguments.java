package dev.swarm.cli.daemon.command;

import dev.swarm.cli.config.ServerCommand;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.FlagScanner;
import dev.swarm.cli.terminal.InvalidFlagException;
import dev.swarm.core.base.text.TextSplitter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The parsed arguments of a {@link ServerCommand}. A flag's choices are not checked here, because
 * the daemon checks them in the same way for flags, files and variables.
 *
 * @param flags the values by flag name; {@code "true"} or {@code "false"} for a switch
 */
record ServerArguments(Map<String, List<String>> flags, List<String> operands) {
  private static final int PORT_MAX = 65_535;

  static ServerArguments parse(ServerCommand command, List<String> arguments) {
    List<Flag> declared = new ArrayList<>(command.flags());
    declared.addAll(ServerCommand.STANDARD_FLAGS);
    Map<String, List<String>> given = new LinkedHashMap<>();
    FlagScanner.Remainder rest =
        FlagScanner.scan(
            declared,
            false,
            ArgumentFiles.expand(arguments),
            (flag, value) -> {
              List<String> values = given.computeIfAbsent(flag.name(), _ -> new ArrayList<>());
              if (flag.kind() != Flag.Kind.LIST && !values.isEmpty()) {
                throw new InvalidFlagException(flag.display() + " can be given only once");
              }
              values.add(
                  flag.kind() == Flag.Kind.SWITCH
                      ? switchValue(command, flag, value)
                      : checked(flag, value, declared));
            });
    return new ServerArguments(given, rest.operands());
  }

  private static String switchValue(ServerCommand command, Flag flag, String value) {
    if (value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false")) {
      return value.toLowerCase(Locale.ROOT);
    }
    // Not for the daemon, where "--tlsverify=$UNSET" would turn TLS off.
    if (value.isEmpty() && command == ServerCommand.DEMO) {
      return "false";
    }
    throw invalid(flag.display(), value);
  }

  private static String checked(Flag flag, String value, List<Flag> declared) {
    // Otherwise "--hostname $UNSET --no-exec" would start a daemon without --no-exec.
    if (value.equals("--") || declared.stream().anyMatch(other -> isFlag(value, other))) {
      throw new InvalidFlagException(flag.display() + " needs a value");
    }
    return value;
  }

  private static boolean isFlag(String word, Flag flag) {
    return (word + "=").startsWith(flag.display() + "=")
        || (flag.letter() != '\0' && word.startsWith("-" + flag.letter()));
  }

  List<String> values(String name) {
    return flags.getOrDefault(name, List.of());
  }

  Optional<String> value(String name) {
    return values(name).stream().findFirst();
  }

  boolean isOn(String name) {
    return values(name).contains("true");
  }

  /** Returns the value of {@code --port}. */
  Optional<Integer> port() {
    return value("port").map(ServerArguments::parsePort);
  }

  private static int parsePort(String text) {
    int port;
    try {
      port = Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw invalid("--port", text);
    }
    if (port < 1 || port > PORT_MAX) {
      throw new InvalidFlagException("--port must be a number from 1 to 65535, not " + port);
    }
    return port;
  }

  private static InvalidFlagException invalid(String flag, String value) {
    return new InvalidFlagException(flag + " does not take " + TextSplitter.quoted(value));
  }
}
