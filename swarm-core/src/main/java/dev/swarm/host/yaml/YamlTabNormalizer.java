package dev.swarm.host.yaml;

import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.scanner.Scanner;
import org.snakeyaml.engine.v2.scanner.ScannerImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.tokens.ScalarToken;
import org.snakeyaml.engine.v2.tokens.Token;

/**
 * Replaces tabs between YAML tokens with spaces, because SnakeYAML rejects them although they are
 * valid. Tabs in values and in indentation are left unchanged.
 */
final class YamlTabNormalizer {
  private static final Pattern BLOCK_SCALAR_HEADER =
      Pattern.compile("(?:^|\\s)[|>][-+1-9]{0,2}(?:\\s+#.*)?\\s*$");

  private YamlTabNormalizer() {}

  /**
   * Replaces each tab between tokens with one space, so that line and column numbers do not change.
   */
  static String separatorsToSpaces(LoadSettings settings, String text) {
    int[] result = text.codePoints().toArray();
    Scanner scanner = new ScannerImpl(settings, new StreamReader(settings, withoutTabs(text)));
    int flowDepth = 0;
    int gapStart = 0;
    while (scanner.hasNext()) {
      Token token = scanner.next();
      int start = token.getStartMark().orElseThrow().getIndex();
      int end = token.getEndMark().orElseThrow().getIndex();
      if (start == end && token.getTokenId() != Token.ID.StreamEnd) {
        continue; // implied by indentation
      }
      boolean mayBeIndentation = flowDepth == 0 && start < end;
      replace(result, gapStart, mayBeIndentation ? indentationStart(result, start) : start);
      if (token instanceof ScalarToken scalar && isBlock(scalar.getStyle())) {
        replace(result, start, lineEnd(result, start));
      }
      switch (token.getTokenId()) {
        case FlowMappingStart, FlowSequenceStart -> flowDepth++;
        case FlowMappingEnd, FlowSequenceEnd -> flowDepth--;
        default -> {}
      }
      gapStart = end;
    }
    return new String(result, 0, result.length);
  }

  /**
   * Replaces tabs with spaces so that SnakeYAML can tokenize the text. Skips the first line of a
   * block scalar, where added spaces would change its indentation.
   */
  private static String withoutTabs(String text) {
    StringBuilder copy = new StringBuilder();
    boolean afterHeader = false;
    for (String line : text.split("(?<=\n)", -1)) {
      copy.append(afterHeader && line.startsWith(" ") ? line : line.replace('\t', ' '));
      if (!line.isBlank()) {
        afterHeader = BLOCK_SCALAR_HEADER.matcher(line).find();
      }
    }
    return copy.toString();
  }

  private static boolean isBlock(ScalarStyle style) {
    return style == ScalarStyle.LITERAL || style == ScalarStyle.FOLDED;
  }

  /**
   * Returns the start of the line if only white space precedes {@code index}; otherwise {@code
   * index}.
   */
  private static int indentationStart(int[] text, int index) {
    int at = index;
    while (at > 0 && (text[at - 1] == ' ' || text[at - 1] == '\t')) {
      at--;
    }
    return at == 0 || isLineBreak(text[at - 1]) ? at : index;
  }

  private static int lineEnd(int[] text, int index) {
    int at = index;
    while (at < text.length && !isLineBreak(text[at])) {
      at++;
    }
    return at;
  }

  private static boolean isLineBreak(int c) {
    return c == '\n' || c == '\r';
  }

  private static void replace(int[] text, int from, int to) {
    for (int at = from; at < to; at++) {
      if (text[at] == '\t') {
        text[at] = ' ';
      }
    }
  }
}
