package dev.swarm.worker.data.volume;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.operation.backup.SavedStateChooser.Listed;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupJobStatus.State;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.StoredBackup;
import dev.swarm.worker.engine.support.BackupTools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the leader's backup jobs on this node. A job outlives an election, and ends when no leader
 * asks for it any more. Thread-safe.
 */
final class BackupJobs {
  private static final Logger LOG = LoggerFactory.getLogger(BackupJobs.class);
  private static final Duration LEASE = Duration.ofSeconds(30);
  private static final Duration ANSWER_DELAY = Duration.ofSeconds(1);

  /** Keeps a listing within one message. */
  private static final int STATES_MAX = 10_000;

  private final NodeVolumes volumes;
  private final BackupTools tools;
  private final Clock clock;
  private final Executor threads;
  private final Runnable changed;
  private final StoreContact contact;
  private final Map<String, Job> jobs = new HashMap<>(); // guarded by this

  /** {@code changed} runs after a job that may have changed a volume. */
  BackupJobs(
      NodeVolumes volumes, BackupTools tools, Clock clock, Executor threads, Runnable changed) {
    this.volumes = volumes;
    this.tools = tools;
    this.clock = clock;
    this.threads = threads;
    this.changed = changed;
    contact = new StoreContact(clock);
  }

  /** Starts a job unless it exists, and returns its status after at most a second. Blocks. */
  synchronized BackupJobStatus ask(BackupJob request) throws InterruptedException {
    List.copyOf(jobs.values()).stream()
        .filter(old -> !old.request.getOperationId().equals(request.getOperationId()))
        .forEach(Job::cancel);
    Job job = jobs.get(request.getName());
    if (job == null) {
      job = new Job(request);
      jobs.put(request.getName(), job);
      threads.execute(job::run);
      threads.execute(job::cancelWhenForgotten);
    }
    job.askedNanos = clock.nanoTime();
    job.installs |= request.getInstall();
    notifyAll();
    while (job.isBusy() && waitUntil(job.askedNanos + ANSWER_DELAY.toNanos())) {}
    return job.status;
  }

  /** Waits for a notification, and returns false if the time had already come. */
  @SuppressWarnings("WaitNotInLoop") // all callers loop
  private boolean waitUntil(long nanos) throws InterruptedException {
    long left = nanos - clock.nanoTime();
    TimeUnit.NANOSECONDS.timedWait(this, left);
    return left > 0;
  }

  synchronized void close() {
    List.copyOf(jobs.values()).forEach(Job::cancel);
  }

  /** Its fields are guarded by the enclosing object. */
  private final class Job {
    private final BackupJob request;
    private BackupJobStatus status = BackupJobStatus.getDefaultInstance();
    private long askedNanos = clock.nanoTime();
    private boolean installs;
    private boolean cancelled;
    private @Nullable Thread thread;

    Job(BackupJob request) {
      this.request = request;
    }

    boolean isBusy() {
      return !cancelled
          && (status.getState() == State.RUNNING
              || (status.getState() == State.DOWNLOADED && installs));
    }

    void cancel() {
      cancelled = true;
      jobs.remove(request.getName(), this);
      if (thread != null) {
        thread.interrupt();
      }
      BackupJobs.this.notifyAll();
    }

    void cancelWhenForgotten() {
      synchronized (BackupJobs.this) {
        try {
          while (!cancelled && waitUntil(askedNanos + LEASE.toNanos())) {}
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
        cancel();
      }
    }

    void run() {
      BackupJobStatus.Builder result =
          BackupJobStatus.newBuilder()
              .setState(State.FAILED)
              .setMessage("internal error; see the node's daemon log");
      try {
        if (runOn(Thread.currentThread())) {
          tools.removeLeftovers();
          result = work().setState(State.DONE);
          contact.jobSucceeded(request, result.build());
        }
      } catch (IOException | RuntimeException | InterruptedException e) {
        result.setMessage(Excerpt.of(Reason.of(e), AgentMethod.ERROR_BYTES_MAX));
        LOG.info("backup job {} failed: {}", request.getKind(), Printable.of(result.getMessage()));
      } finally {
        var unused = runOn(null);
        unused = Thread.interrupted();
        volumes.removeLeftovers();
        report(result);
      }
    }

    private boolean runOn(@Nullable Thread current) {
      synchronized (BackupJobs.this) {
        thread = current;
        return !cancelled;
      }
    }

    private void report(BackupJobStatus.Builder now) {
      synchronized (BackupJobs.this) {
        // A stopped restic's last progress line can arrive after the job's failure.
        if (status.getState() != State.FAILED) {
          status = now.build();
        }
        BackupJobs.this.notifyAll();
      }
    }

    private BackupJobStatus.Builder work() throws IOException, InterruptedException {
      Restic restic =
          new Restic(
              tools,
              request.getRepository(),
              text -> report(BackupJobStatus.newBuilder().setMessage(text)));
      BackupJobStatus.Builder result = BackupJobStatus.newBuilder();
      Path directory = Path.of(request.getDirectory());
      switch (request.getKind()) {
        case CREATE -> restic.create();
        case OPEN -> restic.open();
        case TRY_READING -> restic.reach();
        case TRY_WRITING -> {
          restic.open();
          restic.tryWriting();
        }
        case SAVE_VOLUMES -> {
          try (VolumeSaver saver = new VolumeSaver(volumes, restic, request, clock, threads)) {
            if (contact.takeRecent(request)) {
              saver.skipProbe();
            }
            result.addAllVolumes(saver.save()).setPausedHealthCheck(saver.pausedHealthCheck());
          }
        }
        case RESTORE_VOLUMES, TRY_VOLUMES -> restore(restic, result);
        case SAVE_DIRECTORY ->
            result.setSnapshot(
                restic.saveState(directory, request.getTag(), Durations.toJava(request.getTime())));
        case RESTORE_DIRECTORY -> {
          restic.reach();
          restic.restore(request.getSnapshots(0), directory);
        }
        case RESTORE_STATE -> restic.restoreState(request.getSnapshots(0), directory);
        case LIST_STATES -> result.addAllStates(latestStates(restic));
        case FIND_UNSAVED -> result.addAllUnsaved(tools.findUnsaved());
        case CHECK_PATHS -> {
          PathChecker checker = PathChecker.ofHost(tools.engineRoot());
          request.getPathChecksList().forEach(path -> result.addPathChecks(checker.check(path)));
        }
        case LIST ->
            result.putAllListed(restic.list(request.getTag(), request.getEarlierTagsList()));
        case IDENTIFY -> result.setRepositoryId(restic.id());
        case VERIFY, FORGET -> maintain(restic, result);
        case KIND_UNSPECIFIED, UNRECOGNIZED ->
            throw new IOException("the node does not know this kind of job; upgrade it");
      }
      return result;
    }

    private static List<StoredBackup> latestStates(Restic restic) throws IOException {
      return restic.states().stream()
          .sorted(Comparator.comparing(Listed::date).reversed())
          .limit(STATES_MAX)
          .map(listed ->
              StoredBackup.newBuilder()
                  .setState(listed.snapshot())
                  .setTakenAt(Durations.toWire(listed.date()))
                  .build())
          .toList();
    }

    private void maintain(Restic restic, BackupJobStatus.Builder result) throws IOException {
      try {
        if (request.getKind() == BackupJob.Kind.VERIFY) {
          restic.verify(request.getPart()).ifPresent(result::setDamage);
        } else {
          restic.forget(request.getSnapshotsList().stream().map(ResticSnapshot::getId).toList());
        }
      } catch (Restic.LockedException e) {
        result.setLocked(true);
      }
    }

    private void restore(Restic restic, BackupJobStatus.Builder result)
        throws IOException, InterruptedException {
      try (VolumeRestorer restorer = new VolumeRestorer(volumes, restic)) {
        if (request.getKind() == BackupJob.Kind.TRY_VOLUMES) {
          restorer.test(request.getRestoresList());
        } else {
          restorer.download(request.getRestoresList());
          awaitInstall();
          try {
            result.addAllKept(restorer.install(request.getRestoresList()));
          } finally {
            changed.run();
          }
        }
      }
    }

    /**
     * Reports that the download is complete, and waits for the order to install. After this method,
     * a cancellation must not interrupt the job, or it would leave a group half installed.
     */
    private void awaitInstall() throws InterruptedException {
      synchronized (BackupJobs.this) {
        report(BackupJobStatus.newBuilder().setState(State.DOWNLOADED));
        while (!installs && !cancelled) {
          BackupJobs.this.wait();
        }
        if (!runOn(null)) {
          throw new InterruptedException("the job was cancelled");
        }
      }
    }
  }
}
