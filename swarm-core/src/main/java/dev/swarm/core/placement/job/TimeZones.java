package dev.swarm.core.placement.job;

import dev.swarm.v1.ZoneOffsets;
import java.time.Instant;
import java.time.ZoneId;

/** The time zone rules that this manager knows. */
public interface TimeZones {
  /** The rules of the Java runtime. */
  TimeZones BUNDLED = ZoneTables::bundled;

  /** Returns a region's offsets for the years around {@code now}. */
  ZoneOffsets offsets(ZoneId zone, Instant now);
}
