package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.testing.TestSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the guide's set-up of oauth2-proxy with the real Caddy. */
@Tag("root")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class Oauth2ProxyTest {
  private static final String CHECK = "forward-auth=login:4180/oauth2/auth";

  /** Answers as oauth2-proxy 7.15.1 does to a visitor without a session. */
  private static final String REPLAY =
      """
      {"listen": [":4180"], "automatic_https": {"disable": true}, "routes": [{"handle": [
        {"handler": "static_response", "status_code": 401, "body": "Unauthorized\\n",
         "headers": {"Content-Type": ["text/plain; charset=utf-8"], "X-Content-Type-Options": ["nosniff"]}}]}]}
      """;

  /** An OAuth 2 provider at which ann is signed in. */
  private static final String PROVIDER =
      """
      {"listen": [":8080"], "automatic_https": {"disable": true}, "routes": [
        {"match": [{"path": ["/authorize"]}], "handle": [{"handler": "static_response", "status_code": 302,
          "headers": {"Location": ["{http.request.uri.query.redirect_uri}?code=1&{http.request.uri.query}"]}}]},
        {"match": [{"path": ["/token"]}], "handle": [{"handler": "static_response", "body": "access_token=1"}]},
        {"handle": [{"handler": "static_response", "body": "{\\"email\\": \\"ann@a.test\\"}"}]}]}
      """;

  private static final String APP =
      """
      {"listen": [":8001"], "automatic_https": {"disable": true}, "routes": [{"handle": [{"handler": "static_response",
        "body": "{http.request.host}{http.request.uri} for {http.request.header.X-Auth-Request-Email}"}]}]}
      """;

  private static final String PAGE = "/page%20one?x=1&y=2";
  private static final String ESCAPED_PAGE = "%2Fpage%2520one%3Fx%3D1%26y%3D2";

  private final RouteOptionFixture shop = new RouteOptionFixture();
  private final Path directory;
  private final RealCaddy caddy;

  Oauth2ProxyTest(@TempDir Path directory) {
    this.directory = directory;
    caddy = new RealCaddy(directory);
  }

  @BeforeEach
  void requireCaddy() throws IOException {
    RealCaddy.assumePrograms("caddy curl openssl ip");
  }

  @AfterEach
  void stop() {
    caddy.stop();
  }

  @Test
  void visitorWithoutASessionIsSentToTheSignInPage() throws IOException {
    shop.serve("login", "www.a.test/oauth2:4180");
    shop.serve(
        "web",
        "www.a.test:8001,b.test:8001,b.test/staff:8001",
        CHECK,
        "open=www.a.test",
        "forward-auth@b.test/staff=login:4180/oauth2/auth?allowed_groups=staff");
    caddy.start(shop, REPLAY, APP);

    assertEquals("302 /oauth2/sign_in?rd=" + ESCAPED_PAGE, answer("www.a.test" + PAGE));
    String elsewhere = "302 https://www.a.test/oauth2/sign_in?rd=https://b.test";
    assertEquals(elsewhere + ESCAPED_PAGE, answer("b.test" + PAGE));
    assertEquals(elsewhere + "%2Fstaff", answer("b.test/staff"));
    assertEquals(
        "Unauthorized\n401",
        caddy.get("www.a.test/", "-HAccept: application/json, */*", "-w%{http_code}"));
  }

  @Test
  void denialStaysIfNoRouteLeadsToTheSignInPage() throws IOException {
    shop.serve("login", "b.test/other:4180");
    shop.serve("web", "a.test:8001", CHECK);
    caddy.start(shop, REPLAY, APP);

    assertEquals("401", answer("a.test/"));
  }

  @Test
  void denialOfAnotherAuthServiceStays() throws IOException {
    shop.serve("login", "b.test:4180");
    shop.serve("web", "a.test:8001", "forward-auth=login:4180/auth");
    caddy.start(shop, REPLAY, APP);

    assertEquals("401", answer("a.test/"));
  }

  @Test
  void realProgramSignsInRenewsTheSessionAndSignsOut() throws IOException {
    startRealProgram("a.test/oauth2:4180", "--cookie-refresh=1s");
    assertEquals(
        "Unauthorized\n401 text/plain; charset=utf-8",
        caddy.get("http://a.test:4180/oauth2/auth", "-w%{http_code} %{content_type}"));

    assertTrue(browse("a.test" + PAGE).contains("name=\"rd\" value=\"/page%20one?x=1&amp;y=2\""));
    assertEquals(
        "a.test" + PAGE + " for ann@a.test", browse("a.test/oauth2/start?rd=" + ESCAPED_PAGE));

    String response;
    do {
      response = caddy.get("a.test/", "-i", "-bcookies", "-ccookies");
      assertTrue(response.endsWith("a.test/ for ann@a.test"), response);
    } while (!response.contains("set-cookie: _oauth2_proxy="));
    assertEquals("a.test/ for ann@a.test", browse("a.test/"));

    // Signing out leads to the site, and from there to the sign-in page.
    assertTrue(browse("a.test/oauth2/sign_out").contains("name=\"rd\" value=\"/\""));
  }

  @Test
  void realProgramSignsInOnItsOwnDomain() throws IOException {
    startRealProgram(
        "www.a.test:4180",
        "--skip-provider-button",
        "--cookie-domain=.a.test",
        "--whitelist-domain=.a.test");

    assertEquals("a.test" + PAGE + " for ann@a.test", browse("a.test" + PAGE));
  }

  private void startRealProgram(String route, String... flags) throws IOException {
    assumeTrue(TestSuite.FULL, "needs -Pfull");
    RealCaddy.assumePrograms("oauth2-proxy");
    shop.serve("login", route);
    shop.serve("web", "a.test:8001", CHECK);
    caddy.start(shop, PROVIDER, APP);
    List<String> command =
        new ArrayList<>(
            List.of(
                "oauth2-proxy",
                "--http-address=:4180",
                "--reverse-proxy",
                "--set-xauthrequest",
                "--email-domain=a.test",
                "--cookie-secret-file="
                    + Files.writeString(directory.resolve("cookie"), "0f".repeat(16)),
                "--client-id=wiki",
                "--client-secret-file=" + Files.writeString(directory.resolve("client"), "secret"),
                "--provider=keycloak",
                "--login-url=http://127.0.0.1:8080/authorize",
                "--redeem-url=http://127.0.0.1:8080/token",
                "--validate-url=http://127.0.0.1:8080/user",
                "--request-logging=false",
                "--auth-logging=false"));
    command.addAll(List.of(flags));
    caddy.spawn(command.toArray(String[]::new));
    // The proxy waits until the program listens.
    assertEquals("302", caddy.get("a.test/", "-w%{http_code}"));
  }

  private String answer(String url) throws IOException {
    return caddy.get(url, "-o/dev/null", "-w%{http_code} %header{location}");
  }

  /** Follows redirects and keeps cookies, as a browser does. */
  private String browse(String url) throws IOException {
    return caddy.get(url, "-L", "-bcookies", "-ccookies");
  }
}
