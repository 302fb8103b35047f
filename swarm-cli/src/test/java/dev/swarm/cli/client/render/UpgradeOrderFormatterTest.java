package dev.swarm.cli.client.render;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpgradeOrderFormatterTest {
  private static ObjectNode node(String name, String program, int level, String state) {
    ObjectNode node = JsonNodeFactory.instance.objectNode().put("ID", name + "id");
    node.putObject("Description")
        .put("Hostname", name)
        .put("Program", program)
        .put("FeatureLevel", level);
    node.putObject("Status").put("State", state);
    return node;
  }

  private static JsonNode manager(ObjectNode node, String reachability, boolean leader) {
    node.putObject("ManagerStatus").put("Reachability", reachability).put("Leader", leader);
    return node;
  }

  @Test
  void workersAreUpgradedFirstAndTheLeaderLast() {
    assertEquals(
        narrow(
            """
            NODE  ROLE     VERSION  FEATURE LEVEL  UPGRADE
            w1    Worker   0.10.0   5              Done
            w2    Worker   0.9.0    4              Offline
            w10   Worker   0.9.0    4              Next
            m2    Manager  0.9.0    4              Later
            m1    Leader   0.9.0    4              Later
            Upgrade w10 next, then wait until 'swarm health' reports no problems.
            1 node runs Docker Engine's swarm mode: upgrade it at any time.
            """),
        text(
            manager(node("m1", "0.9.0", 4, "ready"), "reachable", true),
            manager(node("m2", "0.9.0", 4, "ready"), "reachable", false),
            node("w10", "0.9.0", 4, "ready"),
            node("w2", "0.9.0", 4, "down"),
            node("stock", "", 0, "ready"),
            node("w1", "0.10.0", 5, "ready")));
  }

  @Test
  void noUpgradeIsSuggestedWhileAManagerIsUnreachable() {
    assertEquals(
        narrow(
            """
            NODE  ROLE     VERSION  FEATURE LEVEL  UPGRADE
            w1    Worker   0.9.0    4              Later
            m2    Manager  0.9.0    4              Offline
            m1    Leader   0.9.0    4              Later
            Wait: manager m2 is unreachable. Bring it back online before you stop another node.
            """),
        text(
            manager(node("m1", "0.9.0", 4, "ready"), "reachable", true),
            manager(node("m2", "0.9.0", 4, "ready"), "unreachable", false),
            node("w1", "0.9.0", 4, "ready")));
  }

  @Test
  void managerWithoutAFeatureLevelIsPartOfTheOrder() {
    assertEquals(
        narrow(
            """
            NODE  ROLE     VERSION  FEATURE LEVEL  UPGRADE
            m2    Manager  -        0              Offline
            m1    Leader   0.9.0    4              Done
            Wait: manager m2 is unreachable. Bring it back online before you stop another node.
            """),
        text(
            manager(node("m1", "0.9.0", 4, "ready"), "reachable", true),
            manager(node("m2", "", 0, "ready"), "unreachable", false)));
  }

  @Test
  void workerIsSuggestedFirstIfAllNodesRunTheSameVersion() {
    assertEquals(
        narrow(
            """
            NODE  ROLE    VERSION  FEATURE LEVEL  UPGRADE
            w1    Worker  0.10.0   5              Later
            m1    Leader  0.10.0   5              Later
            All listed nodes run the same version. To upgrade, begin with w1.
            """),
        text(
            manager(node("m1", "0.10.0", 5, "ready"), "reachable", true),
            node("w1", "0.10.0", 5, "ready")));
  }

  private static String text(JsonNode... nodes) {
    return narrow(UpgradeOrderFormatter.render(List.of(nodes)).replaceAll("(?m) +$", ""));
  }

  /** Collapses column padding, which other tests cover. */
  private static String narrow(String page) {
    return page.replaceAll(" {2,}", "  ");
  }
}
