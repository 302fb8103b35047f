package dev.swarm.cli.daemon;

import com.google.protobuf.ByteString;
import dev.swarm.v1.ExecStart;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskCommand;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An engine with idle tasks and five commands. {@code cat} copies its input and reports terminal
 * sizes, {@code yes} writes forever, {@code sleep} never reads, {@code long} writes more than one
 * message holds, and {@code fail} writes to both streams and exits with 3. Other commands are left
 * to the default, which refuses.
 */
final class FakeExecEngine extends ForwardingEngine {
  static final String LONG_OUTPUT = "0123456789".repeat(30_000);

  final BlockingQueue<FakeCommand> started;

  FakeExecEngine() {
    this(new LinkedBlockingQueue<>());
  }

  FakeExecEngine(BlockingQueue<FakeCommand> started) {
    super(SimpleEngine.of("container", _ -> new CountDownLatch(1).await()));
    this.started = started;
  }

  @Override
  public CompletionStage<TaskCommand> exec(Task task, ExecStart start) {
    String program = start.getCommand(0);
    if (!program.matches("cat|yes|sleep|long|fail")) {
      return super.exec(task, start);
    }
    FakeCommand command = new FakeCommand(program, start.getUser());
    started.add(command);
    return CompletableFuture.completedFuture(command);
  }

  static final class FakeCommand implements TaskCommand {
    final String user;
    final AtomicInteger reads = new AtomicInteger();
    final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final BlockingQueue<Optional<Output>> output = new LinkedBlockingQueue<>();
    private final String program;

    FakeCommand(String program, String user) {
      this.user = user;
      this.program = program;
      if (program.equals("fail")) {
        print(false, "out");
        print(true, "err");
        closeInput();
      } else if (program.equals("long")) {
        print(false, LONG_OUTPUT);
        closeInput();
      }
    }

    private void print(boolean stderr, String text) {
      output.add(Optional.of(new Output(stderr, ByteString.copyFromUtf8(text))));
    }

    @Override
    public Optional<Output> read() throws IOException {
      reads.incrementAndGet();
      if (program.equals("yes")) {
        print(false, "y\n".repeat(16 << 10));
      }
      try {
        return output.take();
      } catch (InterruptedException e) {
        throw new InterruptedIOException();
      }
    }

    @Override
    public void write(ByteString bytes) {
      if (program.equals("sleep")) {
        closed.join();
      }
      output.add(Optional.of(new Output(false, bytes)));
    }

    @Override
    public void closeInput() {
      output.add(Optional.empty());
    }

    @Override
    public void resize(int rows, int columns) {
      print(false, rows + "x" + columns);
    }

    @Override
    public int awaitExit() {
      return program.equals("fail") ? 3 : 0;
    }

    @Override
    public void close() {
      closed.complete(null);
      closeInput();
    }
  }
}
