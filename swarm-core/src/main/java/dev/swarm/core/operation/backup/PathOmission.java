package dev.swarm.core.operation.backup;

/** The reasons why backups leave out a host path that has no label. */
enum PathOmission {
  UNMOUNTED(Choice.NONE, "no service mounts it"),
  NOT_WRITTEN(Choice.OPTIONAL, "it is mounted read-only"),
  GLOBAL(Choice.OPTIONAL, "only global services write it"),
  SYSTEM(Choice.OPTIONAL, "it is a system path"),
  DAEMON(Choice.NONE, "it leads to the files of the system, the engine or the daemon"),
  PROJECT_PATHS_OFF(Choice.NONE, "to include it, run 'swarm backup update --project-paths'"),
  UNLABELLED(Choice.MODE_OR_OFF, "no label lists it"),
  HOME(Choice.MODE_OR_OFF, "a restore of it would replace a user's login keys"),
  NESTED(
      Choice.MODE_OR_OFF,
      "it contains a path that has a label, or that another application writes"),
  TOO_LARGE(
      Choice.MODE_OR_OFF,
      "it would add more than %d GiB or %d files to the backups"
          .formatted(PathChecks.BYTES_MAX >> 30, PathChecks.FILES_MAX)),
  TOO_MANY(
      Choice.MODE_OR_OFF,
      "backups save at most %d paths without a label".formatted(DefaultPaths.COUNT_MAX)),
  SHARED(Choice.MODE_OR_OFF, "it is on a network file system"),
  OLDER_DAEMON(Choice.MODE_OR_OFF, "the node's daemon is too old to measure it"),
  NO_DAEMON(Choice.OFF, "the node runs Docker Engine without the Swarm daemon"),
  INVISIBLE(Choice.OFF, "the daemon does not see the host paths of its engine"),
  ENCLOSING(Choice.OFF, "it contains a mount point, or the engine's or the daemon's directory");

  /** What the operator must decide about the path before a backup counts as complete. */
  enum Choice {
    NONE,
    /** No decision is needed, but a label would include the path. */
    OPTIONAL,
    MODE_OR_OFF,
    /** The path cannot be saved, so the operator must set its label to {@code off}. */
    OFF
  }

  private final Choice choice;
  private final String why;

  PathOmission(Choice choice, String why) {
    this.choice = choice;
    this.why = why;
  }

  Choice choice() {
    return choice;
  }

  String why() {
    return why;
  }
}
