package dev.swarm.cli.node.engineapi.routes;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.HealthCheckError;
import org.junit.jupiter.api.Test;

class HealthForViewerTest {
  @Test
  void theReportOmitsTheOutputOfHealthChecks() {
    String error = "web is crash-looping: " + HealthCheckError.of(1, "password hunter2");
    ObjectNode report = JsonNodeFactory.instance.objectNode();
    report.putArray("Problems").add(error);
    report.putArray("Services").addObject().put("Reason", error).put("RunningTasks", 2);

    String shown = HealthRoutes.forViewer(report).toString();

    assertFalse(shown.contains("hunter2"), shown);
    assertTrue(shown.contains("exited with code 1 (hidden)\",\"RunningTasks\":2"), shown);
  }
}
