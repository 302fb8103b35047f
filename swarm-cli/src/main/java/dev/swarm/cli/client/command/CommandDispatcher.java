package dev.swarm.cli.client.command;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.compose.ComposeCompatibility;
import dev.swarm.cli.client.command.compose.ComposeInvocation;
import dev.swarm.cli.client.command.flag.CommandLineParser;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.config.Build;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.FailoverEndpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.context.ContextRenewal;
import dev.swarm.cli.connection.context.ContextRenewal.Outcome;
import dev.swarm.cli.connection.context.ContextStore;
import dev.swarm.cli.connection.context.EndpointSelector;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.FlagSuggester;
import dev.swarm.cli.terminal.HelpPageFormatter;
import dev.swarm.compose.ComposeError;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.template.TemplateError;
import dev.swarm.core.base.text.Printable;
import dev.swarm.host.TextFileReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Parses the client's command line, runs the named command and prints any error. */
public final class CommandDispatcher {
  private static final String COMPLETE = "__complete";
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /** The commands that change the node that answers, which failover must not choose. */
  private static final Set<String> FOR_ONE_NODE =
      Set.of("init", "join", "leave", "adopt", "restore", "unlock");

  private static final Set<String> CREATES_SWARM = Set.of("init", "restore");

  private final CommandContext.ClientEnvironment clientEnvironment;
  private final String local;
  private final Map<String, String> globalFlags = new LinkedHashMap<>();

  private CommandDispatcher(String local, CommandContext.ClientEnvironment clientEnvironment) {
    this.local = local;
    this.clientEnvironment = clientEnvironment;
  }

  /**
   * Runs one command line.
   *
   * @param arguments the arguments after the executable's name
   * @param host the daemon's address, unless a flag, a variable or a context selects another
   * @return the exit code: usually 0, 1 for a failure, or 125 for a malformed flag
   */
  public static int run(
      List<String> arguments, String host, CommandContext.ClientEnvironment clientEnvironment) {
    return new CommandDispatcher(host, clientEnvironment).run(arguments);
  }

  private int run(List<String> arguments) {
    try {
      List<String> words = globals(arguments);
      return dispatch(
          words.indexOf("compose") == 0 ? ComposeInvocation.subcommandFirst(words) : words);
    } catch (UsageError e) {
      printUsageError(String.valueOf(e.getMessage()), "swarm");
      return e.exitCode();
    }
  }

  /** Prints {@code message} with a hint to run {@code helper --help}, and returns exit code 1. */
  private int printUsageError(String message, String helper) {
    clientEnvironment
        .err()
        .print("swarm: " + message + "\n\nRun '" + helper + " --help' for more information\n");
    return 1;
  }

  /** Takes the leading flags that select the daemon, and returns the arguments after them. */
  private List<String> globals(List<String> arguments) {
    int at = 0;
    while (at < arguments.size() && EndpointSelector.width(arguments.get(at)) > 0) {
      at = Math.min(arguments.size(), at + EndpointSelector.width(arguments.get(at)));
    }
    ParsedFlags flags =
        CommandLineParser.parse(EndpointSelector.FLAGS, true, arguments.subList(0, at)).flags();
    for (String name : flags.names()) {
      globalFlags.put(name, flags.text(name));
    }
    return arguments.subList(at, arguments.size());
  }

  private int dispatch(List<String> words) {
    if (words.isEmpty() || (isHelp(words.getFirst()) && words.size() == 1)) {
      clientEnvironment.out().print(help().rootHelp());
      return 0;
    }
    if (isHelp(words.getFirst())) {
      return helpOn(words.subList(1, words.size()));
    }
    String first = words.getFirst();
    if (first.equals("--version") || first.equals("-v")) {
      clientEnvironment.out().print("swarm version " + Build.VERSION + "\n");
      return 0;
    }
    if (first.startsWith("-")) {
      String name = first.replaceAll("^-+|=.*", "");
      throw UsageError.flag(
          "unknown flag: " + first + FlagSuggester.hint(name, EndpointSelector.FLAGS));
    }
    if (first.equals(COMPLETE)) {
      return complete(words.subList(1, words.size()));
    }
    boolean group = CommandCatalog.GROUPS.contains(first);
    if (group && (words.size() == 1 || isHelp(words.get(1)))) {
      clientEnvironment.out().print(help().group(first));
      return 0;
    }
    int length = CommandCatalog.length(words);
    String path = String.join(" ", words.subList(0, length));
    Optional<Command> command = CommandCatalog.find(path);
    if (command.isEmpty()) {
      if (group) {
        return printUsageError(
            ComposeCompatibility.refusal(path)
                .orElseGet(() -> "unknown command: swarm " + path + CommandSuggester.hint(path)),
            "swarm " + first);
      }
      String hint =
          first.equals("swarm")
              ? ": omit the second 'swarm', as in 'swarm init' or 'swarm join'"
              : CommandSuggester.hint(path);
      throw UsageError.conflict("unknown command: swarm " + path + hint);
    }
    return run(command.get(), words.subList(length, words.size()));
  }

  /** Treats {@code swarm help service create} as {@code swarm service create --help}. */
  private int helpOn(List<String> words) {
    Optional<Command> node = ServerCommandHelpCatalog.find(words.getFirst());
    if (node.isPresent()) {
      String path = node.get().path();
      clientEnvironment
          .out()
          .print(node.get().summary() + "\n\nRun 'swarm " + path + " --help' for its options.\n");
      return 0;
    }
    List<String> asked = new ArrayList<>(words);
    asked.add("--help");
    return dispatch(asked);
  }

  /** Prints the candidates for shell tab completion of the last word, one per line. */
  private int complete(List<String> words) {
    List<String> rest = words.size() > 1 ? globals(words) : words;
    for (String word : new ShellCompleter(this::getForCompletion).of(rest)) {
      clientEnvironment.out().print(word + "\n");
    }
    return 0;
  }

  private JsonNode getForCompletion(RequestTarget target) throws IOException {
    try (ApiClient api = new ApiClient(endpoint())) {
      return api.get(target);
    }
  }

  private HelpTextBuilder help() {
    return new HelpTextBuilder(
        HelpPageFormatter.of(clientEnvironment.environment(), clientEnvironment.terminal()));
  }

  private static boolean isHelp(String word) {
    return word.equals("--help") || word.equals("-h") || word.equals("help");
  }

  private int run(Command command, List<String> words) {
    try {
      List<Flag> flags = flags(command);
      List<String> own =
          command.path().startsWith("compose ")
              ? ComposeCompatibility.translate(
                  command, flags, words, clientEnvironment.err()::println)
              : words;
      CommandLineParser.ParsedArguments parsedArguments =
          CommandLineParser.parse(flags, command.flagsFirst(), own);
      if (parsedArguments.help()) {
        clientEnvironment.out().print(help().command(command));
        return 0;
      }
      if (!command.path().equals("service create") && parsedArguments.flags().has("host")) {
        globalFlags.put("host", parsedArguments.flags().text("host"));
      }
      MisplacedArguments.requireNoToken(command, parsedArguments.operands());
      checkCount(command, parsedArguments.operands());
      checkEmpty(command, parsedArguments.operands());
      MisplacedArguments.warning(command, parsedArguments)
          .ifPresent(warning -> clientEnvironment.err().print(Printable.of(warning) + "\n"));
      return execute(command, parsedArguments);
    } catch (UsageError e) {
      report(command, e);
      return e.exitCode();
    } catch (TemplateError | ComposeError e) {
      clientEnvironment.err().print(e.getMessage() + "\n");
      return 1;
    } catch (IOException e) {
      CommandContext.report(clientEnvironment.err(), e);
      return 1;
    } catch (InvalidPathException e) {
      clientEnvironment.err().print(TextFileReader.explain(e) + "\n");
      return 1;
    } catch (UncheckedIOException e) {
      clientEnvironment.err().print(Printable.lines(String.valueOf(e.getMessage())) + "\n");
      return 1;
    }
  }

  private int execute(Command command, CommandLineParser.ParsedArguments arguments)
      throws IOException {
    Endpoint selected = endpoint(command);
    // These commands change the host's swarm, so a context can check it only beforehand.
    boolean checkedOnce =
        FOR_ONE_NODE.contains(command.path()) && selected instanceof FailoverEndpoint;
    if (checkedOnce) {
      selected.open(CONNECT_TIMEOUT).close();
    }
    try (ApiClient api = new ApiClient(checkedOnce ? selected.direct() : selected)) {
      CommandContext context = new CommandContext(api, clientEnvironment);
      try {
        return command.action().run(context, arguments.flags(), arguments.operands());
      } finally {
        // A restore can fail after it has created the swarm.
        if (checkedOnce && CREATES_SWARM.contains(command.path())) {
          Map<String, String> environment = clientEnvironment.environment();
          String name = new EndpointSelector(globalFlags, environment).contextName();
          reportRenewal(
              ContextRenewal.renew(new ContextStore(environment), name, api), name, context);
        }
      }
    }
  }

  private static void reportRenewal(Outcome outcome, String name, CommandContext context) {
    switch (outcome) {
      case Outcome.NoNewSwarm _ -> {}
      case Outcome.Switched _ -> context.warn("Context " + name + " now refers to this swarm.");
      case Outcome.UnknownHost unknown ->
          context.warn(
              "Context %s keeps its swarm, because %s is not one of its hosts."
                  .formatted(name, unknown.daemon()));
      case Outcome.Failed(IOException cause) ->
          context.warn(
              "WARNING: cannot update context %s: %s; repeat 'swarm setup' with its hosts"
                  .formatted(name, Printable.of(Reason.of(cause))));
    }
  }

  /**
   * Returns the command's flags, and adds the global {@code --host} unless the command defines that
   * flag.
   */
  private static List<Flag> flags(Command command) {
    List<Flag> flags = new ArrayList<>(command.flags());
    for (Flag flag : flags) {
      if (flag.name().equals(EndpointSelector.HOST.name())) {
        return flags;
      }
    }
    flags.add(EndpointSelector.HOST);
    return flags;
  }

  private Endpoint endpoint(Command command) throws IOException {
    if (command.path().startsWith("context ") || command.path().equals("setup")) {
      // These commands must be able to repair a broken context.
      return Endpoint.parse(local);
    }
    Endpoint endpoint = endpoint();
    if (endpoint.alternatives() > 0 && FOR_ONE_NODE.contains(command.path())) {
      throw UsageError.conflict(
          "'swarm "
              + command.path()
              + "' acts on one node: choose one of "
              + endpoint
              + " with --host");
    }
    return endpoint;
  }

  private Endpoint endpoint() throws IOException {
    try {
      return new EndpointSelector(globalFlags, clientEnvironment.environment()).select(local);
    } catch (IllegalArgumentException e) {
      throw UsageError.flag(String.valueOf(e.getMessage()));
    }
  }

  private static void checkCount(Command command, List<String> operands) {
    int count = operands.size();
    if (count >= command.minOperands() && count <= command.maxOperands()) {
      return;
    }
    String hint = count > command.maxOperands() ? MisplacedArguments.hint(command, operands) : "";
    throw UsageError.conflict("'swarm " + command.path() + "' " + countRule(command, count) + hint);
  }

  /**
   * Rejects blank positional arguments: in a URL, an empty node name would address all of {@code
   * /nodes}.
   */
  private static void checkEmpty(Command command, List<String> operands) {
    int checked = command.flagsFirst() ? Math.min(1, operands.size()) : operands.size();
    if (operands.subList(0, checked).stream().anyMatch(String::isBlank)) {
      throw UsageError.conflict(
          "'swarm "
              + command.path()
              + "' takes "
              + command.operands()
              + ", but an argument is empty");
    }
  }

  private static String countRule(Command command, int count) {
    if (command.maxOperands() == 0) {
      return "accepts no arguments";
    }
    if (command.maxOperands() == command.minOperands()) {
      return "requires " + arguments(command.minOperands());
    }
    return count < command.minOperands()
        ? "requires at least " + arguments(command.minOperands())
        : "takes at most " + arguments(command.maxOperands());
  }

  private static String arguments(int count) {
    return count == 1 ? "1 argument" : count + " arguments";
  }

  private void report(Command command, UsageError e) {
    clientEnvironment
        .err()
        .print(
            "swarm: "
                + e.getMessage()
                + "\n\nUsage:  "
                + command.usage()
                + "\n\nRun 'swarm "
                + command.path()
                + " --help' for more information\n");
  }
}
