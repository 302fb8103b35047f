package dev.swarm.cli.e2e.differential;

import java.util.Set;
import java.util.stream.Stream;

/**
 * The messages with which Swarm asks or warns before tasks see other files than under Docker
 * Compose. No comparison is possible afterwards, so the test's own edit must explain the message.
 */
enum EarlyEnd {
  VOLUME_UNMOUNTED("no longer mounts volume"),
  SOURCE_READ_ONLY("not what they wrote to volume"),
  FILE_READ_ONLY("cannot change this file permanently"),
  SOURCE_NESTED("then pass --send");

  private final String phrase;

  EarlyEnd(String phrase) {
    this.phrase = phrase;
  }

  static Stream<EarlyEnd> in(String message) {
    return Stream.of(values()).filter(end -> message.contains(end.phrase));
  }

  /** Both sets are from {@link GeneratedProject#mounts()}. */
  boolean follows(Set<String> before, Set<String> after) {
    Stream<String> added = after.stream().filter(mount -> !before.contains(mount));
    boolean removed = !after.containsAll(before);
    return switch (this) {
      // A mount at /uploads displaces the image's volume.
      case VOLUME_UNMOUNTED -> removed || added.anyMatch(mount -> mount.endsWith(":/uploads"));
      case SOURCE_READ_ONLY -> removed || added.anyMatch(mount -> mount.endsWith(":ro"));
      case FILE_READ_ONLY -> added.anyMatch(mount -> mount.endsWith(":/app.db"));
      case SOURCE_NESTED -> added.anyMatch(mount -> mount.contains(" ."));
    };
  }
}
