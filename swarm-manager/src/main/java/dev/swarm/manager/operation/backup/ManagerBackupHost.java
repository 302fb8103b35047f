package dev.swarm.manager.operation.backup;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.operation.backup.SavedStateChooser;
import dev.swarm.core.store.Snapshot;
import dev.swarm.host.DurableFiles;
import dev.swarm.host.FileTrees;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.manager.operation.image.ImageStorage;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.worker.api.SwarmVersion;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a {@link BackupRunner} a manager's agents, disk and pushed images. Thread-safe. */
public final class ManagerBackupHost implements BackupHost {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerBackupHost.class);
  private static final String IMAGES = "images";
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

  private final NodeId self;
  private final AgentRequests agents;
  private final ImageStorage images;
  private final RecoveryService recovery;
  private final Optional<Path> root;
  private final Clock clock;
  private final SecureRandom random;
  private final Executor blocking;
  private final Queue<Path> directories = new ConcurrentLinkedQueue<>();

  /** Without a {@code root}, the directories are temporary files. */
  public ManagerBackupHost(
      NodeId self,
      AgentRequests agents,
      ImageStorage images,
      RecoveryService recovery,
      Optional<Path> root,
      Clock clock,
      SecureRandom random,
      Executor blocking) {
    this.self = self;
    this.agents = agents;
    this.images = images;
    this.recovery = recovery;
    this.root = root;
    this.clock = clock;
    this.random = random;
    this.blocking = blocking;
    root.ifPresent(ManagerBackupHost::delete);
  }

  @Override
  public NodeId self() {
    return self;
  }

  @Override
  public CompletionStage<BackupJobStatus> ask(NodeId node, BackupJob job) {
    return agents.ask(node, VolumeProtocol.BACKUP, job, ANSWER_TIMEOUT);
  }

  @Override
  public CompletionStage<StateFiles> write(Snapshot state, String key) {
    return async(() -> {
      Path directory = create();
      try (OutputStream out =
          new BufferedOutputStream(
              Files.newOutputStream(directory.resolve(SavedStateChooser.STATE_FILE)))) {
        BackupFile.write(
            state, BackupKey.parse(key), clock.now(), SwarmVersion.CURRENT, random, out);
      }
      return new StateFiles(
          directory.toString(), images.linkInto(directory.resolve(IMAGES), state));
    });
  }

  @Override
  public CompletionStage<String> directory() {
    return async(() -> create().toString());
  }

  private Path create() throws IOException {
    if (root.isPresent()) {
      DurableFiles.createDirectory(root.get());
    }
    Path directory =
        root.isPresent()
            ? Files.createTempDirectory(root.get(), "")
            : Files.createTempDirectory("swarm-backup");
    directories.add(directory);
    return directory.toAbsolutePath();
  }

  @Override
  public CompletionStage<Snapshot> read(String directory, String key) {
    return async(() -> {
      try (InputStream in =
          Files.newInputStream(
              Path.of(directory, SavedStateChooser.STATE_FILE), LinkOption.NOFOLLOW_LINKS)) {
        Snapshot state = BackupFile.read(in, BackupKey.parse(key), random);
        images.takeFrom(Path.of(directory, IMAGES));
        return state;
      }
    });
  }

  @Override
  public void clear() {
    for (Path next; (next = directories.poll()) != null; ) {
      Path directory = next;
      try {
        blocking.execute(() -> delete(directory));
      } catch (RejectedExecutionException e) {
        delete(directory);
      }
    }
  }

  private static void delete(Path directory) {
    try {
      FileTrees.delete(directory);
    } catch (IOException e) {
      LOG.warn("cannot delete the temporary files of a backup: {}", Reason.of(e));
    }
  }

  @Override
  public CompletionStage<?> resume() {
    return recovery.resume();
  }

  private <R> CompletionStage<R> async(Callable<R> work) {
    return CompletableFuture.completedFuture(work)
        .thenApplyAsync(
            _ -> {
              try {
                return work.call();
              } catch (Exception e) {
                throw new CompletionException(e);
              }
            },
            blocking);
  }
}
