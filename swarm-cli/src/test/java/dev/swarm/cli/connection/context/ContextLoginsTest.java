package dev.swarm.cli.connection.context;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.connection.SshEndpoint;
import dev.swarm.cli.connection.SshTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ContextLoginsTest {
  @TempDir Path home;

  private ContextStore store() {
    return new ContextStore(Map.of("HOME", home.toString()));
  }

  private static SshLogin login(String url) {
    return SshLogin.of(SshTarget.parse(url), "/key");
  }

  @Test
  void loginsLeaveTheDescriptionAsOlderClientsReadIt() throws IOException {
    store().save("prod", ClientContext.EMPTY.at(List.of("ssh://a")), false);
    Path file = store().directory("prod").resolve("context.json");
    String description = Files.readString(file);
    assertEquals(Map.of(), store().logins());

    store().addNode("prod", "one", login("ssh://a"), true);
    store().addNode("prod", "two", login("ssh://admin@[2001:db8::1]:2222"), false);
    assertEquals(description, Files.readString(file));
    assertEquals(login("ssh://admin@[2001:db8::1]:2222"), store().logins().get("two"));
    assertEquals("/key", ((SshEndpoint) store().load("prod").endpoint()).identity());
  }

  @Test
  void aMovedNodeAndAReinstalledHostReplaceTheirLogins() throws IOException {
    store().addNode("prod", "one", login("ssh://a"), true);
    store().addNode("prod", "one", login("ssh://b"), true);
    store().addNode("prod", "two", login("ssh://b"), true);
    assertEquals(List.of("ssh://b"), store().describe("prod").hosts());
    assertEquals(Map.of("two", login("ssh://b")), store().logins());
  }

  @Test
  void formerNodesLoseTheirLoginsAndFormerManagersTheirHosts() throws IOException {
    store().save("prod", ClientContext.EMPTY.at(List.of("ssh://by-hand")), false);
    for (String node : List.of("removed", "demoted", "manager")) {
      store().addNode("prod", node, login("ssh://" + node), true);
    }
    store()
        .change(
            "prod", context -> context.retaining(Set.of("demoted", "manager"), Set.of("manager")));
    assertEquals(List.of("ssh://by-hand", "ssh://manager"), store().describe("prod").hosts());
    assertEquals(Set.of("demoted", "manager"), store().logins().keySet());
  }

  @Test
  void onlyAnotherSwarmsIdDropsTheStoredNodes() throws IOException {
    store().addNode("prod", "one", login("ssh://a"), true);
    store().change("prod", context -> context.forSwarm("first"));
    store()
        .change(
            "prod", context -> context.forSwarm("first").withNode("two", login("ssh://b"), true));
    assertEquals(List.of("ssh://a", "ssh://b"), store().describe("prod").hosts());

    store()
        .change(
            "prod",
            context -> context.forSwarm("second").withNode("three", login("ssh://b"), true));
    assertEquals("second", store().load("prod").swarmId());
    assertEquals(List.of("ssh://b"), store().describe("prod").hosts());
    assertEquals(Set.of("three"), store().logins().keySet());
  }
}
