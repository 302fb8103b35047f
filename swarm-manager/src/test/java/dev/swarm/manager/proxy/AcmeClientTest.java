package dev.swarm.manager.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.sim.VirtualTime;
import dev.swarm.manager.outbound.HttpEnvironment;
import dev.swarm.v1.ProxyPlan;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AcmeClientTest {
  @Test
  void orderGoesThroughTheHostsProxy() throws Exception {
    SecureRandom random = new SecureRandom();
    ProxyPlan.Builder plan = ProxyPlan.newBuilder().setAccount(AcmeClient.newAccount(random));
    plan.getSettingsBuilder().setAcmeDirectory("https://ca.invalid/directory");
    try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      FutureTask<String> request = new FutureTask<>(() -> readOneLineAndClose(proxy));
      new Thread(request).start();
      var host = new HttpEnvironment(Map.of("HTTPS_PROXY", "127.0.0.1:" + proxy.getLocalPort()));
      assertThrows(
          IOException.class,
          () -> AcmeClient.order(plan.build(), "shop.test", host, random, new VirtualTime()));
      assertEquals("CONNECT ca.invalid:443 HTTP/1.1", request.get(1, TimeUnit.MINUTES));
    }
  }

  private static String readOneLineAndClose(ServerSocket server) throws IOException {
    try (Socket client = server.accept();
        server) {
      return new BufferedReader(
              new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII))
          .readLine();
    }
  }
}
