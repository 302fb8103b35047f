package dev.swarm.manager.metrics;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.base.io.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

/** A Raft state machine wrapper that counts applied entries and times snapshot writes. */
final class TimedStateMachine implements StateMachine {
  private final StateMachine machine;
  private final IntConsumer applied;
  private final LongConsumer written;
  private final Clock clock;

  /**
   * Wraps {@code machine}. {@code applied} gets each entry's size; {@code written} gets each
   * finished snapshot write's start time.
   */
  TimedStateMachine(StateMachine machine, IntConsumer applied, LongConsumer written, Clock clock) {
    this.machine = machine;
    this.applied = applied;
    this.written = written;
    this.clock = clock;
  }

  @Override
  public void committed(byte[] entry) {
    machine.committed(entry);
    applied.accept(entry.length);
  }

  @Override
  public Image image() {
    Image image = machine.image();
    return out -> {
      long start = clock.nanoTime();
      image.write(out);
      written.accept(start);
    };
  }

  @Override
  public void restore(InputStream image) throws IOException {
    machine.restore(image);
  }

  @Override
  public Optional<SnapshotRule> snapshotRule() {
    return machine.snapshotRule();
  }

  @Override
  public void leadership(Leadership leadership) {
    machine.leadership(leadership);
  }

  @Override
  public void current() {
    machine.current();
  }
}
