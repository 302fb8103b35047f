package dev.swarm.cli.client.command.flag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextSplitter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FlagParsingTest {
  private static final List<Flag> FLAGS =
      List.of(
          Flag.toggle("detach", "").withLetter('d'),
          Flag.toggle("quiet", "").withLetter('q'),
          Flag.value("name", "string", ""),
          Flag.list("env", "list", "").withLetter('e'));

  private static CommandLineParser.ParsedArguments parse(boolean flagsFirst, String... words) {
    return CommandLineParser.parse(FLAGS, flagsFirst, List.of(words));
  }

  @Test
  void shortLongAndCombinedFlagsAreParsed() {
    CommandLineParser.ParsedArguments parsedArguments =
        parse(
            false,
            "-dq",
            "a",
            "--name",
            "x",
            "-eA=1",
            "-e",
            "B=2",
            "--env=C=3",
            "-e=D=4",
            "b",
            "--name=y");
    assertTrue(parsedArguments.flags().on("detach") && parsedArguments.flags().on("quiet"));
    assertEquals("y", parsedArguments.flags().text("name"));
    assertEquals(List.of("A=1", "B=2", "C=3", "D=4"), parsedArguments.flags().all("env"));
    assertEquals(List.of("a", "b"), parsedArguments.operands());
  }

  @Test
  void flagsFirstModeStopsParsingAtTheFirstOperand() {
    CommandLineParser.ParsedArguments parsedArguments =
        parse(true, "-d", "nginx", "-q", "--", "--name", "x");
    assertEquals(List.of("nginx", "-q", "--", "--name", "x"), parsedArguments.operands());
    assertFalse(parsedArguments.flags().has("quiet"));
  }

  @Test
  void doubleDashEndsFlagParsing() {
    assertEquals(List.of("-d", "-"), parse(false, "--", "-d", "-").operands());
    assertEquals(List.of("-"), parse(false, "-").operands());
  }

  @Test
  void flagValueMayStartWithADash() {
    assertEquals("-d", parse(false, "--name", "-d").flags().text("name"));
    assertEquals("", parse(false, "--name=").flags().text("name"));
  }

  @Test
  void switchesAcceptExplicitBooleanValues() {
    CommandLineParser.ParsedArguments parsedArguments = parse(false, "--detach=false", "-q=1");
    assertTrue(parsedArguments.flags().has("detach"));
    assertFalse(parsedArguments.flags().on("detach"));
    assertTrue(parsedArguments.flags().on("quiet"));
  }

  @Test
  void helpFlagRequestsHelpUnlessItIsParsedAsAnOperand() {
    assertTrue(parse(false, "x", "--help").help());
    assertTrue(parse(false, "-h").help());
    assertFalse(parse(true, "x", "--help").help());
  }

  @ParameterizedTest
  @CsvSource({
    "--foo=1, unknown flag: --foo",
    "-dx, unknown flag: -x in -dx",
    "--name, --name needs a value",
    "-e, --env needs a value",
    "--detach=maybe, '--detach takes true or false, not \"maybe\"'"
  })
  void malformedFlagIsReportedWithExitCode125(String word, String message) {
    UsageError e = assertThrows(UsageError.class, () -> parse(false, word));
    assertEquals(message, e.getMessage());
    assertEquals(125, e.exitCode());
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0", "1s, 1000000000", "1h30m, 5400000000000", "1.5s, 1500000000", "300ms, 300000000",
    "2us, 2000", "7ns, 7", "-0s, 0", ".5s, 500000000", "1m0.5s, 60500000000",
    "2d, 172800000000000", "1d12h, 129600000000000"
  })
  void validDurationsAreParsed(String text, long nanos) {
    assertEquals(nanos, DurationParser.parseNanos(text));
  }

  @ParameterizedTest
  @CsvSource({"''", "1", "s", "1x", "1.2.3s", "--1s", "9999999999h", "1s 2s", "."})
  void invalidDurationsAreRejected(String text) {
    assertThrows(IllegalArgumentException.class, () -> DurationParser.parseNanos(text));
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "512, 512",
    "1k, 1024",
    "64m, 67108864",
    "1.5GiB, 1610612736",
    "2 gb, 2147483648",
    "1T, 1099511627776"
  })
  void validSizesAreParsed(String text, long bytes) {
    assertEquals(bytes, NumberParser.bytes(text));
  }

  @ParameterizedTest
  @CsvSource({"''", "m", "-1", "1x", "1.2.3m", "99999p"})
  void invalidSizesAreRejected(String text) {
    assertThrows(IllegalArgumentException.class, () -> NumberParser.bytes(text));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "-1 | a whole number of 0 or more, not \"-1\"",
        "1.5 | a whole number of 0 or more, not \"1.5\"",
        "'' | a whole number of 0 or more, not \"\"",
        "99999999999999999999 | a whole number of 0 or more, below 2^63, not"
            + " \"99999999999999999999\""
      })
  void invalidCountErrorDescribesTheExpectedValue(String text, String message) {
    assertEquals(
        message,
        assertThrows(InvalidValueException.class, () -> NumberParser.uint(text)).getMessage());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "5 | a duration with its unit, such as 5s or 5m, not \"5\"",
        "soon | a duration such as 1h30m, 10s or 300ms (ns, us, ms, s, m, h, d), not \"soon\"",
        "-5s | a duration of 0 or more, not \"-5s\""
      })
  void invalidDurationErrorDescribesTheExpectedValue(String text, String message) {
    assertEquals(
        message,
        assertThrows(InvalidValueException.class, () -> DurationParser.parseNanos(text))
            .getMessage());
  }

  @Test
  void invalidSizeCpuAndRatioErrorsDescribeTheExpectedValue() {
    String output =
        String.valueOf(
            assertThrows(InvalidValueException.class, () -> NumberParser.bytes("abc"))
                .getMessage());
    assertTrue(output.startsWith("a size such as 512m or 2g"), output);
    assertEquals(
        "a number of CPUs such as 1.5, not \"abc\"",
        assertThrows(InvalidValueException.class, () -> NumberParser.nanoCpus("abc")).getMessage());
    assertEquals(
        "a ratio such as 0.25, not \"x\"",
        assertThrows(InvalidValueException.class, () -> NumberParser.ratio("x")).getMessage());
    assertThrows(InvalidValueException.class, () -> NumberParser.ratio("-0.1"));
    assertThrows(InvalidValueException.class, () -> NumberParser.nanoCpus("-1"));
  }

  @Test
  void validNumbersAreParsedAndInvalidOnesRejected() {
    assertEquals(500_000_000, NumberParser.nanoCpus("0.5"));
    assertThrows(IllegalArgumentException.class, () -> NumberParser.nanoCpus("0.0000000001"));
    assertThrows(IllegalArgumentException.class, () -> NumberParser.nanoCpus("one"));
    assertEquals(31, NumberParser.uint("0x1f"));
    assertEquals(8, NumberParser.uint("010"));
    assertThrows(IllegalArgumentException.class, () -> NumberParser.uint("-1"));
    assertThrows(IllegalArgumentException.class, () -> NumberParser.uint("99999999999999999999"));
    assertThrows(IllegalArgumentException.class, () -> NumberParser.ratio("x"));
  }

  @Test
  void shellAndCsvSplittingRespectQuotes() {
    assertEquals(
        List.of("a", "b c", "d\"e", "", "f\\g"),
        TextSplitter.shell("a 'b c' d\\\"e \"\" \"f\\\\g\" # rest"));
    assertThrows(IllegalArgumentException.class, () -> TextSplitter.shell("'open"));
    assertEquals(List.of("a", "b,c", "d\"e", ""), TextSplitter.csv("a,\"b,c\",\"d\"\"e\","));
    assertThrows(IllegalArgumentException.class, () -> TextSplitter.csv("\"open"));
  }
}
