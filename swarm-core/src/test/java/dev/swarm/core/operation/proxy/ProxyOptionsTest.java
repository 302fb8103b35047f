package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.UpdateProxyRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProxyOptionsTest {
  private static final String PRIVATE_CA = "https://ca.test/directory";

  private final ClusterFixture cluster = new ClusterFixture();

  private void start() {
    cluster.cluster(FeatureLevel.known(), 5);
    NetworkSpec.Builder ingress = NetworkSpec.newBuilder().setIngress(true);
    ingress.getAnnotationsBuilder().setName("ingress");
    cluster.network(ingress.build());
    enable(settings().setAcmeDirectory(PRIVATE_CA));
  }

  private static ProxySettings.Builder settings() {
    return ProxySettings.newBuilder();
  }

  private ProxyStatus enable(ProxySettings.Builder settings) {
    return cluster.accept(ProxyControl.enable(settings.build(), AcmeAccount.getDefaultInstance()));
  }

  private ProxySettings update(ProxySettings.Builder changes, String... reset) {
    var request =
        UpdateProxyRequest.newBuilder().setSettings(changes).addAllResetSettings(List.of(reset));
    return cluster.accept(ProxyControl.configure(request.build())).getSettings();
  }

  private void updateService(ServiceSpec.Builder spec) {
    var proxy = ProxyCatalog.service(cluster.snapshot()).orElseThrow();
    cluster.accept(
        ProxyServiceGuard.update(
            UpdateServiceRequest.newBuilder()
                .setServiceId(proxy.id().value())
                .setServiceVersion(ToWire.version(proxy.meta().version()))
                .setSpec(spec)
                .build()));
  }

  private String image() {
    cluster.accept(ProxyDeployment.update());
    return ProxyCatalog.service(cluster.snapshot())
        .orElseThrow()
        .spec()
        .getTask()
        .getContainer()
        .getImage();
  }

  private void assertRejected(String reason, ProxySettings.Builder changes, String... reset) {
    String error =
        String.valueOf(
            assertThrows(AssertionError.class, () -> update(changes, reset)).getMessage());
    assertTrue(error.contains(reason), error);
  }

  @Test
  void updateKeepsOmittedSettings() {
    start();
    update(settings().setHealthPath("/up").addTrustedProxies("192.0.2.1"));

    assertEquals(
        settings()
            .setAcmeDirectory(PRIVATE_CA)
            .setImage("default")
            .addTrustedProxies("fd00::/8")
            .build(),
        update(settings().addTrustedProxies("fd00::/8"), "health_path"));
  }

  @Test
  void repeatedEnableKeepsOmittedSettingsAlsoAfterADisable() {
    start();
    ProxySettings chosen = update(settings().setImage("caddy:3").addTrustedProxies("192.0.2.1"));

    assertEquals(chosen, enable(settings()).getSettings());

    cluster.accept(ProxyControl.disable());
    assertEquals(
        chosen.toBuilder().setHealthPath("/up").build(),
        enable(settings().setHealthPath("/up")).getSettings());
  }

  @Test
  void upgradeMovesTheDefaultImageButNotAChosenOne() {
    start();
    // Feature level 9 stored the default image by its name.
    var old = ProxyCatalog.plan(cluster.snapshot()).toBuilder();
    old.getSettingsBuilder().setImage("caddy:2.11.2");
    cluster.apply(ProxyCatalog.put(old));

    assertEquals(DefaultImage.CADDY.reference(), image());
    assertEquals(DefaultImage.SETTING, enable(settings()).getSettings().getImage());

    update(settings().setImage("caddy:2.11.2"));
    update(settings().setHealthPath("/up"));
    assertEquals("caddy:2.11.2", image());
  }

  @Test
  void serviceUpdateCanPinTheImageButNotReplaceIt() {
    start();
    var spec = ProxyCatalog.service(cluster.snapshot()).orElseThrow().spec().toBuilder();
    String pinned = image() + "@sha256:" + "a".repeat(64);
    spec.getTaskBuilder().getContainerBuilder().setImage(pinned);
    updateService(spec);

    spec.getTaskBuilder().getContainerBuilder().setImage("caddy:3");
    AssertionError error = assertThrows(AssertionError.class, () -> updateService(spec));

    assertTrue(error.toString().contains("swarm proxy update --image"), error::toString);
    assertEquals(pinned, image());
  }

  @Test
  void badSettingsAreRejected() {
    start();

    assertRejected("invalid trusted proxy", settings().addTrustedProxies("cdn.test"));
    assertRejected("as a trusted proxy", settings().setProxyProtocol(true));
    assertRejected("invalid Caddy image", settings().setImage("no image"));
    assertRejected("no setting 'colour'", settings(), "colour");
    for (String path : List.of("/", "up", "/*", "/{env.HOME}", "/.well-known/acme-challenge/x")) {
      assertRejected("health path", settings().setHealthPath(path));
    }
    cluster.accept(ProxyControl.disable());
    assertRejected("disabled", settings());
  }
}
