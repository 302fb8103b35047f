package dev.swarm.cli.daemon.api.routes.monitoring;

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
    String error = HealthCheckError.of(1, "password hunter2");
    ObjectNode report = JsonNodeFactory.instance.objectNode();
    String summary = "service web is in a crash loop, with 2 of 3 tasks running (" + error + ")";
    report.putArray("Problems").add(summary + ": find the cause");
    report.putArray("ProblemDetails").addObject().put("Summary", summary);
    report.putArray("Services").addObject().put("Reason", error).put("RunningTasks", 2);

    String shown = HealthRoutes.forViewer(report).toString();

    assertTrue(shown.contains("(hidden): find the cause"), shown);
    assertFalse(shown.contains("hunter2"), shown);
    assertTrue(shown.contains("exited with code 1 (hidden)\",\"RunningTasks\":2"), shown);
  }
}
