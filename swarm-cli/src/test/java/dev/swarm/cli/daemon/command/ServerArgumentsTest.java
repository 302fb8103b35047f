package dev.swarm.cli.daemon.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.swarm.cli.config.ServerCommand;
import dev.swarm.cli.terminal.InvalidFlagException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Version 0.1.0 reads these lines in the same way, except that its daemon rejects any value for a
 * switch, quotes after {@code --flag=}, and files with a byte order mark.
 */
class ServerArgumentsTest {
  @TempDir Path directory;

  private static ServerArguments parse(String line) {
    List<String> words = List.of(line.replace("\"\"", "").split(" ", -1));
    return ServerArguments.parse(
        ServerCommand.valueOf(words.getFirst()), words.subList(1, words.size()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          DAEMON --hostname a | {hostname=[a]}
          DAEMON --hostname=a=b | {hostname=[a=b]}
          DAEMON --hostname= --no-exec | {hostname=[], no-exec=[true]}
          DAEMON --hostname "" | {hostname=[]}
          DAEMON --hostname "a" | {hostname=["a"]}
          DAEMON --hostname ${HOME} | {hostname=[${HOME}]}
          DAEMON --hostname - | {hostname=[-]}
          DAEMON --hostname -x | {hostname=[-x]}
          DAEMON --hostname --bogus | {hostname=[--bogus]}
          DAEMON --hostname @ | {hostname=[@]}
          DAEMON --hostname @@pom.xml | {hostname=[@pom.xml]}
          DAEMON --hostname=@pom.xml | {hostname=[@pom.xml]}
          DAEMON --hostname @missing | {hostname=[@missing]}
          DAEMON -H a -Hb -H=c --host d,e | {host=[a, b, c, d,e]}
          DAEMON -lDEBUG | {log-level=[DEBUG]}
          DAEMON --runtime= --log-level= | {runtime=[], log-level=[]}
          DAEMON --no-exec -- | {no-exec=[true]}
          DAEMON --no-exec=tRuE | {no-exec=[true]}
          DAEMON --no-exec=false | {no-exec=[false]}
          DEMO --keep= | {keep=[false]}
          DASHBOARD -cprod --port=+80 | {context=[prod], port=[+80]}
          DEMO --keep=FALSE --engine | {keep=[false], engine=[true]}
          """)
  void acceptedLineGivesItsValues(String line, String values) {
    assertEquals(values, parse(line).flags().toString());
    assertEquals(List.of(), parse(line).operands());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          DAEMON --hostname --no-exec | --hostname needs a value
          DAEMON --hostname --data-dir=a | --hostname needs a value
          DAEMON --hostname -ldebug | --hostname needs a value
          DAEMON --hostname -- | --hostname needs a value
          DAEMON -H | --host needs a value
          DAEMON --data-dir a --data-dir b | --data-dir can be given only once
          DAEMON --no-exec --no-exec | --no-exec can be given only once
          DAEMON --no-exec=yes | --no-exec does not take "yes"
          DAEMON --tlsverify= | --tlsverify does not take ""
          DAEMON --data a | unknown flag: --data. Did you mean --data-dir?
          DEMO --port 0x50 | --port does not take "0x50"
          DEMO --port 65536 | --port must be a number from 1 to 65535, not 65536
          """)
  void rejectedLineNamesTheFlag(String line, String message) {
    assertEquals(
        message, assertThrows(InvalidFlagException.class, () -> parse(line).port()).getMessage());
  }

  static List<Arguments> files() {
    return List.of(
        arguments("", List.of()),
        arguments("a\t-1.5\r\n\n/b//c é日", List.of("a", "-1.5", "/b//c", "é日")),
        arguments("# a\nb # c\nd#e\n'#f'", List.of("b", "d", "#f")),
        arguments("\"a 'b'\" 'c \"d\"' ''", List.of("a 'b'", "c \"d\"", "")),
        arguments("a\\tb 'a\\tb\\\\\\101'", List.of("a\\tb", "a\tb\\A")),
        arguments("--a=\"b c\"", List.of("--a=b c")),
        arguments("-a='@@b' --c='' --d'e'", List.of("-a=@@b", "--c=", "--d", "e")),
        arguments("--a= '--b' --c=# d\r'--e'", List.of("--a=", "--b", "--c=", "--e")),
        arguments("'a b\nc", List.of("a b", "c")),
        arguments("'a\\\r\nb'", List.of("a\nb")),
        arguments("@@a @ @missing", List.of("@a", "@", "@missing")));
  }

  @ParameterizedTest
  @MethodSource("files")
  void argumentFileIsSplitIntoWords(String text, List<String> words) throws IOException {
    Path file = Files.writeString(directory.resolve("file"), text);
    assertEquals(words, ArgumentFiles.expand(List.of("@" + file)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void byteOrderMarkSelectsTheEncoding(String encoding) throws IOException {
    Path file = Files.write(directory.resolve("file"), "\uFEFF--a é\r\n".getBytes(encoding));
    assertEquals(List.of("--a", "é"), ArgumentFiles.expand(List.of("@" + file)));
  }

  @Test
  void malformedTextIsAcceptedOnlyInComments() throws IOException {
    Path file = Files.writeString(directory.resolve("file"), "# café\n--a", ISO_8859_1);
    List<String> line = List.of("@" + file);
    assertEquals(List.of("--a"), ArgumentFiles.expand(line));
    Files.writeString(file, "--a\n/café\n", ISO_8859_1);
    assertEquals(
        "cannot read arguments from @%s: the file is not UTF-8 text (line 2); save it as UTF-8"
            .formatted(file),
        assertThrows(InvalidFlagException.class, () -> ArgumentFiles.expand(line)).getMessage());
  }

  @Test
  void filesThatIncludeEachOtherAreReadOncePerArgument() throws IOException {
    Path outer = directory.resolve("outer");
    Path inner = Files.writeString(directory.resolve("inner"), "b '@" + outer + "'");
    Files.writeString(outer, "a '@" + inner + "' c");
    assertEquals(
        List.of("a", "b", "c", "b", "a", "c"),
        ArgumentFiles.expand(List.of("@" + outer, "@" + inner)));
  }
}
