package dev.swarm.compose.project;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProjectJobTest {
  private static EngineDescription engine(String version, String drivers) {
    EngineDescription.Builder engine = EngineDescription.newBuilder().setEngineVersion(version);
    for (String driver : drivers.split(" ", -1)) {
      engine.addPluginsBuilder().setType("Log").setName(driver);
    }
    return engine.build();
  }

  @Test
  void jobKeepsThePlacementLabelsButNotTheContainerName() {
    Map<String, String> kept =
        Map.of(
            StackLabel.KEY,
            "shop",
            ProjectLabels.PROJECT,
            "shop",
            ProjectLabels.NODE,
            "n1",
            "swarm.compose.shared-paths",
            "/srv");
    ServiceSpec.Builder service = ServiceSpec.newBuilder();
    service
        .getAnnotationsBuilder()
        .setName("shop_web")
        .putAllLabels(kept)
        .putLabels(ExecLabels.CONTAINER_NAME, "front");
    service.getTaskBuilder().getContainerBuilder().setImage("nginx");
    assertEquals(kept, ProjectJob.of(service.build(), List.of()).getAnnotations().getLabelsMap());
  }

  @ParameterizedTest
  @CsvSource({
    "'', 23.0.0, json-file local, local, 1t",
    "none, 28.5.1, json-file local, local, 1t",
    "local, 20.10.24+dfsg1, json-file local, local, 1t",
    "syslog, 28.5.1, json-file local, syslog, 1m",
    "'', 4.3.1, k8s-file journald, '', 1m"
  })
  void outputIsKeptByADriverThatEveryEngineHas(
      String own, String version, String drivers, String expected, String size) {
    TaskSpec.Builder job = TaskSpec.newBuilder();
    job.getLogDriverBuilder().setName(own).putOptions("max-size", "1m");
    ProjectJob.keepWholeOutput(
        job,
        List.of(
            engine("29.0.0", "json-file local"),
            EngineDescription.getDefaultInstance(),
            engine(version, drivers)));
    assertEquals(expected, job.getLogDriver().getName());
    assertEquals(Map.of("max-size", size), job.getLogDriver().getOptionsMap());
  }

  @ParameterizedTest
  @CsvSource({"20.10.24+dfsg1, true", "23.0.0, false"})
  void onlyOldEnginesDropLineBreaks(String version, boolean drops) {
    assertEquals(drops, ProjectJob.dropsLineBreaks(engine(version, "local")));
  }
}
