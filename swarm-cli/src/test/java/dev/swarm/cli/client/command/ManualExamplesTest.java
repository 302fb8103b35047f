package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.cli.client.command.compose.ComposeInvocation;
import dev.swarm.cli.client.command.flag.CommandLineParser;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.connection.context.EndpointSelector;
import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the commands and Compose files in the Markdown docs with the client's own parsers. */
class ManualExamplesTest {
  private static final Pattern BLOCK =
      Pattern.compile("(?m)^```\\w*\\n((?s:.*?))^```$|((?:^ {4}.*\\n)++)");
  private static final Pattern SPAN = Pattern.compile("`([^`]+)`");
  private static final String WORD = "(?:'[^']*'|\"[^\"]*\"|[^\\s'\"|&;<>#)])++";
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?m)(?:^ *|[$|&] |\\* root |quick/swarm/bin/|\\()swarm((?: +" + WORD + ")++)");
  private static final Pattern COMPOSE = Pattern.compile("(?m)^services:$");

  /** The pages whose files are for {@code compose up}; the others' are for {@code stack deploy}. */
  private static final List<String> PROJECT_PAGES =
      List.of("README.md", "tutorial.md", "compose.md", "ci.md", "hooks.md");

  private static final Map<String, String> CI_VARIABLES =
      Map.of(
          "DOMAIN",
          "shop.example.com",
          "BACKUP",
          "off",
          "DB_USER",
          "app",
          "DB_PASSWORD",
          "a",
          "DB_ADMIN_PASSWORD",
          "b");

  @TempDir Path directory;

  @ParameterizedTest
  @MethodSource("dev.swarm.cli.DocsTest#pages")
  void commandsAndTheirFlagsExist(Path page) throws IOException {
    assertEquals(List.of(), commandErrors(Files.readString(page)), page.toString());
  }

  @ParameterizedTest
  @MethodSource("dev.swarm.cli.DocsTest#pages")
  void composeExamplesAreValid(Path page) throws IOException {
    boolean project = PROJECT_PAGES.stream().anyMatch(page::endsWith);
    for (String yaml : composeFiles(Files.readString(page))) {
      assertDoesNotThrow(() -> validate(yaml, project), yaml);
    }
  }

  /** The image's VOLUME would become an anonymous volume, whose node every deploy then needs. */
  @Test
  void loginJobOfTheCiGuideKeepsNoData() throws IOException {
    String yaml = composeFiles(Files.readString(Path.of("../docs/guides/ci.md"))).getFirst();
    ServiceSpec login =
        read(yaml, true).toSpec("shop", true).getServicesList().stream()
            .map(StackService::getSpec)
            .filter(service -> service.getAnnotations().getName().equals("shop_login"))
            .findFirst()
            .orElseThrow();
    List<String> inMemory =
        login.getTask().getContainer().getMountsList().stream()
            .filter(mount -> mount.getType() == Mount.Type.TMPFS)
            .map(Mount::getTarget)
            .toList();
    assertEquals(List.of("/var/lib/postgresql"), inMemory);
  }

  @Test
  void exampleStackIsValid() throws IOException {
    assertValid(ComposeFile.read(List.of(Path.of("../docs/examples/web-stack.yml")), Map.of()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Run `swarm node\ndrain --wiat`.",
        "Run `stack deploy --prun`.",
        "    swarm node drian node3\n",
        "    $ echo x | swarm -H ssh://host secret create --lable a=b x -\n",
        "```\nswarm service create --schedule '0 3 * * *' \\\n  --mode job busybox\n```"
      })
  void mistakeInACommandIsFound(String text) {
    assertEquals(1, commandErrors(text).size());
  }

  @Test
  void mistakeInAComposeFileIsFound() {
    String yaml = composeFiles("    services:\n      web: {image: a, prots: []}\n").getFirst();
    assertThrows(ComposeError.class, () -> validate(yaml, false));
  }

  private void validate(String yaml, boolean project) throws IOException {
    assertValid(read(yaml, project));
  }

  private ComposeFile read(String yaml, boolean project) throws IOException {
    // The local files that the guides create.
    Files.writeString(directory.resolve("password"), "secret");
    Files.writeString(directory.resolve("Dockerfile"), "FROM scratch");
    Files.writeString(directory.resolve("login.sql"), "");
    Files.writeString(
        Files.createDirectories(directory.resolve("site")).resolve("index.html"), "hi");
    Path file = Files.writeString(directory.resolve("compose.yaml"), yaml);
    return project
        ? ComposeFile.project(directory).name("shop").variables(CI_VARIABLES).read()
        : ComposeFile.read(List.of(file), Map.of());
  }

  private static void assertValid(ComposeFile file) {
    assertFalse(file.toSpec("shop", true).getServicesList().isEmpty());
    assertEquals(List.of(), file.warnings());
  }

  private static List<String> composeFiles(String text) {
    return blocks(text).filter(COMPOSE.asPredicate()).toList();
  }

  private static Stream<String> blocks(String text) {
    return BLOCK
        .matcher(text)
        .results()
        .map(block -> block.group(block.group(1) == null ? 2 : 1).stripTrailing().stripIndent());
  }

  private static List<String> commandErrors(String text) {
    Stream<String> spans =
        SPAN.matcher(BLOCK.matcher(text).replaceAll(""))
            .results()
            .map(span -> span.group(1).replace('\n', ' '))
            .map(span -> omitsExecutable(span) ? "swarm " + span : span);
    return Stream.concat(
            blocks(text).flatMap(block -> errors(block.replace("\\\n", " "))),
            // A sentence may name a flag without its value.
            spans.flatMap(span -> errors(span)).filter(error -> !error.endsWith("needs a value")))
        .toList();
  }

  private static boolean omitsExecutable(String span) {
    return span.contains(" --") && find(words(span)).isPresent();
  }

  private static Stream<String> errors(String code) {
    return COMMAND
        .matcher(code)
        .results()
        .flatMap(
            line -> error(words(line.group(1))).map(why -> line.group() + ": " + why).stream());
  }

  private static List<String> words(String line) {
    return Pattern.compile(WORD)
        .matcher(line)
        .results()
        .map(word -> word.group().replaceAll("['\"]", ""))
        .toList();
  }

  private static Optional<String> error(List<String> line) {
    try {
      List<String> typed = CommandLineParser.parse(EndpointSelector.FLAGS, true, line).operands();
      List<String> words =
          typed.indexOf("compose") == 0 ? ComposeInvocation.subcommandFirst(typed) : typed;
      if (words.isEmpty()
          || words.getFirst().equals("[OPTIONS]")
          || CommandCatalog.GROUPS.contains(String.join(" ", words))) {
        return Optional.empty();
      }
      Command command = find(words).orElseThrow(() -> UsageError.conflict("unknown command"));
      List<String> arguments = words.subList(CommandCatalog.length(words), words.size());
      CommandLineParser.parse(command.flags(), command.flagsFirst(), arguments);
      return Optional.empty();
    } catch (UsageError e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private static Optional<Command> find(List<String> words) {
    String path = String.join(" ", words.subList(0, CommandCatalog.length(words)));
    return CommandCatalog.find(path).or(() -> ServerCommandHelpCatalog.find(path));
  }
}
