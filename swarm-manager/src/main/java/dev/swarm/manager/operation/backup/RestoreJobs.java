package dev.swarm.manager.operation.backup;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.v1.BackupJob;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Runs the jobs of one restore, so that no node installs before all have downloaded. Used once. */
final class RestoreJobs {
  private static final Duration LEASE_RENEWAL = Duration.ofSeconds(5);

  private final List<BackupJob> jobs;
  private final JobPoller poller;
  private final Clock clock;
  private final Set<BackupJob> downloaded = new HashSet<>(); // on the event loop
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  RestoreJobs(List<BackupJob> jobs, JobPoller poller, Clock clock) {
    this.jobs = jobs;
    this.poller = poller;
    this.clock = clock;
  }

  /**
   * Completes when all nodes have downloaded their snapshots, and fails as soon as one job fails.
   */
  CompletionStage<Void> download() {
    return download(() -> true);
  }

  private CompletionStage<Void> download(BooleanSupplier quiet) {
    for (BackupJob job : jobs) {
      hold(job, quiet)
          .whenComplete((done, failure) -> {
            if (failure == null) {
              ready.complete(null);
            } else {
              ready.completeExceptionally(failure);
            }
          });
    }
    return ready;
  }

  /**
   * Runs a job's download, and then repeats the request until all jobs may install. A node cancels
   * a job that the leader no longer polls, and would lose the download.
   */
  private CompletionStage<?> hold(BackupJob job, BooleanSupplier quiet) {
    return poller
        .run(node(job), job)
        .thenCompose(status -> {
          downloaded.add(job);
          long renewal = clock.nanoTime() + LEASE_RENEWAL.toNanos();
          return poller.until(() -> awaited(quiet).filter(text -> clock.nanoTime() - renewal < 0));
        })
        .thenCompose(done ->
            awaited(quiet).isEmpty()
                ? CompletableFuture.completedStage(job)
                : hold(job, quiet).thenApply(held -> job));
  }

  private Optional<String> awaited(BooleanSupplier quiet) {
    if (downloaded.size() < jobs.size()) {
      return Optional.of("waiting for the other downloads");
    }
    return quiet.getAsBoolean() ? Optional.empty() : Optional.of("waiting for the tasks to stop");
  }

  /**
   * Downloads the snapshots, waits until the tasks have stopped, and installs the snapshots.
   * Returns the IDs of the copies whose earlier data the nodes have kept.
   *
   * @param quiet whether the volumes' tasks have stopped
   */
  CompletionStage<List<String>> install(BooleanSupplier quiet) {
    return download(quiet)
        .thenCompose(done -> poller.each(jobs, job -> node(job).value(), this::install))
        .thenApply(kept -> kept.stream().flatMap(List::stream).toList());
  }

  private CompletionStage<List<String>> install(BackupJob job) {
    return poller
        .run(node(job), job.toBuilder().setInstall(true).build())
        .thenApply(status ->
            status.getKeptList().stream().map(name -> NodeVolume.id(name, node(job))).toList());
  }

  private static NodeId node(BackupJob job) {
    return new NodeId(job.getRestores(0).getNodeId());
  }
}
