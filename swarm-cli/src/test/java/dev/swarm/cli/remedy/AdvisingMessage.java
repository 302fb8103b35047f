package dev.swarm.cli.remedy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An error, a warning or a note in the main sources that advises a command which changes something.
 * A test refers to it by a key: its class, a colon and a part of its text.
 */
record AdvisingMessage(String owner, String template) {
  private static final String SEPARATOR = ": ";
  private static final int KEY_WORDS_MIN = 8;
  private static final List<Path> SOURCES = SourceString.mainSources();

  /** These commands only show something. */
  private static final Pattern QUERY =
      Pattern.compile(
          """
          (\\S+\\ )?(ls|ps|logs|inspect|info|health|events|stats|version|doctor|help|history|status
            |plan|runs|services|config|upgrade-order|unlock-key)(\\ (-|%s|[A-Z]).*)?
          | join-token(\\ manager|\\ worker)?
          | .*--(help|status|check|dry-run)\\b.*
          """,
          Pattern.COMMENTS);

  /** A command that is the subject of a usage error, or that names a kind of node, is no advice. */
  private static final Pattern MENTION =
      Pattern.compile(
          "'swarm daemon'|^'swarm [^']+'($| (takes|requires|needs|accepts|acts|is not|does"
              + " not|has))");

  private static final Pattern HELP_CALL = Pattern.compile("Flag\\.\\w+|Command\\.of");

  /** Returns all such messages, except the health remedies, which are tested by their kind. */
  static List<AdvisingMessage> all() {
    return SOURCES.stream().flatMap(AdvisingMessage::in).distinct().toList();
  }

  /** Returns the messages that a key selects. A valid key selects one. */
  static List<AdvisingMessage> select(String key, List<AdvisingMessage> messages) {
    List<AdvisingMessage> whole =
        messages.stream().filter(one -> key.equals(one.owner + SEPARATOR + one.template)).toList();
    String[] parts = key.split(SEPARATOR, 2);
    return whole.isEmpty() && parts.length == 2
        ? messages.stream()
            .filter(one -> one.owner.equals(parts[0]) && one.template.contains(parts[1]))
            .toList()
        : whole;
  }

  static AdvisingMessage of(String key) {
    List<AdvisingMessage> selected =
        select(
            key,
            SOURCES.stream()
                .filter(file -> key.startsWith(ownerOf(file) + SEPARATOR))
                .flatMap(AdvisingMessage::in)
                .distinct()
                .toList());
    assertEquals(1, selected.size(), "messages with the key " + key);
    return selected.getFirst();
  }

  static boolean advises(SourceString string) {
    return !HELP_CALL.matcher(string.call()).matches()
        && new SourceString(MENTION.matcher(string.text()).replaceAll(""), "")
            .commands().stream().anyMatch(command -> !QUERY.matcher(command.strip()).matches());
  }

  /** Returns a short key that selects this message among the others. */
  String key(List<AdvisingMessage> messages) {
    List<String> words = List.of(template.split(" "));
    return IntStream.rangeClosed(Math.min(KEY_WORDS_MIN, words.size()), words.size())
        .mapToObj(length -> owner + SEPARATOR + String.join(" ", words.subList(0, length)))
        .filter(key -> select(key, messages).equals(List.of(this)))
        .findFirst()
        .orElseThrow();
  }

  /** Returns this message as it was printed, up to the end of its last line. */
  Optional<String> findIn(String output) {
    String pattern =
        Stream.of(template.split(SourceString.PLACEHOLDER))
            .dropWhile(String::isBlank)
            .map(part -> Pattern.quote(part).replace(" ", "\\E\\s+\\Q"))
            .collect(Collectors.joining(".*?", "", ".*"));
    return Pattern.compile(pattern).matcher(output).results().map(MatchResult::group).findFirst();
  }

  private static Stream<AdvisingMessage> in(Path file) {
    String owner = ownerOf(file);
    if (file.endsWith("core/report/health/" + owner + ".java") || owner.equals("DaemonOption")) {
      return Stream.empty();
    }
    return SourceString.withCommands(file).stream()
        .filter(AdvisingMessage::advises)
        .map(string -> new AdvisingMessage(owner, string.text()));
  }

  private static String ownerOf(Path file) {
    return file.getFileName().toString().replace(".java", "");
  }
}
