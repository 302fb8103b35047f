package dev.swarm.core.control;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.RequestReceipt;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import docker.swarmkit.v1.CreateServiceRequest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetriedRequestTest {
  private final ClusterFixture cluster = new ClusterFixture();

  private Table<String, RequestReceipt> afterARequest() {
    cluster.accept(
        new RetriedRequest("a")
            .once(
                ServiceControl.create(
                    CreateServiceRequest.newBuilder()
                        .setSpec(ServiceSpecFixtures.replicated("web", 0))
                        .build())));
    return cluster.snapshot().table(StoredKinds.REQUEST_RECEIPTS);
  }

  @Test
  void fullTableDropsItsOldestReceipts() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    cluster.apply(receipt("oldest"));
    cluster.apply(
        IntStream.range(1, RetriedRequest.RECEIPTS_MAX)
            .mapToObj(i -> receipt("" + i))
            .toArray(Change[]::new));
    var receipts = afterARequest();
    assertTrue(receipts.contains("a") && !receipts.contains("oldest"));
    assertTrue(receipts.size() < RetriedRequest.RECEIPTS_MAX);
  }

  private static Change receipt(String id) {
    return new Change.Put<>(StoredKinds.REQUEST_RECEIPTS, new RequestReceipt(id, Meta.NONE));
  }
}
