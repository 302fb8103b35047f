package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Any;
import com.google.protobuf.StringValue;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CustomRuntimeUpdateTest {
  @Test
  void scaleThroughTheApiKeepsTheTaskSpec(@TempDir Path directory) throws IOException {
    RawHttpClient client = new RawHttpClient(directory.resolve("api.sock"));
    try (InProcessLeader leader = new InProcessLeader(directory.toString());
        var _ = leader.serveApi(client.socket(), new FakeNode(), 47)) {
      var control = ControlGrpc.newBlockingStub(leader.channel());
      ServiceSpec.Builder spec = ServiceSpec.newBuilder();
      spec.getAnnotationsBuilder().setName("mail");
      spec.getReplicatedBuilder().setReplicas(1);
      spec.getTaskBuilder()
          .getGenericBuilder()
          .setKind("mailer")
          .setPayload(Any.pack(StringValue.of("queue")));
      ServiceSpec before =
          control
              .createService(CreateServiceRequest.newBuilder().setSpec(spec).build())
              .getService()
              .getSpec();

      JsonNode shown = client.get("/services/mail").json();
      String path = "/services/mail/update?version=" + shown.at("/Version/Index");
      String scaled = shown.path("Spec").toString().replace("\"Replicas\":1", "\"Replicas\":3");
      assertEquals(400, client.post(path, scaled.replace("mailer", "other")).status());
      assertEquals(400, client.post("/services/create", scaled.replace("mail", "new")).status());
      assertEquals(200, client.post(path, scaled).status());

      ServiceSpec after =
          control.listServices(ListServicesRequest.getDefaultInstance()).getServices(0).getSpec();
      assertEquals(3, after.getReplicated().getReplicas());
      assertEquals(before.getTask(), after.getTask());
    }
  }
}
