package dev.swarm.core.operation.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.operation.proxy.ProxyControl;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.ProxySettings;
import docker.swarmkit.v1.NetworkSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupGapsTest {
  @Test
  void defaultImageOfTheProxyIsNoGap() {
    assertEquals(List.of(), gapsWithProxy(ProxySettings.newBuilder()));
  }

  @Test
  void chosenImageOfTheProxyMayExistOnlyOnANode() {
    String gaps = gapsWithProxy(ProxySettings.newBuilder().setImage("own-caddy:1")).toString();
    assertTrue(gaps.contains("image own-caddy:1, which may exist only on a node"), gaps);
  }

  private static List<String> gapsWithProxy(ProxySettings.Builder settings) {
    ClusterFixture cluster = new ClusterFixture();
    cluster.cluster(FeatureLevel.known(), 5);
    NetworkSpec.Builder ingress = NetworkSpec.newBuilder().setIngress(true);
    ingress.getAnnotationsBuilder().setName("ingress");
    cluster.network(ingress.build());
    cluster.accept(ProxyControl.enable(settings.build(), AcmeAccount.getDefaultInstance()));
    return BackupGaps.of(cluster.snapshot());
  }
}
