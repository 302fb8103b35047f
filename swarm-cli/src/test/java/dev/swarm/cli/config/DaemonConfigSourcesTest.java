package dev.swarm.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DaemonConfigSourcesTest {
  @TempDir Path folder;

  private DaemonSettings read(
      Map<String, String> environment, Map<DaemonOption, DaemonOptionValue> flags)
      throws ConfigError {
    return new DaemonConfigSources(folder.resolve("daemon.yaml"), false, environment, flags).read();
  }

  private void file(String name, String text) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private String line(DaemonSettings daemonSettings, DaemonOption option) {
    return daemonSettings
        .toYaml()
        .lines()
        .filter(line -> line.startsWith(option.key() + ": "))
        .collect(Collectors.joining())
        .replaceAll(" +# ", " # ")
        .replace(folder + "/", "");
  }

  @Test
  void flagsOverrideEnvironmentWhichOverridesFiles() throws Exception {
    DaemonOption level = DaemonOption.LOG_LEVEL;
    assertEquals("log-level: info # built in", line(read(Map.of(), Map.of()), level));
    file("daemon.yaml", "# ours\nlog-level: debug\n");
    assertEquals("log-level: debug # daemon.yaml:2", line(read(Map.of(), Map.of()), level));
    file("daemon.d/20-b.yaml", "log-level: warn\n");
    file("daemon.d/10-a.yaml", "log-level: error\n");
    file("daemon.d/notes.txt", "not read");
    assertEquals("log-level: warn # daemon.d/20-b.yaml:1", line(read(Map.of(), Map.of()), level));
    Map<String, String> environment = Map.of("SWARM_LOG_LEVEL", "info");
    assertEquals("log-level: info # SWARM_LOG_LEVEL", line(read(environment, Map.of()), level));
    Map<DaemonOption, DaemonOptionValue> flags =
        Map.of(level, new DaemonOptionValue(List.of("debug"), DaemonOptionValue.COMMAND_LINE));
    assertEquals("log-level: debug # command line", line(read(environment, flags), level));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "log-levle: debug | :1: unknown option \"log-levle\"; the closest match is \"log-level\"",
        "Engine: none | the closest match is \"engine\"",
        "tlsverify: perhaps | :1: \"tlsverify\" must be true or false, not perhaps",
        "hostname: | :1: \"hostname\" requires a value; remove the line to leave it unset",
        "hostname: [a, b] | :1: \"hostname\" requires a value",
        "host: {a: b} | :1: \"host\" requires a value or a list",
        "host: [[a]] | :1: \"host\" must be a string",
        "hostname | expected a mapping of options",
        "'a: b: c' | :1: not valid YAML",
        "[data-dir]: x | unknown option",
      })
  void configErrorIncludesFileAndLine(String text, String words) throws IOException {
    file("daemon.yaml", text + "\n");
    ConfigError wrong = assertThrows(ConfigError.class, () -> read(Map.of(), Map.of()));
    assertTrue(
        wrong.problems().getFirst().startsWith(folder + "/daemon.yaml:1: "), wrong::getMessage);
    assertTrue(wrong.problems().getFirst().contains(words), wrong::getMessage);
    assertEquals(1, wrong.problems().size());
  }

  @ParameterizedTest
  @CsvSource({"True, true", "TRUE, true", "yes, true", "On, true", "False, false", "no, false"})
  void switchesAcceptEverySpellingOfABoolean(String word, boolean on) throws Exception {
    file("daemon.yaml", "tlsverify: " + word + "\n");
    assertEquals(on, read(Map.of(), Map.of()).isOn(DaemonOption.TLS_VERIFY));
  }

  @Test
  void utf16FileWithTabsEmojiAndTrailingDocumentMarkerIsRead() throws Exception {
    String text = "\uFEFF#" + "🐳".repeat(600) + "\r\nlog-level:\tdebug\r\n---\r\n";
    Files.writeString(folder.resolve("daemon.yaml"), text, StandardCharsets.UTF_16LE);
    assertEquals("debug", read(Map.of(), Map.of()).text(DaemonOption.LOG_LEVEL));
  }

  @Test
  void tooDeepNestingIsRejectedAndErrorStatesTheDepthLimit() throws IOException {
    file("daemon.yaml", "host: " + "[".repeat(20_000));
    ConfigError wrong = assertThrows(ConfigError.class, () -> read(Map.of(), Map.of()));
    assertTrue(wrong.problems().getFirst().endsWith("64 levels deep"), wrong::getMessage);
  }

  @Test
  void allConfigErrorsAreReportedTogether() throws IOException {
    file("daemon.yaml", "a: 1\nengine: none\nengine: none\n");
    file("daemon.d/x.yaml", "insecure-tcp: 7\n");
    ConfigError wrong =
        assertThrows(
            ConfigError.class, () -> read(Map.of("SWARM_INSECURE_TCP", "perhaps"), Map.of()));
    assertEquals(4, wrong.problems().size(), wrong::getMessage);
    assertTrue(wrong.problems().toString().contains("already set at " + folder + "/daemon.yaml:2"));
  }

  @Test
  void explicitConfigFileMustExistAndBeUtf8() throws IOException {
    Path file = folder.resolve("other.yaml");
    DaemonConfigSources sources = new DaemonConfigSources(file, true, Map.of(), Map.of());
    assertTrue(problem(sources).startsWith(file.toString()));
    Files.write(file, "hostname: é".getBytes(StandardCharsets.ISO_8859_1));
    assertTrue(problem(sources).contains("UTF-8"));
  }

  private static String problem(DaemonConfigSources sources) {
    return assertThrows(ConfigError.class, sources::read).problems().getFirst();
  }

  @Test
  void environmentListsAreSplitAndMisspelledNamesReported() throws Exception {
    Map<String, String> environment =
        Map.of(
            "SWARM_DAEMON_HOST", "unix:///a  tcp://127.0.0.1:1",
            "SWARM_HOST", "unix:///the/clients",
            "SWARM_HOSTNAME", "",
            "SWARM_DATADIR", "/x",
            "SWARM_TOKEN", "somebody's own");
    DaemonSettings daemonSettings = read(environment, Map.of());
    assertEquals(List.of("unix:///a", "tcp://127.0.0.1:1"), daemonSettings.list(DaemonOption.HOST));
    assertEquals("", daemonSettings.text(DaemonOption.HOSTNAME));
    assertEquals(
        List.of("SWARM_DATADIR is not a known option and is ignored; did you mean SWARM_DATA_DIR?"),
        DaemonSettings.misspelt(environment.keySet()));
    assertEquals(List.of(), DaemonSettings.misspelt(Set.of("PATH", "SWARM_DATA_DIR")));
  }
}
