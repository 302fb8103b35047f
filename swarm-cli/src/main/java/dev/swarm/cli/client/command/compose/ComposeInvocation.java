package dev.swarm.cli.client.command.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.CommandLineParser;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.OptimisticSpecUpdater;
import dev.swarm.cli.client.command.service.ServiceWaiter;
import dev.swarm.cli.client.command.stack.StackConfigCommand;
import dev.swarm.cli.client.command.stack.StackDeployRequest;
import dev.swarm.cli.client.command.stack.StackResourceFetcher;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.Named;
import dev.swarm.cli.json.JsonSpecEditor;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.ProjectReader;
import dev.swarm.compose.file.InputFiles;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.DeployRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A run of a {@code swarm compose} command: its project, and that project's deployed services. */
public record ComposeInvocation(CommandContext context, ParsedFlags flags, InputFiles inputs) {
  private static final List<Flag> PROJECT_FLAGS =
      List.of(
          Flag.list("env-file", "file", "File of variables to use instead of .env"),
          Flag.list(
                  "file",
                  "file",
                  "Compose file, or \"-\" for stdin (default: compose.yaml and its override file)")
              .withLetter('f'),
          StackConfigCommand.profileFlag(),
          Flag.value(
                  "project-directory",
                  "directory",
                  "Base of relative paths (default: the first file's directory)")
              .notEmpty(),
          Flag.value(
                  "project-name",
                  "name",
                  "Name of the project and its stack (default: the directory's name)")
              .withLetter('p')
              .notEmpty());

  ComposeInvocation(CommandContext context, ParsedFlags flags) {
    this(context, flags, new InputFiles());
  }

  /**
   * Rewrites {@code compose -f FILE logs -f} as {@code compose logs --file FILE -f}. The letters
   * before the subcommand are spelled out, because the subcommand may use them for other flags.
   */
  public static List<String> subcommandFirst(List<String> words) {
    List<String> result = new ArrayList<>(words);
    int at = 1;
    while (at < words.size() && words.get(at).startsWith("-")) {
      if (at == words.size() - 1 && words.get(at).matches("-v|--version")) {
        return List.of("compose", "version");
      }
      result.set(at, spellOut(spellOut(words.get(at), "-f", "--file"), "-p", "--project-name"));
      at += takesValue(result.get(at)) ? 2 : 1;
    }
    if (at < words.size()) {
      result.add(1, result.remove(at));
    }
    return result;
  }

  private static String spellOut(String word, String letter, String name) {
    return word.equals(letter) ? name : word.replaceFirst("^" + letter + "=?", name + "=");
  }

  private static boolean takesValue(String word) {
    return Stream.concat(PROJECT_FLAGS.stream(), ComposeCompatibility.globalFlags())
        .anyMatch(flag -> flag.display().equals(word) && flag.kind() != Flag.Kind.SWITCH);
  }

  /** Returns the project's flags, then a command's own, whose letters take precedence. */
  static List<Flag> flags(List<Flag> own) {
    return Stream.concat(
            PROJECT_FLAGS.stream()
                .map(flag ->
                    own.stream().anyMatch(other -> other.letter() == flag.letter())
                        ? flag.withLetter('\0')
                        : flag),
            own.stream())
        .toList();
  }

  static Flag timeoutFlag() {
    return Flag.value(
            "timeout", "seconds", "Time for a task to stop, instead of its stop_grace_period")
        .withLetter('t');
  }

  /** Selects services, and applies {@code --scale} and {@code --no-deps}. */
  void select(ProjectReader reader, List<String> services) {
    services.forEach(reader::service);
    if (flags.isDeclared("no-deps") && flags.on("no-deps")) {
      reader.withoutDependencies();
    }
    var _ =
        flags.values(
            "scale",
            text -> {
              TextSplitter.Pair pair = TextSplitter.pair(text);
              if (!pair.value().matches("\\d{1,9}")) {
                throw new InvalidValueException("SERVICE=REPLICAS, as in web=3", text);
              }
              return reader.scale(pair.key(), Integer.parseInt(pair.value()));
            });
  }

  ResolveImage pullPolicy() {
    return switch (flags.text("pull")) {
      case "always" -> ResolveImage.ALWAYS;
      case "never" -> ResolveImage.NEVER;
      default -> ResolveImage.CHANGED;
    };
  }

  /** Returns the working directory as the shell names it, which may be through a link. */
  Path directory() {
    Path here = Path.of("");
    try {
      Path named = Path.of(context.clientEnvironment().environment().getOrDefault("PWD", ""));
      return named.isAbsolute()
              && !named.equals(here.toAbsolutePath())
              && named.equals(named.normalize())
              && Files.isSameFile(named, here)
          ? named
          : here;
    } catch (IOException | InvalidPathException e) {
      return here;
    }
  }

  /** Reads the project without asking the swarm. */
  ComposeFile readLocally(Path directory, Consumer<ProjectReader> options) throws IOException {
    ProjectReader reader =
        ComposeFile.project(directory, inputs).variables(context.clientEnvironment().environment());
    for (String file : flags.all("file")) {
      var _ =
          file.equals("-")
              ? reader.file(context.clientEnvironment().in())
              : reader.file(Path.of(file));
    }
    flags.values("env-file", Path::of).forEach(reader::envFile);
    flags.all("profile").forEach(reader::profile);
    flags.value("project-directory", Path::of).ifPresent(reader::directory);
    if (flags.isDeclared("build") && flags.on("build")) {
      reader.rebuild(List.of());
    }
    options.accept(reader.name(flags.text("project-name")));
    return reader.read();
  }

  /**
   * Reads the project. If the working directory is a symbolic link, and the project is deployed
   * only under the name of the link's target, as earlier versions named it, that name is used.
   */
  ComposeFile read(Consumer<ProjectReader> options) throws IOException {
    if (!readsStream()) {
      context.api().connectInBackground();
    }
    ComposeFile file = readLocally(directory(), options);
    if (directory().equals(Path.of(""))) {
      return file;
    }
    String former;
    try {
      former = nameOf(readLocally(Path.of(""), options));
    } catch (IOException | ComposeError e) {
      return file;
    }
    if (former.equals(nameOf(file)) || exists(nameOf(file)) || !exists(former)) {
      return file;
    }
    context.warn(
        "Using project %1$s, which an earlier version named after the link's target. To keep it when the link changes, add \"name: '%1$s'\" to the Compose file."
            .formatted(former));
    return readLocally(directory(), options.andThen(reader -> reader.name(former)));
  }

  /**
   * Whether a Compose or env file is a pipe or standard input. The client must then not connect
   * yet: the pipe's writer, such as gpg, may be prompting on the terminal that ssh would use.
   */
  private boolean readsStream() {
    return Stream.concat(flags.all("file").stream(), flags.all("env-file").stream())
        .anyMatch(file -> !Files.isRegularFile(Path.of(file)));
  }

  /** Reads the project for a command that, given its name, also works without its files. */
  Optional<ComposeFile> readIfPresent() throws IOException {
    try {
      return Optional.of(read(_ -> {}));
    } catch (IOException | ComposeError e) {
      if (givenName().isEmpty()) {
        throw e;
      }
      if (e instanceof ComposeError || flags.hasAny("file", "env-file")) {
        context.warn("Continuing without the project's files: " + Printable.of(Reason.of(e)));
      }
      return Optional.empty();
    }
  }

  private boolean exists(String stack) throws IOException {
    return !fetcher(stack).all("services").isEmpty()
        || new RemoteProjectCluster(context, stack, flags, false)
            .volumes().getCopiesList().stream()
                .anyMatch(copy -> copy.getName().startsWith(stack + "_"));
  }

  static String nameOf(ComposeFile file) {
    return file.projectName().orElseThrow();
  }

  /** Returns the project's name. With {@code -p} or its variable, that needs no file. */
  String stack() throws IOException {
    String name = givenName();
    return name.isEmpty() ? nameOf(read(_ -> {})) : StackResourceFetcher.named(name).name();
  }

  /** Returns the name from {@code -p} or from the environment; empty if the files must say it. */
  private String givenName() {
    return flags.has("project-name")
        ? flags.text("project-name")
        : context.clientEnvironment().environment().getOrDefault("COMPOSE_PROJECT_NAME", "");
  }

  StackResourceFetcher fetcher(String stack) {
    return new StackResourceFetcher(context, new StackNamespace(stack));
  }

  /** Returns the deployed services with these short names, or else all, sorted by name. */
  List<Service> services(String stack, List<String> names) throws IOException {
    return servicesIn(fetcher(stack).all("services"), stack, names).stream()
        .map(json -> ServiceJsonMappings.SERVICE.readResponse(Service.class, json))
        .toList();
  }

  /** Like {@link #services}, for a response that lists the stack's services. */
  static List<JsonNode> servicesIn(JsonNode listed, String stack, List<String> names)
      throws IOException {
    Map<String, JsonNode> all = new TreeMap<>();
    listed.forEach(json -> all.put(Named.of(json).shortName(), json));
    for (String name : names) {
      if (!all.containsKey(name)) {
        throw new IOException(
            "project %s has no deployed service %s; run 'swarm compose up'".formatted(stack, name));
      }
    }
    return names.isEmpty()
        ? List.copyOf(all.values())
        : names.stream().distinct().map(all::get).toList();
  }

  static String nameOf(Service service) {
    return service.getSpec().getAnnotations().getName();
  }

  /** Returns the tasks of the services, including those that are marked for shutdown. */
  JsonNode tasks(String stack, List<Service> services) throws IOException {
    ObjectNode filters = Json.object();
    services.forEach(service -> CommandContext.filter(filters, "service", service.getId()));
    return services.isEmpty()
        ? Json.object().arrayNode()
        : context.api().get(tasksTarget(stack, filters, true));
  }

  RequestTarget tasksTarget(String stack, ObjectNode filters, boolean all) {
    if (!all) {
      CommandContext.filter(filters, "desired-state", "running");
      CommandContext.filter(filters, "desired-state", "ready");
    }
    return fetcher(stack).target("tasks", filters);
  }

  /** Applies {@link #timeoutFlag} to the next stop of the services' tasks. */
  void setStopTimeout(List<Service> services) throws IOException {
    Optional<Long> seconds = flags.value("timeout", NumberParser::uint);
    if (seconds.isPresent()) {
      setStopTimeout(services, seconds.get());
    }
  }

  void setStopTimeout(List<Service> services, long seconds) throws IOException {
    for (Service service : services) {
      RequestTarget target = RequestTarget.of("services", service.getId(), "stop-timeout");
      context.warn(context.api().post(target.with("t", Long.toString(seconds)), null));
    }
  }

  /** Edits a service's spec, and returns what to wait for. */
  ServiceWaiter.Watched edit(Service service, JsonSpecEditor.Edit<ServiceSpec.Builder> edit)
      throws IOException {
    var _ =
        new OptimisticSpecUpdater<>(
                "service " + nameOf(service),
                ServiceJsonMappings.SERVICE_SPEC,
                ServiceSpec::newBuilder,
                () -> context.service(service.getId()),
                edit,
                edited -> context.api().post(edited.updateTarget("services"), edited.spec()))
            .run(
                context,
                context.service(service.getId()),
                OptimisticSpecUpdater.ConflictPolicy.OVERRIDE);
    return ServiceWaiter.Watched.changed(
        service.getId(), nameOf(service), service.getMeta().getVersion().getIndex());
  }

  /** Runs another command of this client. */
  static int run(CommandContext context, Command command, List<String> words) throws IOException {
    CommandLineParser.ParsedArguments parsed =
        CommandLineParser.parse(command.flags(), command.flagsFirst(), words);
    return command.action().run(context, parsed.flags(), parsed.operands());
  }

  /** Returns a deploy's header for a command that lacks the flags of a deploy. */
  DeployRequest plainHeader(String stack) {
    ParsedFlags none =
        CommandLineParser.parse(StackDeployRequest.flags(), false, List.of()).flags();
    return StackDeployRequest.header(context, none, stack).build();
  }
}
