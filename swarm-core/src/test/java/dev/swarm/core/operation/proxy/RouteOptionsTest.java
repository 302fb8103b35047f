package dev.swarm.core.operation.proxy;

import static dev.swarm.core.operation.proxy.RouteOptionFixture.HASH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.swarm.core.control.service.RouteOptionAdmission;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.RouteOptionException;
import dev.swarm.core.model.spec.RouteOptionParser;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RouteOptionsTest {
  private final RouteOptionFixture shop = new RouteOptionFixture();

  private void assertRejected(String cause, Runnable request) {
    long index = shop.cluster.snapshot().index();
    String message = String.valueOf(assertThrows(AssertionError.class, request::run).getMessage());
    assertTrue(message.contains(cause) && !message.contains(HASH.substring(7, 20)), message);
    assertEquals(index, shop.cluster.snapshot().index());
  }

  private static String repeat(int count, String format, String separator) {
    return IntStream.range(0, count)
        .mapToObj(format::formatted)
        .collect(Collectors.joining(separator));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "basicauth@a.test/admin=users | did you mean dev.swarm.domain.basic-auth?",
        "headers.X-Frame-Options=DENY | did you mean dev.swarm.domain.header?",
        "basic-auth=bank_users | a secret that the service has",
        "basic-auth=ann:" + HASH + " | a secret that the service has",
        "basic-auth= | a secret that the service has",
        "basic-auth@a.test/admin=users | not a route of the service",
        "basic-auth@=users | not a route of the service",
        "allow= | addresses or subnets",
        "allow=10.0.0.0/33 | 10.0.0.0/33",
        "allow={env.HOME} | addresses or subnets",
        "compress=gzip | true or false",
        "header=X: 1 | must name a header",
        "header.*= | must name a header",
        "header.{env.HOME}=1 | must name a header",
        "header.X={env.HOME} | without braces",
        "'header.X=1\r\nY: 2' | one line",
        "header.content-length=1 | corrupt",
        "protocol=grpc | http, h2c or https",
        "redirect=b.test/{env.HOME} | another domain",
        "redirect@a.test=a.test | another domain"
      })
  void invalidOptionIsRejected(String option, String cause) {
    assertRejected(cause, () -> shop.serve("web", "a.test", option));
  }

  @Test
  void twoSpellingsOfOneOptionAreRejected() {
    assertRejected(
        "same option", () -> shop.serve("web", "a.test", "allow@A.test=::1", "allow@a.test=false"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"users", "shop_users", "htpasswd"})
  void hashesStayInASecretThatFollowsRotations(String name) {
    shop.serve("web", "a.test", "basic-auth=" + name);
    assertFalse(shop.config().contains(HASH));

    String other = HASH.replace("5aAg", "6bBh");
    shop.rotate("\uFEFF# staff\r\n\r\nann:" + other + ":Ann Lee\r\n");
    assertEquals(CaddyPasswords.variable(other) + "=" + other + "\n", shop.hashes());

    shop.serve("web", "a.test");
    assertEquals("", shop.hashes());
    assertEquals(List.of(), shop.proxy().getContainer().getArgsList());
  }

  @Test
  void onlyAKnownUsersPasswordIsHashed() throws IOException {
    List<String> users = List.of("al", "ann", "anna");
    shop.rotate(users.stream().map(user -> user + ":" + HASH + "\n").collect(Collectors.joining()));
    shop.serve("web", "a.test", "basic-auth=users");
    Pattern known =
        Pattern.compile(
            new ObjectMapper()
                .readTree(shop.config())
                .findPath("{http.request.header.Authorization}")
                .path("pattern")
                .asText());

    for (String user : List.of("a", "al", "al9", "an", "ann", "ann;", "anna", "anna8")) {
      for (char first = 0; first < 256; first++) {
        byte[] credentials = (user + ":" + first).getBytes(StandardCharsets.ISO_8859_1);
        assertEquals(
            users.contains(user),
            known.matcher("Basic " + Base64.getEncoder().encodeToString(credentials)).find());
      }
    }
  }

  @Test
  void rotationToAMalformedFileIsRejected() {
    shop.serve("web", "a.test", "basic-auth=users");
    assertRejected("no users", () -> shop.rotate("# none"));
    assertRejected("line 2 of secret shop_users", () -> shop.rotate("\nann:$apr1$salt$hash"));
    assertRejected("cost", () -> shop.rotate("ann:" + HASH.replace("$04$", "$14$")));
    assertRejected("user name", () -> shop.rotate("{env.HOME}:" + HASH));
    assertRejected("repeats", () -> shop.rotate(("ann:" + HASH + "\n").repeat(2)));
    assertRejected("larger", () -> shop.rotate(repeat(1000, "u%d:" + HASH, "\n")));
  }

  @Test
  void storedInvalidOptionFailsOnlyItsServiceWhichCanStillBeScaled() {
    shop.store("web", "a.test", "basic-auth=missing");
    shop.store("blog", "b.test", "note=unknown");

    assertFalse(shop.config().contains("a.test"));
    assertTrue(shop.config().contains("b.test"));
    assertTrue(
        ProxyReport.status(shop.cluster.snapshot(), shop.cluster.now())
            .getDomains(0)
            .getError()
            .contains("basic-auth"));
    shop.cluster.submit(
        ServiceSpecFixtures.replicas(shop.site("web", "a.test", "basic-auth=missing"), 2));
  }

  @Test
  void anotherSitesChangesKeepTheAccessLogOfTheLastDay() {
    shop.serve("web", "a.test", "access-log=true");
    TaskId holder = ProxyCatalog.tasks(shop.cluster.snapshot()).toList().getLast().id();
    for (int change = 0; change < 10; change++) {
      shop.serve("blog", "b.test/" + change);
    }
    assertTrue(shop.cluster.snapshot().tasks().contains(holder));

    shop.cluster.advanceTime(Duration.ofDays(2));
    shop.serve("blog", "b.test");
    assertEquals(5, ProxyCatalog.tasks(shop.cluster.snapshot()).count());
  }

  @Test
  void optionsAddNoHandlerToAnotherSiteAndLimitTheLog() throws IOException {
    shop.serve("web", "a.test");
    shop.serve("blog", "b.test,b.test/x");
    JsonNode before =
        new ObjectMapper().readTree(shop.config()).at("/apps/http/servers/https/routes");
    shop.serve("blog", "b.test,b.test/x", "access-log=true", "allow@b.test/x=::1");
    JsonNode after =
        new ObjectMapper().readTree(shop.config()).at("/apps/http/servers/https/routes");

    assertEquals(before.size(), after.size());
    assertEquals(
        2,
        IntStream.range(0, after.size()).filter(i -> !after.get(i).equals(before.get(i))).count());
    assertTrue(shop.proxy().getLogDriver().containsOptions("max-size"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "access-log=true",
        "allow=::1",
        "basic-auth=users",
        "compress=true",
        "header.X=\"\\",
        "redirect=b.test",
        "strip-prefix=true"
      })
  void estimatedSizeCoversTheConfig(String option) throws RouteOptionException {
    assertEstimateCovers(repeat(40, "a.test/%d", ","), option);
  }

  @Test
  void estimatedSizeCoversTheHandlersOfAStickyRoute() throws RouteOptionException {
    assertEstimateCovers("a.test", "sticky=true");
  }

  @Test
  void proxyOfAnEarlierReleaseStopsReusingConnectionsToTheAuthService() throws IOException {
    shop.serve("login", "b.test:4180");
    shop.serve("web", "a.test", "forward-auth=login:4180");
    String id = shop.proxy().getContainer().getConfigs(0).getConfigId();
    Config stored = shop.cluster.snapshot().configs().find(id).orElseThrow();
    ByteString earlier =
        ByteString.copyFromUtf8(
            shop.config().replace("{\"enabled\":false}", "{\"idle_timeout\":\"1s\"}"));
    shop.cluster.apply(
        new Change.PutConfig(
            Config.of(stored.object().getSpec().toBuilder().setData(earlier).build()).withId(id)));

    shop.settle();

    assertEquals(
        List.of("{\"enabled\":false}"),
        new ObjectMapper()
            .readTree(shop.config()).findParents("handle_response").stream()
                .filter(proxy -> proxy.toString().contains("X-Forwarded-Uri"))
                .map(proxy -> proxy.at("/transport/keep_alive").toString())
                .toList());
    assertEquals(
        List.of(shop.proxy().getContainer().getConfigs(0)),
        ProxyCatalog.tasks(shop.cluster.snapshot())
            .filter(Task::isRunnable)
            .map(task -> task.template().spec().getContainer().getConfigs(0))
            .toList());
  }

  /** Deployed services are checked against the limit too, so the estimate must never rise. */
  @Test
  void estimatedSizeCoversFiftyRoutesWithSingleSignOn() throws RouteOptionException {
    shop.serve("login", "b.test:4180");

    assertEstimateCovers(repeat(50, "a.test/%d", ","), "forward-auth=login:4180/oauth2/auth");
  }

  private void assertEstimateCovers(String routes, String option) throws RouteOptionException {
    shop.serve("web", routes);
    int before = shop.config().length();
    shop.serve("web", routes, option);

    int growth = shop.config().length() - before;
    int estimate =
        RouteOptionParser.configBytes(
            RouteOptionAdmission.options(
                shop.cluster.snapshot(), shop.site("web", routes, option)));
    assertTrue(growth != 0 && growth <= estimate, growth + " of " + estimate);
  }

  @Test
  void sizeIsLimitedForAServiceAndForTheSwarm() {
    String header = "header.X=" + "x".repeat(7500);
    assertRejected("64 KiB", () -> shop.serve("web", repeat(5, "a.test/%d", ","), header));
    for (int i = 0; i < 7; i++) {
      shop.serve("web" + i, repeat(4, "a.test/" + i + "/%d", ","), header);
    }
    assertRejected("all services", () -> shop.serve("web", repeat(4, "a.test/x%d", ","), header));
  }
}
