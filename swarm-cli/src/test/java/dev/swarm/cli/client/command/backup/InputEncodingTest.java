package dev.swarm.cli.client.command.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.client.command.cluster.SwarmSpecFlags;
import dev.swarm.cli.client.command.framework.KeyReader;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class InputEncodingTest {
  private static final String MARK = "\uFEFF";
  private static final String SERVICE = "services:\n  a:\n    image: x\n";

  @TempDir private Path folder;

  private CommandRunner client() {
    return new CommandRunner(
        folder, _ -> FakeDaemon.ok("{'ID':'id','Swarm':{'LocalNodeState':'locked'}}"));
  }

  private Outcome config(String yaml) throws IOException {
    return client().withStdin(yaml).run("stack", "config", "-c", "-");
  }

  private Path windowsFile(String name, String text, Charset charset) throws IOException {
    return Files.writeString(folder.resolve(name), MARK + text.replace("\n", "\r\n"), charset);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void composeAndEnvFilesSavedOnWindowsKeepTheirValues(Charset charset) throws IOException {
    Path variables = windowsFile("a.env", "A=pässwörd\nB=2\n", charset);
    Path file = windowsFile("c.yml", SERVICE + "    env_file: a.env\n    user: é\n", charset);

    assertEquals(
        config(SERVICE + "    environment: [A=pässwörd, B=2]\n    user: é\n").out(),
        client().run("stack", "config", "-c", file.toString()).out());
    String sent = create("--env-file", variables.toString()).changes();
    assertTrue(sent.contains("\"Env\":[\"A=pässwörd\",\"B=2\"]"), sent);
  }

  @Test
  void concatenatedEnvFilesWithByteOrderMarksAreRejected() throws IOException {
    Path file = Files.writeString(folder.resolve("a.env"), MARK + "A=1\n" + MARK + "B=2\n");

    Outcome outcome = create("--env-file", file.toString());

    assertTrue(
        outcome.err().contains(file + " has an extra byte order mark on line 2"), outcome.err());
    assertEquals("", outcome.changes());
  }

  @Test
  void latin1EnvFileIsRejectedWithTheLineNumber() throws IOException {
    Path file = Files.writeString(folder.resolve("a.env"), "A=1\nB=ä\n", ISO_8859_1);

    Outcome outcome = create("--env-file", file.toString());

    assertTrue(outcome.err().contains(file + " is not UTF-8 text (line 2)"), outcome.err());
    assertEquals("", outcome.changes());
  }

  private Outcome create(String flag, String value) throws IOException {
    return client().run("service", "create", "-d", "--no-resolve-image", flag, value, "x");
  }

  @ParameterizedTest
  @ValueSource(strings = {"secret", "config"})
  void secretsAndConfigsStayByteExact(String kind) throws IOException {
    Path file = windowsFile("data", "\npässwörd\n", UTF_16LE);

    String sent = client().run(kind, "create", "name", file.toString()).changes();

    assertTrue(sent.contains(Base64.getEncoder().encodeToString(Files.readAllBytes(file))), sent);
  }

  @Test
  void keyInputIgnoresLeadingByteOrderMarkAndBlankLines() throws IOException {
    assertEquals(
        "POST /swarm/unlock {\"UnlockKey\":\"SWMKEY-1-k\"}",
        client().withStdin(MARK + "\r\n\r\nSWMKEY-1-k\r\n").run("unlock").changes());
    assertEquals("key", KeyReader.read(windowsFile("key", "\n key \n", UTF_16LE)));
    assertEquals(
        "-----BEGIN X-----\r\n",
        SwarmSpecFlags.pem(windowsFile("pem", "-----BEGIN X-----\n", UTF_16LE).toString()));
  }

  static Stream<Arguments> equivalentFiles() {
    String command = SERVICE + "    command: [a, b]\n";
    return Stream.of(
        Arguments.of(SERVICE + "---\n", SERVICE),
        Arguments.of("---\n---\n" + SERVICE + "...\n---\n# end\n", SERVICE),
        Arguments.of("services:\t\n  a:\t# c\n\t\n\t# c\n    image:\t\t'x'\t\n\t", SERVICE),
        Arguments.of("# 🐳🐳\nservices:\r\n  a: &x\t\r\n    image\t: !!str\tx\r\n", SERVICE),
        Arguments.of(SERVICE + "    command:\t[a,\t\tb\t]\n", command),
        Arguments.of(SERVICE + "    command:\n    -\ta\n    -\tb\n", command),
        Arguments.of("{\n\t\"services\": {\n\t\t\"a\": {\"image\":\t\"x\"}\n\t}\n}", SERVICE),
        Arguments.of(
            SERVICE + "    command:\t[a\tb, 'c:\td',\t\"e\t\"]\n",
            SERVICE + "    command: [\"a\\tb\", \"c:\\td\", \"e\\t\"]\n"),
        Arguments.of(
            SERVICE + "    user:\t|\t# c\n      \ta:\tb\n      #\tc\n      \td\n    tty:\ttrue\n",
            SERVICE + "    user: \"\\ta:\\tb\\n#\\tc\\n\\td\\n\"\n    tty: true\n"));
  }

  @ParameterizedTest
  @MethodSource("equivalentFiles")
  void composeFileWithTabsOrEmptyDocumentsParsesLikePlainFile(String saved, String plain)
      throws IOException {
    Outcome outcome = config(saved);

    assertEquals(0, outcome.code(), outcome.err());
    assertEquals(config(plain).out(), outcome.out());
  }

  @Test
  void longEmojiValueInComposeFileIsPreserved() throws IOException {
    for (int padding : List.of(0, 1)) {
      String value = "x".repeat(padding) + "🐳".repeat(1100);

      Outcome outcome = config(SERVICE + "    user: " + value + "\n");

      assertTrue(outcome.out().contains(value), outcome.err());
    }
  }

  /** The expected values are those of {@code docker stack config}. */
  @ParameterizedTest
  @CsvSource({
    "12e4567, 12e4567",
    "1e999999999, 1e999999999",
    "1e99999999999999, 1e99999999999999",
    "12e45, 1.2e+46",
    "1e3, 1000",
    "1e-999, 0",
    "1.10, 1.1",
    "1.5, 1.5",
    "-0.0, -0",
    "0.0001, 0.0001",
    "0.00001, 1e-05",
    "1234567.5, 1.2345675e+06",
    "0755, 493",
    "42, 42"
  })
  void unquotedNumbersAreReadAsByDockerWithAWarningIfTheyChange(String written, String stored)
      throws IOException {
    String variable = SERVICE + "    environment:\n      N: ";

    Outcome outcome = config(variable + written);

    assertEquals(config(variable + "'" + stored + "'").out(), outcome.out());
    String err =
        client().withStdin(variable + written).run("stack", "deploy", "-c", "-", "s").err();
    assertEquals(
        !written.equals(stored),
        err.startsWith("stdin:5:10: services.a.environment.N: this unquoted value"),
        err);
  }

  static Stream<Arguments> invalidFiles() {
    String deep = "nested more than 64 levels deep";
    return Stream.of(
        Arguments.of(SERVICE + "x-a: " + "[".repeat(20_000) + "]".repeat(20_000), deep),
        Arguments.of(SERVICE + "x-a: " + "{a: ".repeat(20_000), deep),
        Arguments.of(SERVICE + "x-a:\n" + "- ".repeat(20_000), deep),
        Arguments.of(SERVICE + "x-a: &a {<<: *a}", "check for a YAML alias that refers to itself"),
        Arguments.of("services:\n\ta:\n\t\timage: x\n", "stdin:2:1: not valid YAML"),
        Arguments.of(SERVICE + "\tuser: b\n", "indent line 4 with spaces"),
        Arguments.of("services:\n  a:\n\timage: x\n    user: b\n", "indent line 3 with spaces"),
        Arguments.of("version:\u00A03\n" + SERVICE, "no-break space on line 1"),
        Arguments.of(SERVICE + "    user: a\u001b", "stdin:4:12: not valid YAML: remove the"),
        Arguments.of(SERVICE + "    user: \"\\UFFFFFFFF\"", "not valid YAML"),
        Arguments.of(SERVICE + "    env_file: \"a\\0\"", "contains a NUL character"),
        Arguments.of(
            SERVICE + "    deploy: {resources: {limits: {cpus: 1e99999999}}}", "a number of CPUs"),
        Arguments.of(
            SERVICE + "    deploy: {update_config: {max_failure_ratio: 1e999999999}}", "a ratio"),
        Arguments.of(SERVICE + "    env_file: " + "a.".repeat(10_000), "a.a.a."),
        Arguments.of("---\n", "the file is empty"));
  }

  @ParameterizedTest(name = "{index}: {1}")
  @MethodSource("invalidFiles")
  void invalidComposeFileProducesAOneLineError(String yaml, String message) throws IOException {
    Outcome outcome = config(yaml);

    assertNotEquals(0, outcome.code());
    assertTrue(outcome.err().contains(message), outcome.err());
    assertEquals(1, outcome.err().lines().count(), outcome.err());
  }
}
