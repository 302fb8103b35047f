package dev.swarm.compose.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.project.ProjectJob;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.RoutePorts;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.testing.FakeProjectCluster;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComposeRoutesTest {
  @TempDir Path folder;

  @Test
  void routeLabelsMoveToTheServiceAndNotToItsOneOffJob() throws IOException {
    ServiceSpec web =
        ComposeFixture.web(
            "labels: {dev.swarm.domain: a.example.com, dev.swarm.domain.compress: 'true', team:"
                + " a}");

    assertEquals(List.of("a.example.com"), DomainRoute.entries(web));
    assertTrue(web.getAnnotations().containsLabels("dev.swarm.domain.compress"));
    assertTrue(web.getTask().getContainer().containsLabels("team"));
    assertFalse(ProjectJob.of(web, List.of()).toString().contains(DomainRoute.LABEL));
  }

  @Test
  void deployLabelWinsWithAWarning() throws IOException {
    String keys =
        "labels: {dev.swarm.domain: a.example.com}, expose: [81], deploy: {labels:"
            + " {dev.swarm.domain: b.example.com}}";

    String file = "services: {web: {image: web, " + keys + "}}";

    assertEquals(
        List.of("b.example.com"),
        DomainRoute.entries(ComposeFixture.spec(file).getServices(0).getSpec()));
    assertLinesMatch(
        List.of("Ignoring .*dev.swarm.domain: deploy.labels has another value\n"),
        ComposeFixture.project(file).warnings());
  }

  @Test
  void projectUsesItsImagesPortEvenWhileNoNodeCanReadTheImage() throws IOException {
    ComposeFixture.write(
        folder,
        "== compose.yaml\nservices: {web: {image: web, labels: [dev.swarm.domain=a.example.com]}}");
    FakeProjectCluster cluster = new FakeProjectCluster();
    cluster.image.addPorts(3000);
    cluster.up(folder);
    ServiceSpec stored =
        RoutePorts.resolve(cluster.deployed.getFirst(), ServiceSpec.getDefaultInstance(), _ -> {});
    assertEquals(List.of("a.example.com:3000"), DomainRoute.entries(stored));

    cluster.deployed.set(0, stored);
    cluster.image.clear();
    cluster.up(folder);
    assertEquals(stored, RoutePorts.resolve(cluster.deployed.getFirst(), stored, _ -> {}));
  }
}
