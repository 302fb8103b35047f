package dev.swarm.worker.driver.docker;

import com.google.protobuf.ByteString;
import dev.swarm.worker.engine.TaskCommand;
import java.util.Optional;

/** A command that runs in the background, so its session has no input or output. */
final class DetachedCommand implements TaskCommand {
  @Override
  public Optional<Output> read() {
    return Optional.empty();
  }

  @Override
  public void write(ByteString bytes) {}

  @Override
  public void closeInput() {}

  @Override
  public void resize(int rows, int columns) {}

  @Override
  public int awaitExit() {
    return 0;
  }

  @Override
  public void close() {}
}
