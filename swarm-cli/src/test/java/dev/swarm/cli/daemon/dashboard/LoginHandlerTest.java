package dev.swarm.cli.daemon.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.connection.Endpoint;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.RandomIds;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.VirtualThreadPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginHandlerTest {
  private final Server server = new Server(new VirtualThreadPool());
  private final ServerConnector connector = new ServerConnector(server, 1, 1);
  private final List<String> forwarded = new CopyOnWriteArrayList<>();

  @BeforeEach
  void start() throws Exception {
    connector.setHost("127.0.0.1");
    server.addConnector(connector);
    RandomIds ids = new RandomIds(new SecureRandom());
    server.setHandler(
        new LoginHandler(
            new OneTimeLinkAuth(ids),
            new CredentialSignIn(Endpoint.parse("/unused.sock"), ids, new SystemClock()),
            new LoginSessions(ids, new SystemClock()),
            new StaticFileHandler(),
            new Handler.Abstract() {
              @Override
              public boolean handle(Request request, Response response, Callback callback) {
                forwarded.add(request.getMethod());
                callback.succeeded();
                return true;
              }
            }));
    server.start();
  }

  @AfterEach
  void stop() throws Exception {
    server.stop();
  }

  /** In the dashboard, the next handler disables the connection's idle timeout. */
  @ParameterizedTest
  @CsvSource({"/dashboard.css, text/css", "/icon.svg, image/svg+xml"})
  void unauthenticatedRequestForAPublicAssetDoesNotReachTheNextHandler(String path, String type)
      throws Exception {
    DashboardTestClient client = DashboardTestClient.anonymous(connector.getLocalPort());
    DashboardTestClient.Reply asset = client.get(path);
    var _ = client.send("POST", path, "");
    assertEquals(List.of(), forwarded);
    assertEquals(200, asset.status());
    assertEquals(type, asset.header("Content-Type").orElseThrow().split(";", 2)[0]);
  }
}
