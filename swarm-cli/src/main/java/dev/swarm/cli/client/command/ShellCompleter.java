package dev.swarm.cli.client.command;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.secret.SecretOrConfigKind;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.context.EndpointSelector;
import dev.swarm.cli.json.ApiViews.Named;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.operation.deploy.StackNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Computes shell completion candidates: commands, flags, flag values and object names. */
final class ShellCompleter {
  private enum ObjectType {
    NODE("nodes"),
    SERVICE("services"),
    SECRET("secrets"),
    CONFIG("configs"),
    NETWORK("networks"),
    STACK("services");

    private final String collection;

    ObjectType(String collection) {
      this.collection = collection;
    }

    RequestTarget all() {
      return this == CONFIG ? SecretOrConfigKind.CONFIG.all() : RequestTarget.of(collection);
    }
  }

  interface ObjectFetcher {
    JsonNode get(RequestTarget requestTarget) throws IOException;
  }

  /** Flags whose value is the name of a swarm object. */
  private static final Map<String, ObjectType> FLAGS =
      Map.of(
          "secret", ObjectType.SECRET,
          "secret-add", ObjectType.SECRET,
          "secret-rm", ObjectType.SECRET,
          "config", ObjectType.CONFIG,
          "config-add", ObjectType.CONFIG,
          "config-rm", ObjectType.CONFIG,
          "network", ObjectType.NETWORK,
          "network-add", ObjectType.NETWORK,
          "network-rm", ObjectType.NETWORK,
          "node", ObjectType.NODE);

  /** Subcommands whose operands are not names of existing objects. */
  private static final List<String> NO_OBJECT_OPERANDS = List.of("add", "create", "ls", "prune");

  private final ObjectFetcher objectFetcher;

  ShellCompleter(ObjectFetcher objectFetcher) {
    this.objectFetcher = objectFetcher;
  }

  /**
   * Returns the completions of the last word.
   *
   * @param words the command line up to the cursor, without the executable and the global flags;
   *     the last word may be empty
   */
  List<String> of(List<String> words) {
    String last = words.isEmpty() ? "" : words.getLast();
    List<String> before = words.isEmpty() ? words : words.subList(0, words.size() - 1);
    return candidates(before, last).filter(word -> word.startsWith(last)).toList();
  }

  private Stream<String> candidates(List<String> before, String last) {
    if (before.isEmpty()) {
      return last.startsWith("-")
          ? Stream.concat(
                  EndpointSelector.FLAGS.stream().map(Flag::display),
                  Stream.of("--help", "--version"))
              .sorted()
          : top();
    }
    String first = before.getFirst();
    boolean group = CommandCatalog.GROUPS.contains(first);
    if (group && before.size() == 1) {
      return last.startsWith("-") ? Stream.of("--help") : inGroup(first);
    }
    int length = CommandCatalog.length(before);
    String path = String.join(" ", before.subList(0, length));
    return CommandCatalog.find(path).or(() -> ServerCommandHelpCatalog.find(path)).stream()
        .flatMap(command -> within(command, before.subList(length, before.size()), last));
  }

  private static Stream<String> top() {
    return Stream.concat(
            Stream.of("daemon", "dashboard", "demo"),
            Stream.concat(
                CommandCatalog.PATHS.stream().filter(path -> path.indexOf(' ') < 0),
                CommandCatalog.GROUPS.stream()))
        .sorted();
  }

  private static Stream<String> inGroup(String group) {
    return CommandCatalog.subcommands(group).stream();
  }

  private Stream<String> within(Command command, List<String> before, String last) {
    int equals = last.indexOf('=');
    if (last.startsWith("--") && equals > 0) {
      String flag = last.substring(0, equals + 1);
      return flag(command, flag.substring(0, equals)).stream()
          .flatMap(this::values)
          .map(value -> flag + value);
    }
    Optional<Flag> open = before.isEmpty() ? Optional.empty() : flag(command, before.getLast());
    if (open.filter(flag -> flag.kind() != Flag.Kind.SWITCH).isPresent()) {
      return values(open.get());
    }
    if (last.startsWith("-")) {
      return Stream.concat(
          command.flags().stream().map(flag -> "--" + flag.name()), Stream.of("--help", "--host"));
    }
    if (command.path().equals("volume move") && hasOperand(command, before)) {
      return names(ObjectType.NODE);
    }
    boolean secondIsNoObject =
        command.path().equals("exec")
            || command.path().equals("port-forward")
            || command.operands().endsWith(" file|-")
            || command.operands().endsWith(" [REVISION]");
    return secondIsNoObject && hasOperand(command, before) ? Stream.empty() : operands(command);
  }

  private static boolean hasOperand(Command command, List<String> words) {
    boolean isFlagValue = false;
    for (String word : words) {
      if (!isFlagValue && !word.startsWith("-")) {
        return true;
      }
      isFlagValue = flag(command, word).filter(flag -> flag.kind() != Flag.Kind.SWITCH).isPresent();
    }
    return false;
  }

  private static Optional<Flag> flag(Command command, String word) {
    return command.flags().stream()
        .filter(flag ->
            word.equals("--" + flag.name())
                || (flag.letter() != '\0' && word.equals("-" + flag.letter())))
        .findFirst();
  }

  private Stream<String> values(Flag flag) {
    if (flag.label().equals("service=replicas")) {
      return names(ObjectType.SERVICE).map(name -> name + "=");
    }
    if (flag.label().equals("service") || flag.name().startsWith("conflicts")) {
      return names(ObjectType.SERVICE);
    }
    if (flag.label().equals("map")) {
      return Stream.empty();
    }
    ObjectType objectType = flag.label().equals("node") ? ObjectType.NODE : FLAGS.get(flag.name());
    return objectType == null ? flag.choices().stream() : names(objectType);
  }

  private Stream<String> operands(Command command) {
    if (command.path().equals("rebalance")) {
      return names(ObjectType.SERVICE);
    }
    if (command.path().equals("service scale")) {
      return names(ObjectType.SERVICE).map(name -> name + "=");
    }
    if (command.path().equals("exec") || command.path().equals("port-forward")) {
      return names(ObjectType.SERVICE);
    }
    if (command.operands().startsWith("(")) {
      return Stream.concat(
          Stream.of(command.operands().replaceAll("[()]", "").split("\\|")),
          CommandCatalog.subcommands(command.path()).stream());
    }
    String[] words = command.path().split(" ");
    if (words.length < 2 || NO_OBJECT_OPERANDS.contains(words[1])) {
      return Stream.empty();
    }
    return switch (words[0]) {
      case "node" -> Stream.concat(Stream.of("self"), names(ObjectType.NODE));
      case "service" -> names(ObjectType.SERVICE);
      case "secret" -> names(ObjectType.SECRET);
      case "config" -> names(ObjectType.CONFIG);
      case "network" -> names(ObjectType.NETWORK);
      case "volume" ->
          switch (words[1]) {
            case "update" -> clusterVolumeNames();
            case "inspect", "rm" -> Stream.concat(volumeNames(), clusterVolumeNames()).distinct();
            default -> volumeNames();
          };
      case "stack" -> command.maxOperands() == 0 ? Stream.empty() : names(ObjectType.STACK);
      default -> Stream.empty();
    };
  }

  /** Returns the objects' names, or none if the request fails: a shell cannot show the error. */
  private Stream<String> names(ObjectType objectType) {
    List<String> names = new ArrayList<>();
    try {
      objectFetcher
          .get(objectType.all())
          .forEach(each -> names.add(name(objectType, Named.of(each))));
    } catch (IOException e) {
      return Stream.empty();
    }
    return new TreeSet<>(names).stream().filter(name -> !name.isEmpty());
  }

  private Stream<String> volumeNames() {
    return volumes(RequestTarget.of("swarm", "volumes"))
        .map(each -> Named.of(each).name())
        .distinct();
  }

  private Stream<String> clusterVolumeNames() {
    return volumes(RequestTarget.of("volumes").with("cluster", "1"))
        .filter(volume -> volume.hasNonNull("ClusterVolume"))
        .map(volume -> Named.of(volume).name());
  }

  private Stream<JsonNode> volumes(RequestTarget target) {
    try {
      return objectFetcher.get(target).path("Volumes").valueStream();
    } catch (IOException e) {
      return Stream.empty();
    }
  }

  private static String name(ObjectType objectType, Named object) {
    return switch (objectType) {
      case NODE -> object.description().hostname();
      case NETWORK -> object.name();
      case STACK -> object.spec().labels().getOrDefault(StackNamespace.LABEL, "");
      case SERVICE, SECRET, CONFIG -> object.spec().name();
    };
  }
}
