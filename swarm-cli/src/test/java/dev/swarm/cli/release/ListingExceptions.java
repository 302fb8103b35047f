package dev.swarm.cli.release;

import static java.util.stream.Collectors.toCollection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The parts of a release's Java listing that its documentation does not show, and that have since
 * been withdrawn or moved.
 *
 * @param withdrawn beginnings of lines: a type's name, optionally followed by a member
 * @param moved the simple names of types that are compared without their packages
 */
record ListingExceptions(List<String> withdrawn, List<String> moved) {
  static final ListingExceptions NONE = new ListingExceptions(List.of(), List.of());

  private static final Pattern TYPE = Pattern.compile("dev\\.swarm(?:\\.[a-z]\\w*)+\\.([A-Z]\\w*)");

  static ListingExceptions read(Path release) throws IOException {
    return new ListingExceptions(
        entries(release.resolve("java-withdrawn.txt")), entries(release.resolve("java-moved.txt")));
  }

  private static List<String> entries(Path file) throws IOException {
    if (Files.notExists(file)) {
      return List.of();
    }
    return Files.readAllLines(file).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .toList();
  }

  /** Returns the recorded lines that must still hold. */
  Set<String> promised(Collection<String> recorded) {
    return withoutMovedPackages(recorded.stream().filter(line -> !isWithdrawn(line)).toList());
  }

  Set<String> withoutMovedPackages(Collection<String> lines) {
    return lines.stream().map(this::withoutMovedPackages).collect(toCollection(TreeSet::new));
  }

  private String withoutMovedPackages(String line) {
    return TYPE.matcher(line).replaceAll(type -> moved.contains(type.group(1)) ? "$1" : "$0");
  }

  private boolean isWithdrawn(String line) {
    return withdrawn.stream().anyMatch(entry -> startsWithWords(line, entry));
  }

  private static boolean startsWithWords(String line, String words) {
    return line.startsWith(words)
        && (line.length() == words.length() || " $(:".indexOf(line.charAt(words.length())) >= 0);
  }
}
