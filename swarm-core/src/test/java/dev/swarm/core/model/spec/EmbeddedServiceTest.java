package dev.swarm.core.model.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class EmbeddedServiceTest {
  @Test
  void storedPayloadIsKeptOnlyIfTheUpdateHasTheSameRuntimeAndNoPayload() {
    ServiceSpec stored = spec("crawler", "old");

    assertEquals(stored, updated(spec("crawler", ""), stored));
    for (ServiceSpec sent :
        List.of(spec("crawler", "new"), spec("other", ""), ServiceSpec.getDefaultInstance())) {
      assertEquals(sent, updated(sent, stored));
    }
  }

  private static ServiceSpec updated(ServiceSpec sent, ServiceSpec stored) {
    ServiceSpec.Builder spec = sent.toBuilder();
    EmbeddedService.keepPayload(spec, stored);
    return spec.build();
  }

  private static ServiceSpec spec(String runtime, String payload) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    var generic = spec.getTaskBuilder().getGenericBuilder().setKind(runtime);
    if (!payload.isEmpty()) {
      generic.getPayloadBuilder().setTypeUrl(payload);
    }
    return spec.build();
  }
}
