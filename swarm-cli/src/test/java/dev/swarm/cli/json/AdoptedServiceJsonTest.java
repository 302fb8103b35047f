package dev.swarm.cli.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.TextFormat;
import dev.swarm.core.loop.adopt.DockerImport;
import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.manager.adopt.DockerDirectory;
import dev.swarm.testing.DockerStateBuilder;
import dev.swarm.testing.RecordedDockerDirectory;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client that sends back an adopted service's JSON, as scaling does, must change nothing. */
class AdoptedServiceJsonTest {
  private static final int API_MINOR = 52;

  @Test
  void valuesThatDockerStoresForUnsetFieldsSurviveARoundTrip() throws TextFormat.ParseException {
    Service service =
        TextFormat.parse(
            """
            id: "web"
            spec {
              annotations { name: "web" }
              task { container {
                image: "nginx"
                healthcheck {
                  test: "NONE" interval { seconds: 1 } timeout {} start_period {} start_interval {}
                }
                mounts { type: TMPFS target: "/tmp" tmpfs_options { options: "null" } }
                stop_grace_period {}
              } }
              replicated { replicas: 1 }
              update { parallelism: 1 delay {} }
              rollback { parallelism: 1 delay {} }
              networks { target: "front" }
            }
            """,
            Service.class);

    assertRoundTrips(new DockerStateBuilder("10.1.0.1:2377").put(service).build());
  }

  @ParameterizedTest
  @EnumSource(names = {"ENGINE_20_10", "ENGINE_28_5_LOCKED"})
  void servicesOfARealEngineSurviveARoundTrip(RecordedDockerDirectory recorded, @TempDir Path dir)
      throws Exception {
    assertRoundTrips(DockerDirectory.open(recorded.copyTo(dir)).readState(recorded.unlockKey()));
  }

  private static void assertRoundTrips(DockerState state) {
    var services = DockerImport.convert(state).services();
    assertFalse(services.isEmpty());
    for (var service : services.values()) {
      var json = ServiceJsonMappings.SERVICE_SPEC.write(service.spec());
      assertEquals(
          service.spec(),
          ServiceJsonMappings.SERVICE_SPEC.readAs(
              ServiceSpec.class, JsonValueWithPath.body(json, API_MINOR)));
    }
  }
}
