package dev.swarm.cli.client.command.exec;

import dev.swarm.core.base.io.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Standard input whose first byte is read in advance, to learn whether the user passes any input.
 */
public final class PeekedInput extends InputStream {
  private final PushbackInputStream in;
  private final CompletableFuture<Boolean> empty = new CompletableFuture<>();
  private boolean begun;

  private PeekedInput(InputStream in) {
    this.in = new PushbackInputStream(in);
  }

  /** Starts to wait for the first byte, on another thread. */
  public static PeekedInput of(InputStream in) {
    PeekedInput input = new PeekedInput(in);
    Thread.ofPlatform().daemon().name("peek-stdin").start(input::peek);
    return input;
  }

  private void peek() {
    try {
      int first = in.read();
      if (first >= 0) {
        in.unread(first);
      }
      empty.complete(first < 0);
    } catch (IOException e) {
      // nohup opens standard input for writing. Any other failure must not pass for empty input.
      empty.complete(Reason.of(e).contains("Bad file descriptor"));
    }
  }

  /** Whether the input ends without data within {@code limit}. */
  public boolean endsEmptyWithin(Duration limit) {
    return empty.copy().completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  /** Whether data or the end has arrived. */
  public boolean isReady() {
    return empty.isDone();
  }

  /** Whether data has arrived. */
  public boolean hasData() {
    return !empty.getNow(true);
  }

  @Override
  public int read() throws IOException {
    return empty.join() ? -1 : in.read();
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    // A longer read would withhold the first byte until a second one arrives.
    int limit = begun ? length : Math.min(length, 1);
    begun |= limit > 0;
    return empty.join() ? -1 : in.read(into, offset, limit);
  }
}
