package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EngineSwarmModeTest {
  @ParameterizedTest
  @CsvSource({
    "inactive, '', 0, '', ''",
    "inactive, '', 0, File exists, File exists",
    "active, other, 4789, '', member of a Docker swarm",
    "active, other, 4790, '', ''",
    "active, other, 0, '', ''",
    "locked, '', 0, File exists, member of a Docker swarm",
    "error, '', 0, File exists, File exists",
    "error, self, 0, '', with this node",
    "pending, self, 0, '', with this node",
    "active, self, 4790, '', with this node"
  })
  void overlaysAreRefusedOnlyIfTheEnginesSwarmConflicts(
      String state, String nodeId, int port, String failure, String expected) {
    ObjectNode info = new ObjectMapper().createObjectNode();
    ObjectNode swarm = info.putObject("Swarm").put("LocalNodeState", state).put("NodeID", nodeId);
    swarm.putObject("Cluster").put("DataPathPort", port);

    String problem = EngineSwarmMode.of(info).overlayProblem("self", 4789, failure);

    assertEquals(expected.isEmpty(), problem.isEmpty(), problem);
    assertTrue(problem.contains(expected), problem);
  }
}
