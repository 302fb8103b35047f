package dev.swarm.compose.yaml;

import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.spec.HiddenValues;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A value of a Compose file as it was written, and with its variables substituted. */
record Substitution(String written, String result) {
  private static final List<Pattern> QUOTATIONS =
      List.of(Pattern.compile("\"([^\"]+?)…?\""), Pattern.compile("(?<!\\w)'([^']+)'"));

  /** Makes a message quote the value as it was written, because a variable may be a password. */
  String hideIn(String message) {
    if (result.isEmpty()) {
      return message;
    }
    String text =
        message
            .replace("\"" + result + "\"", TextSplitter.quoted(written))
            .replace(TextSplitter.quoted(result), TextSplitter.quoted(written));
    for (Pattern quotation : QUOTATIONS) {
      text =
          quotation
              .matcher(text)
              .replaceAll(part ->
                  result.contains(part.group(1)) && !written.contains(part.group(1))
                      ? HiddenValues.HIDDEN
                      : Matcher.quoteReplacement(part.group()));
    }
    return text;
  }

  @Override
  public String toString() {
    return written;
  }
}
