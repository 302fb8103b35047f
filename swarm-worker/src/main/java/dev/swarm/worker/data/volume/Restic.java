package dev.swarm.worker.data.volume;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.operation.backup.SavedStateChooser;
import dev.swarm.v1.BackupCredentials;
import dev.swarm.v1.BackupRepository;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.worker.data.volume.ResticOutput.Symptom;
import dev.swarm.worker.engine.support.BackupTools;
import dev.swarm.worker.engine.support.BackupTools.Bind;
import dev.swarm.worker.os.files.ParentSnapshot;
import dev.swarm.worker.os.files.TreeCount;
import dev.swarm.worker.os.files.TreeTally;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs restic on one repository, and checks each result, because restic exits with 0 after several
 * kinds of failure. Calls block.
 *
 * @param progress receives descriptions such as "40% of 1.2 GB"
 */
public record Restic(BackupTools tools, BackupRepository repository, Consumer<String> progress) {
  private static final String STATE_TAG = "state";

  static final int ID_CHARS = 20;
  private static final int SHOWN_ID_CHARS = 8;
  private static final int FILES_SKIPPED = 3;
  private static final int NO_REPOSITORY = 10;
  private static final int LOCKED = 11;
  private static final int WRONG_PASSWORD = 12;
  private static final int IDS_PER_CALL = 1000;

  /**
   * The time limit for a first contact. Without it, restic would retry an unreachable store for 15
   * minutes.
   */
  private static final Duration REACH_LIMIT = Duration.ofSeconds(30);

  private static final Duration STALL_LIMIT = Duration.ofMinutes(20);

  /** The time limit for the commands that report no progress, such as check and prune. */
  private static final Duration MAINTENANCE_TIMEOUT = Duration.ofHours(20);

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

  /**
   * Starts restic in its container. The SSH key, the known hosts and the CA arrive as variables,
   * and are written to files in memory. ssh logs to {@code /run/errors}, a link to the container's
   * standard error, because restic often exits before it has forwarded ssh's messages.
   */
  private static final String SCRIPT =
      """
      (umask 077
       printf '%s\\n' "$SWARM_SSH_KEY" >/run/key
       printf '%s\\n' "$SWARM_KNOWN_HOSTS" >/run/hosts
       printf '%s\\n' "$SWARM_CA" >/run/ca) || exit
      (: >>/proc/$$/fd/2) 2>/dev/null && ln -s /proc/$$/fd/2 /run/errors
      [ ! -d /swarm ] || cd /swarm || exit
      exec restic "$@"
      """;

  private static final String SSH_OPTIONS =
      "sftp.args=-E /run/errors -i /run/key -o IdentitiesOnly=yes -o UserKnownHostsFile=/run/hosts"
          + " -o StrictHostKeyChecking=yes -o BatchMode=yes -o ServerAliveInterval=15";

  /** Another restic process has locked the repository. */
  static final class LockedException extends IOException {
    private static final long serialVersionUID = 1L;

    LockedException() {
      super("another restic process has locked the repository; a stale lock ends after 30 minutes");
    }
  }

  /** The repository, or its bucket, does not exist. */
  private static final class MissingException extends IOException {
    private static final long serialVersionUID = 1L;

    MissingException(String url) {
      super("there is no repository at " + url);
    }
  }

  /** One run of restic. */
  private final class Run {
    private final ResticOutput output = new ResticOutput(repository, progress);
    private final int exitCode;

    Run(Duration limit, List<Bind> binds, List<String> command) throws IOException {
      BackupCredentials credentials = repository.getCredentials();
      Map<String, String> variables = new TreeMap<>();
      variables.put("RESTIC_REPOSITORY", repository.getUrl());
      variables.put("RESTIC_PASSWORD", repository.getPassword());
      variables.put("RESTIC_CACHE_DIR", "/tmp/cache");
      variables.put("RESTIC_PROGRESS_FPS", "1");
      variables.put("RESTIC_CACERT", credentials.getCaCertificates().isEmpty() ? "" : "/run/ca");
      variables.put("AWS_ACCESS_KEY_ID", credentials.getS3AccessKeyId());
      variables.put("AWS_SECRET_ACCESS_KEY", credentials.getS3SecretAccessKey());
      variables.put("AWS_DEFAULT_REGION", credentials.getS3Region());
      variables.put("SWARM_SSH_KEY", credentials.getSshKey());
      variables.put("SWARM_KNOWN_HOSTS", credentials.getSshKnownHosts());
      variables.put("SWARM_CA", credentials.getCaCertificates());
      variables.put("TZ", "UTC");
      List<String> arguments = new ArrayList<>(command);
      Collections.addAll(arguments, "--json", "-o", SSH_OPTIONS);
      try {
        exitCode =
            tools.run(
                new BackupTools.Script(repository.getImage(), SCRIPT, arguments, variables, binds),
                limit,
                output::output,
                output::error);
      } catch (IOException e) {
        throw output.has(Symptom.NO_BUCKET)
            ? new MissingException(repository.getUrl())
            : new IOException(BackupTargets.UNUSABLE + Reason.of(e) + output.details(), e);
      }
    }

    /** Returns the summary or the list of a successful run. */
    JsonNode result() throws IOException {
      return switch (exitCode) {
        case 0 -> output.result();
        case NO_REPOSITORY -> throw new MissingException(repository.getUrl());
        case LOCKED -> throw new LockedException();
        case WRONG_PASSWORD ->
            throw new IOException(
                "the repository has another password: name its recovery file, or use a new"
                    + " repository");
        case FILES_SKIPPED -> {
          if (output.has(Symptom.FILE_VANISHED) && !output.has(Symptom.FILE_UNREADABLE)) {
            yield output.result();
          }
          throw new IOException(
              "restic failed with exit code 3"
                  + output
                      .first(Symptom.FILE_UNREADABLE)
                      .map(": "::concat)
                      .orElse(output.details()));
        }
        default ->
            throw new IOException(
                BackupTargets.UNUSABLE
                    + SshFailure.of(output, repository.getCredentials())
                        .orElse("restic failed with exit code " + exitCode + output.details()));
      };
    }
  }

  private Run run(String... command) throws IOException {
    return new Run(STALL_LIMIT, List.of(), List.of(command));
  }

  /** Fails soon if the store cannot be reached, and pulls restic's image. */
  void reach() throws IOException {
    var _ = hasLocks();
  }

  private boolean hasLocks() throws IOException {
    Run listing = new Run(REACH_LIMIT, List.of(), List.of("list", "locks", "--no-lock"));
    var _ = listing.result();
    return listing.output.hasPrinted();
  }

  /**
   * Removes the stale locks, and ignores a failure of that. Most locks do not prevent a backup,
   * only a check or a clean-up, which then reports them.
   */
  void open() throws IOException {
    if (hasLocks()) {
      var _ = run("unlock");
    }
  }

  /** Creates the repository and its bucket, unless they exist. */
  void create() throws IOException {
    try {
      open();
    } catch (MissingException e) {
      var _ = run("init").result();
    }
    tryWriting();
  }

  /**
   * Checks that the credentials can write and delete, by a command that takes and removes a lock.
   * The output must be checked, because restic exits with 0 even if it cannot remove the lock.
   */
  void tryWriting() throws IOException {
    Run locking = run("cat", "config");
    if (locking.output.has(Symptom.DELETE_REFUSED)) {
      throw new IOException(
          "the store refuses to delete restic's locks: allow the credentials to delete files"
              + locking.output.details());
    }
    var _ = locking.result();
  }

  /** Saves a directory that nothing else writes. */
  ResticSnapshot save(Path directory, List<String> options) throws IOException {
    return checked(save(List.of(new Bind(directory, "/swarm", false)), options), directory);
  }

  /**
   * Saves a directory that nothing else writes. restic does not read a file that has the same size
   * and modification time in the parent snapshot, but takes its content from the parent.
   *
   * @param unread the number of files that restic must take from the parent
   * @throws ParentSnapshot.UnusableException if restic cannot read the parent, or takes another
   *     number of files from it
   */
  ResticSnapshot saveChanges(Path directory, String parent, long unread, List<String> options)
      throws IOException {
    Run run = backUp(List.of(new Bind(directory, "/swarm", false)), changesSince(parent), options);
    if (mayLackParent(run, parent)) {
      discardSnapshot(run);
      throw new ParentSnapshot.UnusableException("restic cannot read it" + run.output.details());
    }
    ResticSnapshot saved = snapshotOf(run.result());
    long unmodified = run.result().path("files_unmodified").asLong();
    if (unmodified != unread) {
      discardSnapshot(run);
      throw new ParentSnapshot.UnusableException(
          "restic took %d files from it instead of %d".formatted(unmodified, unread));
    }
    return checked(saved, directory);
  }

  /**
   * Like {@link #saveChanges}, but mounts {@code data} as the directory's subdirectory {@code
   * data}. Returns empty if restic has skipped files, or has not taken exactly {@code unread} files
   * from the parent.
   */
  Optional<ResticSnapshot> saveChangesInPlace(
      Path directory, Path data, String parent, long unread, List<String> options)
      throws IOException {
    Run run = backUp(inPlace(directory, data), changesSince(parent), options);
    if (mayLackParent(run, parent) || run.result().path("files_unmodified").asLong() != unread) {
      return Optional.empty();
    }
    return Optional.of(snapshotOf(run.result()));
  }

  private static List<String> changesSince(String parent) {
    return List.of("--parent", parent, "--ignore-inode");
  }

  private static boolean mayLackParent(Run backup, String parent) {
    boolean namesParent = backup.output.details().contains(parent.substring(0, SHOWN_ID_CHARS));
    return backup.exitCode == FILES_SKIPPED || (backup.exitCode != 0 && namesParent);
  }

  /**
   * Removes a snapshot that has failed its checks. It may contain a placeholder's zeros instead of
   * a file's content, which a user of plain restic could restore. If the repository stays locked,
   * the leader's next clean-up removes the snapshot.
   */
  private void discardSnapshot(Run backup) throws IOException {
    String id = shortId(backup.output.result().path("snapshot_id"));
    if (!id.isEmpty()) {
      var _ = run("forget", id, "--retry-lock", "2m");
    }
  }

  private static ResticSnapshot checked(ResticSnapshot saved, Path directory) throws IOException {
    TreeTally found = TreeTally.of(directory);
    requireEqual("saved", saved, found.count());
    return withDiskBytes(saved, found);
  }

  private static ResticSnapshot withDiskBytes(ResticSnapshot saved, TreeTally found) {
    return saved.toBuilder().setDiskBytes(found.size().bytes()).build();
  }

  /**
   * Like {@link #saveInPlace}, for a volume that nothing writes. The snapshot must have exactly the
   * files that are on disk.
   */
  ResticSnapshot saveStopped(Path directory, Path data, List<String> options) throws IOException {
    ResticSnapshot saved = saveInPlace(directory, data, options);
    TreeTally inside = TreeTally.of(data);
    requireEqual("saved", saved, TreeCount.of(directory).plus(inside.count()));
    return withDiskBytes(saved, inside);
  }

  /**
   * Like {@link #saveStopped}, for a host path that programs on the host may write. The snapshot
   * must have at least as many files and bytes as have stayed unchanged since {@code start}.
   */
  ResticSnapshot saveStoppedPath(Path directory, Path data, Instant start, List<String> options)
      throws IOException {
    ResticSnapshot saved = saveInPlace(directory, data, options);
    TreeTally unchanged = TreeTally.unchangedSince(data, start);
    TreeCount least = TreeCount.of(directory).plus(unchanged.count());
    if (saved.getFiles() < least.files()
        || saved.getDirectories() < least.directories()
        || saved.getSizeBytes() < least.bytes()) {
      throw new IOException("the snapshot lacks some of the path's " + unchanged.count());
    }
    return withDiskBytes(saved, unchanged);
  }

  /**
   * Like {@link #saveInPlace}, for a volume that is in use. Its files come and go, so the snapshot
   * needs only half as many files as the volume has.
   */
  ResticSnapshot saveLive(Path directory, Path data, List<String> options) throws IOException {
    TreeCount before = TreeCount.of(data);
    ResticSnapshot saved = saveInPlace(directory, data, options);
    TreeTally after = TreeTally.of(data);
    long least = Math.min(before.files(), after.count().files());
    if (saved.getFiles() - 1 < (least + 1) / 2) {
      throw new IOException(
          "restic saved only %d of about %d files".formatted(saved.getFiles() - 1, least));
    }
    return withDiskBytes(saved, after);
  }

  /**
   * Saves a directory, with the volume {@code data} mounted as its subdirectory {@code data}. The
   * caller must check the snapshot's counts, and add its size on disk.
   */
  ResticSnapshot saveInPlace(Path directory, Path data, List<String> options) throws IOException {
    return save(inPlace(directory, data), options);
  }

  private static List<Bind> inPlace(Path directory, Path data) {
    return List.of(new Bind(directory, "/swarm", false), new Bind(data, "/swarm/data", false));
  }

  /**
   * Makes restic read every file, because a write through a memory mapping need not change the
   * file's times.
   */
  private ResticSnapshot save(List<Bind> binds, List<String> options) throws IOException {
    return snapshotOf(backUp(binds, List.of("--force"), options).result());
  }

  private Run backUp(List<Bind> binds, List<String> changeDetection, List<String> options)
      throws IOException {
    List<String> command = new ArrayList<>(List.of("backup", "."));
    command.addAll(changeDetection);
    Collections.addAll(command, "--retry-lock", "2m", "--host", repository.getSwarmId());
    command.addAll(options);
    return new Run(STALL_LIMIT, binds, command);
  }

  private static ResticSnapshot snapshotOf(JsonNode summary) throws IOException {
    if (summary.path("snapshot_id").asText().length() < ID_CHARS) {
      throw new IOException("restic reported no snapshot");
    }
    return ResticSnapshot.newBuilder()
        .setId(shortId(summary.path("snapshot_id")))
        .setFiles(summary.path("total_files_processed").asLong())
        .setDirectories(
            summary.path("dirs_new").asLong()
                + summary.path("dirs_changed").asLong()
                + summary.path("dirs_unmodified").asLong())
        .setSizeBytes(summary.path("total_bytes_processed").asLong())
        .setAddedBytes(summary.path("data_added_packed").asLong())
        .build();
  }

  ResticSnapshot saveState(Path directory, String tag, Instant time) throws IOException {
    return save(directory, List.of("--tag", tag, "--tag", STATE_TAG, "--time", TIME.format(time)));
  }

  private static String shortId(JsonNode id) {
    return id.asText().substring(0, Math.min(id.asText().length(), ID_CHARS));
  }

  static TreeCount countOf(ResticSnapshot snapshot) {
    return new TreeCount(snapshot.getFiles(), snapshot.getDirectories(), snapshot.getSizeBytes());
  }

  private static void requireEqual(String verb, ResticSnapshot snapshot, TreeCount found)
      throws IOException {
    TreeCount counted = countOf(snapshot);
    if (!counted.equals(found)) {
      throw new IOException(
          "the snapshot has %s, but the %s directory has %s".formatted(counted, verb, found));
    }
  }

  /** Restores a whole snapshot. Takes no lock, so that a stale one cannot delay it. */
  void restore(ResticSnapshot snapshot, Path directory) throws IOException {
    restore(snapshot.getId(), directory, List.of());
    requireEqual("restored", snapshot, TreeCount.of(directory));
  }

  /** Downloads and decrypts a volume's files without storing them. */
  void readBack(ResticSnapshot snapshot) throws IOException {
    List<String> command =
        List.of("dump", snapshot.getId(), "/data", "--target", "/dev/null", "--no-lock");
    var _ = new Run(MAINTENANCE_TIMEOUT, List.of(), command).result();
  }

  private void restore(String id, Path directory, List<String> options) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("restore", id, "--target", ".", "--sparse", "--no-lock"));
    // restic would try to remove the SELinux label from a file that was saved without one, and
    // SELinux denies that.
    Collections.addAll(command, "--exclude-xattr", "security.selinux");
    command.addAll(options);
    var _ = new Run(STALL_LIMIT, List.of(new Bind(directory, "/swarm", true)), command).result();
  }

  /** Returns the repository's ID; empty if there is none that the password opens. */
  public String id() throws IOException {
    try {
      Run config = new Run(REACH_LIMIT, List.of(), List.of("cat", "config", "--no-lock"));
      if (config.exitCode == WRONG_PASSWORD) {
        return "";
      }
      var _ = config.result();
      return config
          .output
          .repositoryId()
          .orElseThrow(() -> new IOException("restic did not print the repository's ID"));
    } catch (MissingException e) {
      return "";
    }
  }

  /** Lists the snapshots of the swarm's state. */
  public List<SavedStateChooser.Listed> states() throws IOException {
    return snapshots()
        .result()
        .valueStream()
        .filter(snapshot -> hasTag(snapshot, STATE_TAG))
        .map(snapshot -> new SavedStateChooser.Listed(describe(snapshot), time(snapshot)))
        .toList();
  }

  /** Restores a snapshot of the state without its images. */
  public void restoreState(ResticSnapshot snapshot, Path directory) throws IOException {
    restore(snapshot.getId(), directory, List.of("--include", "/" + SavedStateChooser.STATE_FILE));
  }

  private static ResticSnapshot describe(JsonNode listed) {
    JsonNode summary = listed.path("summary");
    return ResticSnapshot.newBuilder()
        .setId(shortId(listed.path("id")))
        .setFiles(summary.path("total_files_processed").asLong())
        .setDirectories(summary.path("dirs_new").asLong())
        .setSizeBytes(summary.path("total_bytes_processed").asLong())
        .build();
  }

  private static Instant time(JsonNode snapshot) {
    return OffsetDateTime.parse(snapshot.path("time").asText()).toInstant();
  }

  private static boolean hasTag(JsonNode snapshot, String tag) {
    return snapshot.path("tags").valueStream().anyMatch(one -> one.asText().equals(tag));
  }

  private Run snapshots() throws IOException {
    Run listing = run("snapshots", "--no-lock", "--host", repository.getSwarmId());
    if (!listing.result().isArray()) {
      throw new IOException("restic did not list the snapshots" + listing.output.details());
    }
    return listing;
  }

  /** Returns the IDs of the swarm's snapshots, each mapped to whether it has {@code tag}. */
  public Map<String, Boolean> list(String tag) throws IOException {
    return list(tag, List.of());
  }

  /**
   * Like {@link #list(String)}, but a snapshot with one of the {@code others} counts as tagged too.
   */
  Map<String, Boolean> list(String tag, List<String> others) throws IOException {
    Run listing = snapshots();
    Map<String, Boolean> listed = new TreeMap<>();
    listing.output.unreadableSnapshots().forEach(id -> listed.put(id, false));
    for (JsonNode one : listing.result()) {
      boolean tagged = hasTag(one, tag) || others.stream().anyMatch(other -> hasTag(one, other));
      listed.put(shortId(one.path("id")), tagged);
    }
    return listed;
  }

  /** Checks the repository's structure and a part of its data, and describes any damage. */
  Optional<String> verify(String part) throws IOException {
    List<String> command =
        part.isEmpty() ? List.of("check") : List.of("check", "--read-data-subset", part);
    Run check = new Run(MAINTENANCE_TIMEOUT, List.of(), command);
    // Only a message about wrong data proves damage. restic's count of errors also includes a lock
    // and a failed download.
    Optional<String> damage = check.output.first(Symptom.WRONG_DATA);
    if (damage.isPresent()) {
      return Optional.of(
          "restic found %d errors (%s)"
              .formatted(check.output.result().path("num_errors").asInt(1), damage.get()));
    }
    if (check.exitCode == LOCKED) {
      // Reports a store that refuses to delete locks: this swarm's own backups may have left them.
      tryWriting();
    }
    if (!check.result().has("num_errors")) {
      throw new IOException("restic reported no result of its check: use version 0.18 or later");
    }
    return Optional.empty();
  }

  /** Removes snapshots, and the data that no other snapshot has. */
  void forget(List<String> ids) throws IOException {
    for (int from = 0; from < ids.size(); from += IDS_PER_CALL) {
      List<String> part = ids.subList(from, Math.min(ids.size(), from + IDS_PER_CALL));
      var _ =
          run(Stream.concat(Stream.of("forget"), part.stream()).toArray(String[]::new)).result();
    }
    if (!Collections.disjoint(list("").keySet(), ids)) {
      throw new IOException("the store refuses to delete expired snapshots");
    }
    var _ = new Run(MAINTENANCE_TIMEOUT, List.of(), List.of("prune")).result();
  }
}
