package dev.swarm.core.operation.image;

import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.v1.InspectImagesRequest;
import dev.swarm.v1.InspectImagesResponse;
import dev.swarm.v1.LocalImage;
import docker.swarmkit.v1.NodeRole;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class OutdatedImageQueryTest {
  private static final LocalImage OLD = build("old", "linux/amd64", 1000);
  private static final LocalImage NEW = build("new", "linux/amd64", 2000);

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");
  private final NodeId b = cluster.node("b");
  private final ServiceId web = cluster.running(image(global("shop_web"), "web:1"));

  @Test
  void imageRebuiltOnTheTasksNodesNeedsOnlyAForcedUpdate() {
    assertEquals(
        List.of(
            "service shop_web: 2 tasks run an older image than the tag web:1 names on nodes a, b;"
                + " run 'swarm service update --force shop_web' to replace them"),
        warnings(Map.of(a, answer(a, OLD, NEW), b, answer(b, OLD, NEW))));
  }

  @Test
  void nodeWithoutAnswerIsSkipped() {
    assertEquals(
        List.of(
            "service shop_web: 1 task runs an older image than the tag web:1 names on node a; run"
                + " 'swarm service update --force shop_web' to replace it"),
        warnings(Map.of(a, answer(a, OLD, NEW))));
  }

  @Test
  void imageRebuiltOnAManagerWithoutTasksMustBeCopiedFirst() {
    NodeId manager = cluster.node("m");
    cluster.apply(new Change.PutNode(cluster.node(manager).withRole(NodeRole.MANAGER)));
    assertEquals(
        InspectImagesRequest.newBuilder().addTags("web:1").build(),
        query(web).requests().get(manager));
    assertEquals(
        List.of(
            "service shop_web: 1 task runs an older image than the tag web:1 names on node m; push"
                + " that image to a registry or copy it to node a ('docker save', 'docker load'),"
                + " then run 'swarm service update --force shop_web' to replace it"),
        warnings(
            Map.of(
                a,
                answer(a, OLD, OLD),
                manager,
                InspectImagesResponse.newBuilder().putTags("web:1", NEW).build())));
  }

  @Test
  void otherPlatformOrImageStoreOrUnknownBuildTimeCausesNoWarning() {
    for (LocalImage other :
        List.of(
            OLD,
            build("arm", "linux/arm64", 2000),
            build("index", "linux/amd64", 1000),
            build("reproducible", "linux/amd64", 0))) {
      assertEquals(List.of(), warnings(Map.of(a, answer(a, OLD, OLD), b, answer(b, other, other))));
    }
  }

  @Test
  void tagThatWasMovedBackIsNotCalledNewer() {
    assertTrue(warnings(Map.of(a, answer(a, NEW, OLD))).getFirst().contains("a different image"));
  }

  @Test
  void eachNodeGetsOneRequestThatOmitsPinnedServices() {
    ServiceId db = cluster.running(image(global("db"), "db:1"));
    ServiceId pinned = cluster.running(image(global("pinned"), "web:2@sha256:" + "0".repeat(64)));
    Map<NodeId, InspectImagesRequest> requests = query(web, db, pinned).requests();
    assertEquals(Set.of(a, b), requests.keySet());
    assertEquals(
        InspectImagesRequest.newBuilder()
            .addTags("db:1")
            .addTags("web:1")
            .addTaskIds(task(web, a))
            .addTaskIds(task(db, a))
            .build(),
        requests.get(a));
  }

  @Test
  void tasksThatAnUpdateWillReplaceAreNotChecked() {
    Service updated = cluster.service(web);
    updated =
        updated.withSpec(
            image(updated.spec(), "web:2"), updated.endpoint(), 1000, Optional.empty());
    assertEquals(Map.of(), new OutdatedImageQuery(cluster.snapshot(), List.of(updated)).requests());
  }

  private OutdatedImageQuery query(ServiceId... services) {
    return new OutdatedImageQuery(
        cluster.snapshot(), Stream.of(services).map(cluster::service).toList());
  }

  private List<String> warnings(Map<NodeId, InspectImagesResponse> answers) {
    return query(web).warnings(answers);
  }

  private InspectImagesResponse answer(NodeId node, LocalImage running, LocalImage tagged) {
    return InspectImagesResponse.newBuilder()
        .putTasks(task(web, node), running)
        .putTags("web:1", tagged)
        .build();
  }

  private String task(ServiceId service, NodeId node) {
    return cluster
        .only(cluster.tasks(service).stream().filter(task -> task.node().equals(node)).toList())
        .id()
        .value();
  }

  private static LocalImage build(String id, String platform, long created) {
    return LocalImage.newBuilder()
        .setId(id)
        .setPlatform(platform)
        .setCreatedMillis(created)
        .build();
  }
}
