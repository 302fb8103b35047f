package dev.swarm.core.operation.backup;

import com.google.protobuf.TextFormat;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.spec.Cron;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BackupCredentials;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupRepository;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.BackupTarget;
import dev.swarm.v1.BackupWork;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.RecoveryKeys;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Completes and checks backup settings, and reads and writes recovery files. */
public final class BackupTargets {
  static final BackupSettings DEFAULTS =
      BackupSettings.newBuilder()
          .setSchedule("30 3 * * *")
          .setTimeZone("UTC")
          .setKeepDaily(7)
          .setKeepWeekly(4)
          .setKeepMonthly(6)
          .setPauseLimit(Durations.toWire(Duration.ofSeconds(30)))
          .setImage(DefaultImage.SETTING)
          .build();

  /** The size limit of a recovery file. The backup settings may take half of it. */
  public static final int FILE_BYTES_MAX = 64 << 10;

  /** Starts the message of each error that other credentials could avoid. */
  public static final String UNUSABLE = "cannot use the repository: ";

  private static final String REPOSITORY_FORMS =
      "the repository must be like s3:https://HOST/BUCKET, sftp:USER@HOST:PATH or"
          + " sftp://USER@HOST:PORT/PATH, without a password";

  static final String FOREIGN_FILE =
      "the recovery file belongs to another repository or swarm: keep it, and name a new file";

  private static final int KEPT_MAX = 120;
  private static final int PAUSE_SECONDS_MAX = 3600;

  // Neither a user nor a host may start with a dash, because restic passes both to ssh.
  private static final String HOST = "(?:\\w[\\w.-]*|\\[[\\p{XDigit}:.]+])";
  private static final String USER = "\\w[\\w.-]*@";
  private static final String PATH = "[\\w./+=-]+";
  private static final Pattern REPOSITORY =
      Pattern.compile(
          "s3:(?:https?://)?%1$s(?::\\d{1,5})?/%3$s|sftp://%2$s%1$s(?::\\d{1,5})?/%3$s|sftp:%2$s\\w[\\w.-]*:%3$s"
              .formatted(HOST, USER, PATH));

  private static final String HEADER =
      """
      # Swarm recovery file. To restore the swarm, run: swarm restore --from FILE
      # It gives full control of the swarm and its data. Keep it secret, and outside the swarm.
      """;

  private BackupTargets() {}

  /**
   * Returns the target that a request asks for. What the request omits comes from the same
   * repository's earlier targets, then from its recovery file, and last from the defaults.
   *
   * @param fresh has the keys and the series for a new repository
   * @param work gets the recovery file's address, if the request has another
   */
  static BackupTarget resolve(
      Snapshot state, EnableBackupsRequest request, BackupTarget fresh, BackupWork.Builder work)
      throws RejectedException {
    BackupSettings given = request.getSettings();
    BackupTarget.Builder target = fresh.toBuilder().setSettings(DEFAULTS);
    BackupPlan plan = BackupCatalog.plan(state);
    // Backups that were enabled without a choice about project paths include those paths only from
    // feature level 12. Below it, nothing would keep them from uploading a whole media disk.
    BackupSettings earlier = plan.getTarget().getSettings();
    boolean isUndecided = state.has(ClusterFeature.DATA_SAFETY) && !earlier.hasProjectPaths();
    target
        .getSettingsBuilder()
        .setProjectPaths(!plan.getEnabled() || isUndecided || earlier.getProjectPaths());
    boolean inherited = false;
    // Reuse the keys of a failed attempt to enable this repository, but not its settings.
    if (isFor(plan.getCandidate(), given) && BackupCatalog.owns(state, plan.getCandidate())) {
      target.mergeFrom(plan.getCandidate().toBuilder().clearSettings().build());
    }
    if (!request.getRecoveryFile().isEmpty()) {
      RecoveryKeys keys = ownKeys(state, request.getRecoveryFile());
      Refuse.ifPresent(
          checkFile(state, keys.getRepository(), given.getRepository()).map(Refuse::invalid));
      if (!keys.getRepository().getUrl().equals(given.getRepository())) {
        work.setFormerAddress(keys.getRepository().getUrl());
      }
      target.mergeFrom(of(keys));
      inherited = !BackupCatalog.owns(state, asFiled(keys));
    }
    if (isFor(plan.getTarget(), given)) {
      target.mergeFrom(plan.getTarget());
      inherited |= !BackupCatalog.owns(state, plan.getTarget());
    }
    target.setSettings(merged(target.getSettings(), given));
    refuseIfInherited(inherited);
    return target.setGeneration(Generations.of(state)).setForkId(plan.getForkId()).build();
  }

  /** Returns why a recovery file cannot be used to enable backups at {@code url}. */
  private static Optional<String> checkFile(Snapshot state, BackupRepository filed, String url) {
    BackupPlan plan = BackupCatalog.plan(state);
    String present = plan.getTarget().getSettings().getRepository();
    boolean isOfPresent = filed.getPassword().equals(plan.getTarget().getPassword());
    // Only an update checks that a copy of the present repository is complete.
    if (isOfPresent && !present.equals(url)) {
      return Optional.of(
          "the recovery file belongs to the repository at %s: if that has moved, %s; for a new repository, keep the file and name a new one"
              .formatted(present, RepositoryIdentity.moveRemedy(url)));
    }
    if (filed.getUrl().equals(url)) {
      return Optional.empty();
    }
    if (plan.getEnabled() && present.equals(url) && !isOfPresent) {
      return Optional.of(FOREIGN_FILE);
    }
    return Optional.empty();
  }

  /** Returns the present settings with a request's changes, also for a read-only repository. */
  static BackupSettings updated(Snapshot state, EnableBackupsRequest request)
      throws RejectedException {
    BackupPlan plan = BackupCatalog.plan(state);
    Refuse.ifPresent(
        Checks.refuseIf(
            !plan.getEnabled(),
            "backups are not enabled: run 'swarm backup enable REPOSITORY --recovery-file FILE'; "
                + REPOSITORY_FORMS));
    BackupSettings old = plan.getTarget().getSettings();
    if (!request.getRecoveryFile().isEmpty()) {
      String filed = ownKeys(state, request.getRecoveryFile()).getRepository().getUrl();
      boolean isEarlier =
          plan.getEarlierRepositoriesList().stream()
              .anyMatch(one -> one.getRepository().getUrl().equals(filed));
      Refuse.ifPresent(
          Checks.refuseIf(
              !filed.equals(old.getRepository()),
              isEarlier
                  ? "the recovery file belongs to an earlier repository: to change its credentials,"
                      + " add --repository "
                      + filed
                  : FOREIGN_FILE));
    }
    return merged(old, request.getSettings());
  }

  static BackupSettings merged(BackupSettings old, BackupSettings given) throws RejectedException {
    BackupSettings.Builder settings = old.toBuilder().mergeFrom(given);
    if (given.hasPauseLimit()) {
      settings.setPauseLimit(given.getPauseLimit());
    }
    Refuse.ifPresent(check(settings.build()));
    return settings.build();
  }

  /** Reads a recovery file that the client is about to overwrite. */
  static RecoveryKeys ownKeys(Snapshot state, String file) throws RejectedException {
    RecoveryKeys keys = parse(file);
    Refuse.ifPresent(
        Checks.refuseIf(!keys.getRepository().getSwarmId().equals(swarmId(state)), FOREIGN_FILE));
    return keys;
  }

  static void refuseIfInherited(boolean inherited) throws RejectedException {
    if (inherited) {
      throw new RejectedException(
          Refuse.precondition(BackupCatalog.READ_ONLY + ": " + BackupCatalog.READ_ONLY_REMEDY));
    }
  }

  static boolean isFor(BackupTarget target, BackupSettings settings) {
    return target.getSettings().getRepository().equals(settings.getRepository());
  }

  /**
   * Returns the target that a recovery file describes. The file spells out the default restic
   * image, so that any release can use it. This turns that name back into the setting for the
   * default.
   */
  static BackupTarget of(RecoveryKeys keys) {
    BackupTarget.Builder target = asFiled(keys).toBuilder();
    target
        .getSettingsBuilder()
        .setImage(DefaultImage.RESTIC.settingFor(keys.getRepository().getImage()));
    return target.build();
  }

  /** Returns the part of a target that its recovery file has. */
  private static BackupTarget asFiled(RecoveryKeys keys) {
    BackupRepository repository = keys.getRepository();
    return BackupTarget.newBuilder()
        .setSettings(
            BackupSettings.newBuilder()
                .setRepository(repository.getUrl())
                .setCredentials(repository.getCredentials())
                .setImage(repository.getImage()))
        .setPassword(repository.getPassword())
        .setStateKey(keys.getStateKey())
        .setGeneration(keys.getGeneration())
        .setForkId(keys.getForkId())
        .build();
  }

  private static Optional<Rejection> check(BackupSettings settings) {
    Optional<Rejection> size = Checks.size(settings, FILE_BYTES_MAX / 2, "backup settings");
    if (size.isPresent()) {
      return size;
    }
    Optional<Rejection> repository =
        checkRepository(settings.getRepository(), settings.getCredentials());
    if (repository.isPresent()) {
      return repository;
    }
    Optional<Rejection> image = checkImage(settings.getImage());
    if (image.isPresent()) {
      return image;
    }
    Optional<Rejection> schedule = checkSchedule(settings);
    if (schedule.isPresent()) {
      return schedule;
    }
    return checkLimits(settings);
  }

  private static Optional<Rejection> checkImage(String image) {
    return ImageReference.flaw(image).map(why -> Refuse.invalid("invalid restic image: " + why));
  }

  private static Optional<Rejection> checkLimits(BackupSettings settings) {
    List<Integer> kept =
        List.of(settings.getKeepDaily(), settings.getKeepWeekly(), settings.getKeepMonthly());
    Optional<Rejection> counts =
        Checks.each(
            kept, count -> Checks.range(count, 0, KEPT_MAX, "each number of backups to keep"));
    if (counts.isPresent()) {
      return counts;
    }
    long pauseSeconds = settings.getPauseLimit().getSeconds();
    return Checks.range(pauseSeconds, 1, PAUSE_SECONDS_MAX, "the pause limit in seconds");
  }

  /**
   * Checks the address, and that its kind of store has credentials. Without S3 keys, restic would
   * ask a cloud's metadata service for some.
   */
  private static Optional<Rejection> checkRepository(String url, BackupCredentials credentials) {
    if (!REPOSITORY.matcher(url).matches()) {
      return Optional.of(Refuse.invalid(REPOSITORY_FORMS));
    }
    return url.startsWith("s3:")
        ? Checks.refuseIf(
            credentials.getS3AccessKeyId().isBlank()
                || credentials.getS3SecretAccessKey().isBlank(),
            "an S3 repository needs an access key and its secret: set AWS_ACCESS_KEY_ID and"
                + " AWS_SECRET_ACCESS_KEY, and add --s3-keys to 'swarm backup update'")
        : Checks.refuseIf(
            !credentials.getSshKey().contains("PRIVATE KEY")
                || credentials.getSshKnownHosts().isBlank(),
            "an SFTP repository needs a private SSH key and the server's host key: use --ssh-key"
                + " and --known-hosts");
  }

  private static Optional<Rejection> checkSchedule(BackupSettings settings) {
    try {
      var _ = next(settings, Instant.EPOCH);
      return Checks.OK;
    } catch (DateTimeException e) {
      return Optional.of(Refuse.invalid("the time zone must be like UTC or Europe/Berlin"));
    } catch (IllegalArgumentException e) {
      return Optional.of(Refuse.invalid("the schedule must be " + e.getMessage()));
    }
  }

  /** Returns the first scheduled time after {@code after}. */
  public static Instant next(BackupSettings settings, Instant after) {
    return Cron.parse(settings.getSchedule()).next(after, ZoneId.of(settings.getTimeZone()));
  }

  /**
   * Returns what a node needs to use the repository. It omits the key that encrypts the swarm's
   * state.
   */
  static BackupRepository repository(Snapshot state, BackupTarget target) {
    return BackupRepository.newBuilder()
        .setUrl(target.getSettings().getRepository())
        .setCredentials(target.getSettings().getCredentials())
        .setPassword(target.getPassword())
        .setImage(DefaultImage.RESTIC.resolve(target.getSettings().getImage()))
        .setSwarmId(swarmId(state))
        .build();
  }

  static String swarmId(Snapshot state) {
    return state.cluster().map(Cluster::id).orElse("");
  }

  static String recoveryFile(Snapshot state, BackupTarget target) {
    RecoveryKeys.Builder keys =
        RecoveryKeys.newBuilder()
            .setRepository(repository(state, target))
            .setStateKey(target.getStateKey())
            .setGeneration(target.getGeneration())
            .setForkId(target.getForkId());
    return text(keys);
  }

  /**
   * Returns a recovery file with the new address and credentials of an earlier repository. It edits
   * the given file, because the swarm has kept only a part of that file's content.
   */
  static String afterMove(String file, BackupRepository moved) {
    RecoveryKeys.Builder keys = read(file);
    keys.getRepositoryBuilder().setUrl(moved.getUrl()).setCredentials(moved.getCredentials());
    return text(keys);
  }

  private static String text(RecoveryKeys.Builder keys) {
    return HEADER + TextFormat.printer().printToString(keys);
  }

  /** Returns a recovery file with other S3 keys; empty if they are no alternative to its own. */
  public static Optional<String> withS3Keys(String file, BackupCredentials given)
      throws RejectedException {
    RecoveryKeys old = parse(file);
    RecoveryKeys.Builder keys = old.toBuilder();
    keys.getRepositoryBuilder().getCredentialsBuilder().mergeFrom(given);
    return checkRepository(old.getRepository().getUrl(), given).isPresent()
            || keys.build().equals(old)
        ? Optional.empty()
        : Optional.of(text(keys));
  }

  /** Returns a recovery file with the address and the credentials that {@code changes} sets. */
  public static String changed(String file, BackupRepository changes) throws RejectedException {
    RecoveryKeys.Builder keys = parse(file).toBuilder().mergeRepository(changes);
    Refuse.ifPresent(
        checkRepository(keys.getRepository().getUrl(), keys.getRepository().getCredentials()));
    return text(keys);
  }

  /** Returns a recovery file that selects one of the repository's histories. */
  public static String withHistory(String file, String history) throws RejectedException {
    return text(parse(file).toBuilder().setHistory(history));
  }

  private static RecoveryKeys.Builder read(String text) {
    RecoveryKeys.Builder keys = RecoveryKeys.newBuilder();
    try {
      if (text.length() <= FILE_BYTES_MAX) {
        TextFormat.merge(text, keys);
      }
    } catch (TextFormat.ParseException e) {
      keys.clear();
    }
    return keys;
  }

  /** Reads a recovery file. No error quotes the file. */
  public static RecoveryKeys parse(String text) throws RejectedException {
    RecoveryKeys.Builder keys = read(text);
    BackupRepository repository = keys.getRepository();
    if (repository.getPassword().isEmpty()
        || !repository.getSwarmId().matches("\\w{1,64}")
        || keys.getStateKey().isEmpty()) {
      throw new RejectedException(
          Refuse.invalid(
              "the recovery file is damaged, or was not written by 'swarm backup enable'"));
    }
    BackupSettings settings =
        DEFAULTS.toBuilder()
            .mergeFrom(of(keys.build()).getSettings())
            .setImage(repository.getImage())
            .build();
    Refuse.ifPresent(check(settings));
    return keys.build();
  }
}
