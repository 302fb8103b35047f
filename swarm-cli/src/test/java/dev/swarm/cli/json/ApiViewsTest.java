package dev.swarm.cli.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Message;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.json.ApiViews.SwarmView;
import dev.swarm.cli.json.ApiViews.TaskView;
import dev.swarm.v1.CreateInvitationRequest;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.RebalanceRequest;
import dev.swarm.v1.WhatIfRequest;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that the views have the field names of the daemon's protobuf mappings. */
class ApiViewsTest {
  @Test
  void serviceAndNodeViewsReadWhatTheDaemonWrites() throws IOException {
    Service.Builder service = Service.newBuilder().setId("s1");
    service.getMetaBuilder().getVersionBuilder().setIndex(7);
    service.getSpecBuilder().getAnnotationsBuilder().setName("web").putLabels("a", "b");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(3);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setTty(true);
    JsonNode json = received(ServiceJsonMappings.SERVICE.write(service.build()));
    ApiViews.ServiceView view = RecordJson.readResponse(ApiViews.ServiceView.class, json);
    assertEquals("web", view.spec().name());
    assertEquals(3, view.slots());
    assertTrue(view.spec().taskTemplate().containerSpec().tty());
    assertEquals(new ApiViews.Named.Spec("web", Map.of("a", "b")), ApiViews.Named.of(json).spec());
    assertEquals(
        new ApiViews.Versioned("s1", new ApiViews.Versioned.Version(7), json.path("Spec")),
        RecordJson.readResponse(ApiViews.Versioned.class, json));

    Node.Builder node = Node.newBuilder();
    node.getDescriptionBuilder().setHostname("one");
    assertEquals(
        "one",
        ApiViews.Named.of(received(NodeJsonMappings.NODE.write(node.build())))
            .description()
            .hostname());
  }

  @Test
  void taskViewReadsWhatTheDaemonWrites() throws IOException {
    Task.Builder task =
        Task.newBuilder()
            .setServiceId("s1")
            .setNodeId("n1")
            .setSlot(2)
            .setDesiredState(TaskState.RUNNING);
    task.getStatusBuilder().setMessage("started");
    task.getSpecBuilder().getContainerBuilder().setTty(true);
    assertEquals(
        new TaskView(
            "s1",
            "n1",
            2,
            "running",
            new TaskView.Status("started"),
            new TaskView.Template(new TaskView.Container(true))),
        RecordJson.readResponse(
            TaskView.class, received(TaskJsonMappings.TASK.write(task.build()))));
  }

  @Test
  void swarmViewAndVerdictReadWhatTheDaemonWrites() {
    Cluster.Builder cluster = Cluster.newBuilder().setFeatureLevel(7).setVXLANUDPPort(4789);
    cluster.getRootCaBuilder().getJoinTokensBuilder().setWorker("w").setManager("m");
    cluster.getRootCaBuilder().getRootRotationBuilder();
    JsonNode json = ClusterJsonMappings.SWARM.write(cluster.build());
    assertEquals(
        new SwarmView(
            7, Optional.of(4789L), new SwarmView.Tokens("w", "m"), json.path("TLSInfo"), true),
        RecordJson.readResponse(SwarmView.class, json));
    JsonNode fits =
        WhatIfJsonMappings.PREDICTION.write(Prediction.newBuilder().setFits(true).build());
    assertTrue(RecordJson.readResponse(ApiViews.Verdict.class, fits).fits());
  }

  @Test
  void daemonKnowsEveryFieldOfTheRequests() {
    assertKnown(
        JoinTokenJsonMappings.REQUEST,
        CreateInvitationRequest.newBuilder(),
        new ApiViews.NewJoinToken(
            "worker",
            "pause",
            Duration.ofHours(1),
            Optional.of(1L),
            Optional.of(Map.of("a", "b"))));
    assertKnown(
        TaskMoveJsonMappings.REBALANCE,
        RebalanceRequest.newBuilder(),
        new ApiViews.Rebalance(true, List.of("web")));
    Optional<List<String>> nodes = Optional.of(List.of("n1"));
    assertKnown(
        WhatIfJsonMappings.REQUEST,
        WhatIfRequest.newBuilder(),
        new ApiViews.WhatIf(Optional.of(Map.of("web", 2L)), nodes, nodes, Optional.of(true)));
  }

  private static void assertKnown(
      ProtobufJsonMapping mapping, Message.Builder into, Record request) {
    JsonValueWithPath body = JsonValueWithPath.body(RecordJson.write(request), Integer.MAX_VALUE);
    mapping.merge(body, into);
    assertEquals(List.of(), body.unknownFields());
  }

  /** The mappings embed cached objects as text. */
  private static JsonNode received(JsonNode written) throws IOException {
    return Json.parse(written.toString());
  }
}
