package dev.swarm.worker;

import dev.swarm.core.api.Clock;
import dev.swarm.core.report.health.MemoryShortage;
import dev.swarm.v1.HostMemory;
import dev.swarm.v1.HostReport;
import dev.swarm.v1.PathReport;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Builds the report about this host for each heartbeat. Confined to the event loop. */
final class HostReporter {
  private static final Duration READ_INTERVAL = Duration.ofSeconds(5);

  private final Supplier<Optional<HostMemory>> readMemory;
  private final Supplier<Optional<PathReport>> paths;
  private final Clock clock;
  private Optional<HostMemory> memory = Optional.empty();
  private MemoryShortage shortage = MemoryShortage.NONE;
  private long nextReadNanos;

  HostReporter(
      Supplier<Optional<HostMemory>> readMemory,
      Supplier<Optional<PathReport>> paths,
      Clock clock) {
    this.readMemory = readMemory;
    this.paths = paths;
    this.clock = clock;
    nextReadNanos = clock.nanoTime();
  }

  HostReport report() {
    long now = clock.nanoTime();
    if (now - nextReadNanos >= 0) {
      nextReadNanos = now + READ_INTERVAL.toNanos();
      memory = readMemory.get();
      shortage = memory.map(reading -> shortage.after(reading, now)).orElse(MemoryShortage.NONE);
    }
    HostReport.Builder report = HostReport.newBuilder().setMemoryLow(shortage.low());
    memory.ifPresent(report::setMemory);
    paths.get().ifPresent(report::setPaths);
    return report.build();
  }
}
