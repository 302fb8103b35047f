package dev.swarm.cli.client.command.context;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.ListFormatter;
import dev.swarm.cli.connection.ClientTls;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.context.ClientContext;
import dev.swarm.cli.connection.context.ContextStore;
import dev.swarm.cli.connection.context.EndpointSelector;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.loop.adopt.ShellWords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Implements {@code swarm context}. These commands never connect to a daemon. */
public final class ContextCommands {
  private static final Flag REPLACE =
      Flag.toggle("force", "Replace a context of the same name").withLetter('f');

  private ContextCommands() {}

  public static Command create() {
    List<Flag> flags = new ArrayList<>();
    flags.add(REPLACE);
    flags.add(
        Flag.list(
                "host",
                "list",
                "Manager, as tcp://HOST:PORT or ssh://[USER@]HOST; repeat it for failover")
            .withLetter('H'));
    flags.addAll(EndpointSelector.TLS_FILES);
    return Command.of(
        "context create",
        "NAME",
        1,
        1,
        "Store the addresses of a swarm's managers",
        flags,
        (context, given, names) -> {
          var created =
              new ClientContext(given.all("host"), tls(given), "", ClientContext.USER_PORT);
          return save(context, given, names.getFirst(), created);
        });
  }

  private static Optional<ClientTls> tls(ParsedFlags flags) throws IOException {
    Map<String, Path> files = new HashMap<>();
    Map.of("tlscacert", ClientTls.CA, "tlscert", ClientTls.CERT, "tlskey", ClientTls.KEY)
        .forEach((flag, name) -> flags.value(flag, Path::of).ifPresent(to -> files.put(name, to)));
    if (!files.isEmpty() && !files.containsKey(ClientTls.CA)) {
      throw UsageError.conflict("--tlscert and --tlskey require --tlscacert");
    }
    return files.isEmpty() ? Optional.empty() : Optional.of(ClientTls.read(files));
  }

  public static Command importCredential() {
    return Command.of(
        "context import",
        "NAME FILE",
        2,
        2,
        "Store a credential file from 'swarm user create' as a context",
        List.of(
            REPLACE,
            Flag.list(
                    "host",
                    "list",
                    "Manager to use instead of those in the file: tcp://HOST:PORT or"
                        + " ssh://[USER@]HOST")
                .withLetter('H')),
        (context, flags, operands) -> {
          var imported = ClientContext.ofCredential(Path.of(operands.getLast()));
          return save(context, flags, operands.getFirst(), imported.at(flags.all("host")));
        });
  }

  private static int save(
      CommandContext context, ParsedFlags flags, String name, ClientContext saved)
      throws IOException {
    try {
      var _ = saved.endpoint();
    } catch (IllegalArgumentException e) {
      throw UsageError.flag(String.valueOf(e.getMessage()));
    }
    store(context).save(name, saved, flags.on("force"));
    context.line(name);
    context.warn("To make it the current context, run 'swarm context use " + name + "'.");
    Optional<String> tcp =
        saved.hosts().stream().filter(host -> host.startsWith("tcp:")).findFirst();
    if (saved.tls().isPresent() && tcp.isPresent()) {
      context.warn(
          "To use it with the docker CLI, run:\n\n    export DOCKER_HOST=%s DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=%s\n"
              .formatted(
                  ShellWords.quote(tcp.get()),
                  ShellWords.quote(store(context).directory(name).toString())));
    }
    return 0;
  }

  public static Command use() {
    return Command.of(
        "context use",
        "NAME",
        1,
        1,
        "Set the current context; 'default' is the local daemon",
        List.of(),
        (context, _, names) -> {
          select(context, names.getFirst());
          context.line(names.getFirst());
          return 0;
        });
  }

  /** Makes a context the current one, and warns if a variable overrides it. */
  public static void select(CommandContext context, String name) throws IOException {
    store(context).use(name);
    if (!selector(context).contextName().equals(name)) {
      context.warn(
          "WARNING: SWARM_HOST, SWARM_CONTEXT or SWARM_CREDENTIAL overrides the current"
              + " context; unset the variable");
    }
  }

  public static Command ls() {
    return Command.of(
        "context ls",
        "",
        0,
        0,
        "List contexts",
        List.of(
            Flag.value("format", "string", "\"table\", \"json\" or a Go template for each line"),
            Flag.toggle("quiet", "Only display names").withLetter('q')),
        (context, flags, _) -> list(context, flags));
  }

  private static int list(CommandContext context, ParsedFlags flags) throws IOException {
    String current = selector(context).contextName();
    List<JsonNode> rows = new ArrayList<>();
    rows.add(row(ContextStore.DEFAULT, current, "", selector(context).host(Endpoint.DEFAULT), ""));
    ContextStore store = store(context);
    for (String name : store.names()) {
      try {
        ContextStore.Description stored = store.describe(name);
        String certPath = stored.tls() ? store.directory(name).toString() : "";
        rows.add(row(name, current, stored.user(), String.join(",", stored.hosts()), certPath));
      } catch (IOException e) {
        CommandContext.report(context.err(), e);
        rows.add(row(name, current, "", "", ""));
      }
    }
    ListFormatter formatter =
        new ListFormatter(
            "table {{.Name}}\t{{.Current}}\t{{.User}}\t{{.Hosts}}",
            Map.of(
                "Name",
                "NAME",
                "Current",
                "CURRENT",
                "User",
                "USER",
                "Hosts",
                "HOSTS",
                "CertPath",
                "CERT PATH"));
    String format = flags.on("quiet") && !flags.has("format") ? "{{.Name}}" : flags.text("format");
    context.print(formatter.render(format, rows));
    return 0;
  }

  private static JsonNode row(
      String name, String current, String user, String hosts, String certPath) {
    return ListFormatter.row(
        Map.of(
            "Name",
            name,
            "Current",
            name.equals(current) ? "*" : "",
            "User",
            user,
            "Hosts",
            hosts,
            "CertPath",
            certPath));
  }

  public static Command rm() {
    return Command.of(
        "context rm",
        "NAME [NAME...]",
        1,
        Command.ANY,
        "Remove contexts and their keys",
        List.of(Flag.toggle("force", "Also remove the current context").withLetter('f')),
        (context, flags, names) -> {
          ContextStore store = store(context);
          for (String name : names) {
            boolean current = store.current().equals(name) && store.names().contains(name);
            if (current && !flags.on("force")) {
              throw new IOException(
                  "context "
                      + name
                      + " is the current context: add --force to remove it and return to the local"
                      + " daemon");
            }
            store.remove(name);
            if (current) {
              store.use(ContextStore.DEFAULT);
            }
            context.line(name);
          }
          return 0;
        });
  }

  private static ContextStore store(CommandContext context) {
    return new ContextStore(context.clientEnvironment().environment());
  }

  private static EndpointSelector selector(CommandContext context) {
    return new EndpointSelector(Map.of(), context.clientEnvironment().environment());
  }
}
