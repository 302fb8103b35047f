package dev.swarm.cli.daemon;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.wire.ExecPull;
import dev.swarm.v1.ExecStart;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskCommand;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Task;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An engine whose tasks have two servers. One echoes its input, and one ends its output immediately
 * and then reads. A debug container echoes too, and its image needs a second request.
 */
final class FakePortEngine extends ForwardingEngine {
  static final int ECHO = 7;
  static final int SINK = 9;

  /** All input of each connection to {@link #SINK}. */
  final BlockingQueue<ByteString> sunk = new LinkedBlockingQueue<>();

  private final AtomicBoolean pulled = new AtomicBoolean();

  FakePortEngine() {
    super(SimpleEngine.of("container", _ -> new CountDownLatch(1).await()));
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    return super.describe()
        .thenApply(offer ->
            new EngineOffer(
                offer.platform(),
                offer.resources(),
                offer.engine().toBuilder().addPlugins(ProjectLabels.PLUGIN).build()));
  }

  @Override
  public CompletionStage<TaskCommand> exec(Task task, ExecStart start) {
    if (start.hasDebug() && !pulled.getAndSet(true)) {
      return CompletableFuture.failedFuture(new EngineException(ExecPull.UNFINISHED));
    }
    TaskCommand echo = new FakeExecEngine.FakeCommand("cat", start.getUser());
    if (start.getForward().getCheckOnly()) {
      echo.close();
    } else if (start.getForward().getPort() == SINK) {
      return CompletableFuture.completedFuture(new Sink());
    } else if (start.hasForward() && start.getForward().getPort() != ECHO) {
      return CompletableFuture.failedFuture(new EngineException("connection refused"));
    }
    return CompletableFuture.completedFuture(echo);
  }

  private final class Sink implements TaskCommand {
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private ByteString input = ByteString.EMPTY;

    @Override
    public Optional<Output> read() {
      return Optional.empty();
    }

    @Override
    public void write(ByteString bytes) {
      input = input.concat(bytes);
    }

    @Override
    public void closeInput() {
      sunk.add(input);
      close();
    }

    @Override
    public void resize(int rows, int columns) {}

    @Override
    public int awaitExit() {
      ended.join();
      return 0;
    }

    @Override
    public void close() {
      ended.complete(null);
    }
  }
}
