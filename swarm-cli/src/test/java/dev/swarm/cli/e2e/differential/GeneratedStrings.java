package dev.swarm.cli.e2e.differential;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Random strings for a project, which are escaped so that Docker Compose accepts them. */
record GeneratedStrings(Random random) {
  private static final List<String> PRINTABLE =
      IntStream.concat(IntStream.rangeClosed(' ', '~'), IntStream.of(0xdf, 0x20ac, 0x1f433))
          .mapToObj(Character::toString)
          .toList();

  private static final List<String> VALUES =
      List.of(
          "plain",
          "",
          "two  words ",
          "a=b=c",
          "it's \"quoted\"",
          "$$HOME",
          "${FROM_ENV_FILE}",
          "${ALL}",
          "${UNSET:-de fault}",
          "{{.Task.ID}}",
          "back\\slash",
          "line\nbreak",
          "#hash",
          "-x",
          "1.10",
          "true",
          "*",
          "100%",
          "gr\u00fc\u00df");

  static boolean hasAllCharacters(String text) {
    return PRINTABLE.stream().allMatch(text::contains);
  }

  private List<String> shuffled() {
    List<String> characters = new ArrayList<>(PRINTABLE);
    Collections.shuffle(characters, random);
    return characters;
  }

  /** Returns all printable characters, for the Compose file. */
  String allCharacters() {
    return String.join("", shuffled()).replace("$", "$$");
  }

  String value() {
    return random.nextInt(3) == 0 ? allCharacters() : VALUES.get(random.nextInt(VALUES.size()));
  }

  /** Returns all printable characters, as a value in an env file. */
  String envFileValue() {
    return '"' + escape(String.join("", shuffled()), "[\"\\\\$]") + '"';
  }

  /** Returns a string or a list. */
  Object command() {
    if (random.nextBoolean()) {
      return List.of(value(), value());
    }
    // In short words, each character is often the first or the last.
    List<String> words = new ArrayList<>(List.of("#word"));
    List<String> rest = shuffled();
    while (!rest.isEmpty()) {
      List<String> word = rest.subList(0, Math.min(rest.size(), 1 + random.nextInt(3)));
      words.add(quote(String.join("", word)));
      word.clear();
    }
    Collections.shuffle(words, random);
    return String.join(" ", words).replace("$", "$$");
  }

  private String quote(String word) {
    return switch (random.nextInt(4)) {
      case 0 -> "'" + word.replace("'", "'\\''") + "'";
      case 1 -> '"' + escape(word, "[\"\\\\]") + '"';
      default -> escape(word, "[ '\"\\\\;&|<>()`]");
    };
  }

  private static String escape(String text, String characterClass) {
    return text.replaceAll(characterClass, "\\\\$0");
  }
}
