package dev.swarm.cli.client.command.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.connection.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegistryAuthHeaderBuilderTest {
  private static final String IMAGE = "r.example:5000/app";
  private static final String HUB = "https://index.docker.io/v1/";

  @TempDir Path folder;
  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void useFolder() {
    environment.put("DOCKER_CONFIG", folder.toString());
    environment.put("PATH", folder.toString());
  }

  private void config(String json) throws IOException {
    Files.writeString(folder.resolve("config.json"), json.replace('\'', '"'));
  }

  private void helper(String name, String script) throws IOException {
    Path file = folder.resolve("docker-credential-" + name);
    Files.writeString(file, "#!/bin/sh\n[ \"$1\" = get ] || exit 9\nread server\n" + script + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  /** Installs a credential helper that returns the requested server name as the password. */
  private void echoingHelper(String name, String user) throws IOException {
    helper(name, "printf '{\"Username\":\"" + user + "\",\"Secret\":\"%s\"}' \"$server\"");
  }

  private static String auth(String login) {
    return "{'auth':'" + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)) + "'}";
  }

  private JsonNode sent(String image) throws IOException {
    String header =
        RegistryAuthHeaderBuilder.header(image, environment).getOrDefault("X-Registry-Auth", "");
    return Json.parse(new String(Base64.getUrlDecoder().decode(header), UTF_8));
  }

  private String login(String image) throws IOException {
    JsonNode sent = sent(image);
    return sent.path("username").asText() + " " + sent.path("password").asText();
  }

  private String error() {
    String message =
        String.valueOf(assertThrows(IOException.class, () -> sent(IMAGE)).getMessage());
    assertTrue(message.startsWith("cannot get the credentials for r.example:5000: "), message);
    assertFalse(message.contains("hunter2"), message);
    return message;
  }

  @Test
  void credHelpersOverrideCredsStoreWhichOverridesAuths() throws IOException {
    echoingHelper("store", "store");
    echoingHelper("own", "own");
    config(
        "{'credsStore':'store','credHelpers':{'a.example':'own','b.example':''},"
            + "'auths':{'b.example':%s,'c.example':%s}}".formatted(auth("file:b"), auth("file:c")));
    assertEquals("own a.example", login("a.example/app"));
    assertEquals("file b", login("b.example/app"));
    assertEquals("store c.example", login("c.example/app"));
  }

  @Test
  void dockerHubCredentialsAreLookedUpByTheIndexUrl() throws IOException {
    echoingHelper("own", "own");
    config("{'credHelpers':{'" + HUB + "':'own'}}");
    for (String image : List.of("nginx", "docker.io/team/app", "index.docker.io/team/app:1")) {
      assertEquals("own " + HUB, login(image));
      assertEquals(HUB, sent(image).path("serveraddress").asText());
    }
  }

  @Test
  void identityAndRegistryTokensAreSentInTheirOwnFields() throws IOException {
    echoingHelper("own", "<token>");
    config(
        "{'credHelpers':{'a.example':'own'},'auths':{'b.example':{'identitytoken':'i'},"
            + "'c.example':{'registrytoken':'r'}}}");
    assertEquals("a.example", sent("a.example/app").path("identitytoken").asText());
    assertEquals(" ", login("a.example/app"));
    assertEquals("i", sent("b.example/app").path("identitytoken").asText());
    assertEquals("r", sent("c.example/app").path("registrytoken").asText());
  }

  @Test
  void authEntryWithUrlKeyAndSpecialCharacterPasswordIsRead() throws IOException {
    String password = "{\"key\":\n\"ä\\\"}";
    config("\ufeff{'auths':{'https://r.example:5000/v1/':" + auth("me:" + password) + "}}");
    assertEquals("me " + password, login(IMAGE));
    assertTrue(sent("r.example/app").isMissingNode(), "another port is another registry");
  }

  @Test
  void dockerAuthConfigVariableOverridesTheConfigFile() throws IOException {
    config("{'auths':{'a.example':%s,'b.example':%s}}".formatted(auth("file:a"), auth("file:b")));
    String inline = "{'auths':{'a.example':" + auth("ci:a") + "}}";
    environment.put("DOCKER_AUTH_CONFIG", inline.replace('\'', '"'));
    assertEquals("ci a", login("a.example/app"));
    assertEquals("file b", login("b.example/app"));
  }

  @Test
  void missingCredentialsSendNoHeader() throws IOException {
    assertEquals(Map.of(), RegistryAuthHeaderBuilder.header(IMAGE, environment));
    helper("store", "echo credentials not found in native keychain; exit 1");
    config("{'credsStore':'store','auths':{'r.example:5000':{}}}");
    assertEquals(Map.of(), RegistryAuthHeaderBuilder.header(IMAGE, environment));
  }

  @Test
  void brokenHelperOrConfigErrorNamesTheCauseButNoPassword() throws IOException {
    config("{'credsStore':'store'}");
    assertTrue(error().endsWith("docker-credential-store was not found on the PATH"));
    helper("store", "echo hunter2; exit 2");
    assertTrue(error().contains("docker-credential-store exited with code 2"));
    helper("store", "echo hunter2");
    assertTrue(error().endsWith("of docker-credential-store is not a valid JSON object"));
    config("{'credsStore':'../store'}");
    assertTrue(error().endsWith("is not a credential helper name"));
    config("{'auths':hunter2");
    assertTrue(error().endsWith("config.json is not a valid JSON object"));
    config("{'auths':{'r.example:5000':{'auth':'hunter2!'}}}");
    assertTrue(error().contains("config.json is not USER:PASSWORD in Base64"));
  }

  private List<Boolean> requestsWithCredentials(String... words) throws IOException {
    String service =
        "{'ID':'s1','Spec':{'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'old'}}}}";
    Outcome outcome =
        new CommandRunner(folder, _ -> FakeDaemon.ok(service))
            .withEnvironment(environment)
            .run(words);
    assertEquals(0, outcome.code(), outcome.err());
    return outcome.requests().stream()
        .filter(request -> request.method().equals("POST") || request.path().contains("/distrib"))
        .map(request -> request.head().contains("X-Registry-Auth"))
        .toList();
  }

  @Test
  void helperCredentialsAreSentOnlyWithTheRegistryAuthFlag() throws IOException {
    echoingHelper("store", "store");
    config("{'credsStore':'store'}");
    assertEquals(
        List.of(true, true),
        requestsWithCredentials("service", "create", "-d", "--with-registry-auth", IMAGE));
    assertEquals(
        List.of(true, true),
        requestsWithCredentials(
            "service", "update", "-d", "--with-registry-auth", "--image", IMAGE, "web"));
    assertEquals(List.of(false, false), requestsWithCredentials("service", "create", "-d", IMAGE));
  }
}
