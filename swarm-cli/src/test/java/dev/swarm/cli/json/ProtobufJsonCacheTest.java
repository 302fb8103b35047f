package dev.swarm.cli.json;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ProtobufJsonCacheTest {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  @Test
  void cachedJsonHasTheSameBytesAsUncachedJson() throws IOException {
    ProtobufJsonCache cache = new ProtobufJsonCache(ServiceJsonMappings.SERVICE_SPEC);
    for (int seed = 0; seed < 100; seed++) {
      ServiceSpec spec = new RandomProtobufGenerator(seed, 0.5).serviceSpec();
      byte[] expected = MAPPER.writeValueAsBytes(ServiceJsonMappings.SERVICE_SPEC.write(spec));
      assertArrayEquals(expected, MAPPER.writeValueAsBytes(cache.write(spec)));
      assertArrayEquals(expected, MAPPER.writeValueAsBytes(cache.write(spec)));
    }
  }

  @Test
  void eachOfTwoThousandMessagesIsConvertedOnce() {
    AtomicInteger conversions = new AtomicInteger();
    ProtobufJsonCache cache =
        new ProtobufJsonCache(
            ProtobufJsonMapping.of(Annotations.getDefaultInstance())
                .field("Name", "name")
                .written((_, _) -> conversions.incrementAndGet())
                .build());
    for (int i = 0; i < 20_000; i++) {
      var _ = cache.write(Annotations.newBuilder().setName("s".repeat(300) + i % 2000).build());
    }
    assertEquals(2000, conversions.get());
  }
}
