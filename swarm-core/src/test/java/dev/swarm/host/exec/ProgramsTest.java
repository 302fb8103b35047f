package dev.swarm.host.exec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          C:\\plain\\  | C:\\plain\\
          two words    | "two words"
          a="b"        | "a=\\"b\\""
          "a"          | "\\"a\\""
          a\\"b        | "a\\\\\\"b"
          C:\\a b\\    | "C:\\a b\\\\"
          """)
  void argumentsFollowTheQuotingRulesOfWindows(String argument, String quoted) {
    assertEquals(
        List.of("C:\\Program Files\\ssh", quoted),
        Programs.quotedForWindows(List.of("C:\\Program Files\\ssh", argument)));
  }
}
