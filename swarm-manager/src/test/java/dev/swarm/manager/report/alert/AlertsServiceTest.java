package dev.swarm.manager.report.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.manager.Manager;
import dev.swarm.node.client.Alerts;
import dev.swarm.node.client.NotFoundException;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.worker.api.InvalidRequestException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlertsServiceTest {
  @Test
  void javaClientManagesAndTestsAReceiver() throws IOException {
    HttpServer refusing =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    refusing.start();
    try (Manager manager = Manager.inMemory()) {
      manager
          .when(state -> state.featureLevel() >= FeatureLevel.MINIMUM)
          .toCompletableFuture()
          .join();
      Alerts alerts = SwarmClient.of(manager.localChannel()).alerts();
      alerts.add(
          ReceiverSpec.newBuilder()
              .setName("ops")
              .setUrl("http://127.0.0.1:" + refusing.getAddress().getPort() + "/secret")
              .setFormat(ReceiverSpec.Format.TEXT)
              .build());
      String error =
          assertThrows(InvalidRequestException.class, () -> alerts.test("ops")).toString();
      assertTrue(error.contains("ops failed") && !error.contains("secret"), error);
      alerts.silence(Duration.ofHours(2));
      assertTrue(alerts.list().getFirst().hasSilencedUntil());
      alerts.silence("ops", Duration.ZERO);
      assertFalse(alerts.list().getFirst().hasSilencedUntil());
      assertEquals(List.of(), alerts.problems());
      alerts.remove("ops");
      assertThrows(NotFoundException.class, () -> alerts.remove("ops"));
    } finally {
      refusing.stop(0);
    }
  }
}
