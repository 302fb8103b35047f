package dev.swarm.manager.loop;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.placement.job.TimeZones;
import dev.swarm.core.placement.job.ZoneTables;
import dev.swarm.v1.ZoneOffsets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The host's time zone rules, if they are newer than the Java runtime's. Not thread-safe. */
public final class HostTimeZones implements TimeZones {
  private static final Logger LOG = LoggerFactory.getLogger(HostTimeZones.class);
  private static final Pattern VERSION = Pattern.compile("# version (\\d{4}[a-z]+)");
  private static final Duration REUSE = Duration.ofMinutes(10);
  private static final int FILE_BYTES_MAX = 64 << 10;

  private final Path directory;
  private final Map<ZoneId, ZoneOffsets> recent = new HashMap<>();
  private final Set<ZoneId> warned = new HashSet<>();
  private Instant clearedAt = Instant.EPOCH;

  public HostTimeZones() {
    this(Path.of("/usr/share/zoneinfo"));
  }

  HostTimeZones(Path directory) {
    this.directory = directory;
  }

  @Override
  public ZoneOffsets offsets(ZoneId zone, Instant now) {
    if (Duration.between(clearedAt, now).abs().compareTo(REUSE) > 0) {
      recent.clear();
      clearedAt = now;
    }
    return recent.computeIfAbsent(zone, key -> newest(zone, now));
  }

  private ZoneOffsets newest(ZoneId zone, Instant now) {
    ZoneOffsets bundled = BUNDLED.offsets(zone, now);
    try {
      Matcher version = VERSION.matcher(new String(read("tzdata.zi"), StandardCharsets.US_ASCII));
      if (version.lookingAt() && version.group(1).compareTo(bundled.getVersion()) > 0) {
        int lastYear = now.atOffset(ZoneOffset.UTC).getYear() + ZoneTables.YEARS_AHEAD;
        return ZoneTables.of(
            zone, version.group(1), TzifReader.offsets(read(zone.getId()), lastYear), now);
      }
    } catch (IOException e) {
      if (warned.add(zone)) {
        LOG.warn(
            "cannot read the host's rules for time zone {}: {}; the bundled rules ({}) may be"
                + " outdated, so install the tzdata package",
            zone,
            Reason.of(e),
            bundled.getVersion());
      }
    }
    return bundled;
  }

  private byte[] read(String name) throws IOException {
    try (InputStream file = Files.newInputStream(directory.resolve(name))) {
      return file.readNBytes(FILE_BYTES_MAX);
    }
  }
}
