package dev.swarm.cli.e2e.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Examines the files that a host has written. */
final class DiskContents {
  private static final String LIST =
      "cd \"$0\" && find . -printf '%p %y %m %u\\n' && find . -type f -exec cksum {} +";

  private DiskContents() {}

  /** Lists the name, type, mode, owner and checksum of everything in a directory. */
  static List<String> listing(Path directory) {
    return ExternalCommands.run(List.of("sh", "-c", LIST, directory.toString()))
        .ok()
        .lines()
        .sorted()
        .toList();
  }

  static void assertNoFileContains(List<String> texts, Path... paths) {
    List<String> grep = new ArrayList<>(List.of("grep", "-rlF", "--devices=skip"));
    texts.forEach(text -> grep.add("--regexp=" + text));
    List.of(paths).forEach(path -> grep.add(path.toString()));
    CommandResult found = ExternalCommands.run(grep);
    assertEquals("", found.out(), found::toString);
    assertEquals(1, found.code(), found::toString);
  }
}
