package dev.swarm.core.install.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.RescheduleDelay;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.GlobalService;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataWaitForecastTest {
  private final Annotations.Builder swarm = Annotations.newBuilder();
  private final Node.Builder node = Node.newBuilder();

  private static ServiceSpec.Builder service(int replicas, Mount.Type type, String source) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName("db");
    spec.getReplicatedBuilder().setReplicas(replicas);
    spec.getTaskBuilder().getContainerBuilder().addMountsBuilder().setType(type).setSource(source);
    return spec;
  }

  private String waiting(ServiceSpec.Builder spec) {
    return String.join(
        "",
        new DataWaitForecast(swarm.build(), List.of(node.build()))
            .waiting(
                List.of(
                    Service.create(
                        ServiceId.NONE, spec.build(), Endpoint.getDefaultInstance(), 0))));
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          1, VOLUME,  data,                 '',                               db (volume data)
          3, VOLUME,  data,                 '',                               db (volume data)
          1, VOLUME,  data,                 dev.swarm.reschedule-after=5m,    ''
          1, VOLUME,  data,                 dev.swarm.reschedule-after=never, ''
          1, VOLUME,  data,                 swarm.compose.project=shop,       ''
          1, VOLUME,  nfs,                  '',                               db (shared volume nfs)
          3, VOLUME,  nfs,                  '',                               ''
          1, VOLUME,  nfs,                  swarm.compose.project=shop,       db (shared volume nfs)
          1, VOLUME,  nfs,                  dev.swarm.multiple-writers=true,  ''
          1, VOLUME,  nfs,                  dev.swarm.on-disconnect=stop=30s, ''
          1, CLUSTER, disk,                 '',                               db (cluster volume disk)
          1, BIND,    /srv/db,              '',                               db (host path /srv/db)
          1, BIND,    /srv/db,              dev.swarm.reschedule-after=never, db (host path /srv/db)
          3, BIND,    /srv/db,              '',                               ''
          1, BIND,    /var/run/docker.sock, '',                               ''
          """)
  void namesOnlyTheServicesThatWaitLongerThanBefore(
      int replicas, Mount.Type type, String source, String label, String expected) {
    node.getDescriptionBuilder()
        .setFeatureLevel(11)
        .getEngineBuilder()
        .addVolumesBuilder()
        .setName("nfs")
        .setType("nfs");
    ServiceSpec.Builder spec = service(replicas, type, source);
    if (!label.isEmpty()) {
      String[] pair = label.split("=", 2);
      spec.getAnnotationsBuilder().putLabels(pair[0], pair[1]);
    }
    assertEquals(expected, waiting(spec));
  }

  @Test
  void swarmsDelayIsConsentOnlyForLocalVolumes() {
    swarm.putLabels(RescheduleDelay.LABEL, "5m");
    assertEquals("", waiting(service(1, Mount.Type.VOLUME, "data")));
    assertEquals("db (host path /srv)", waiting(service(1, Mount.Type.BIND, "/srv")));
  }

  @Test
  void globalServiceNeverWaits() {
    assertEquals(
        "",
        waiting(
            service(1, Mount.Type.VOLUME, "data").setGlobal(GlobalService.getDefaultInstance())));
  }
}
