package dev.swarm.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import java.io.IOException;

/**
 * A build tool that sends common API requests to a manager, so that the manager's JVM can record an
 * ahead-of-time (AOT) cache. Takes the manager's address and a repeat count as arguments.
 */
final class TrainingCalls {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String SERVICE = "trained";

  private TrainingCalls() {}

  public static void main(String[] arguments) throws IOException {
    try (ApiClient client = new ApiClient(Endpoint.parse(arguments[0]))) {
      client.post(RequestTarget.of("services", "create"), service(0));
      for (int turn = 1; turn <= Integer.parseInt(arguments[1]); turn++) {
        ask(client, turn);
      }
      client.delete(RequestTarget.of("services", SERVICE));
    }
  }

  private static void ask(ApiClient client, int turn) throws IOException {
    String config = "trained" + turn;
    ObjectNode spec = JSON.createObjectNode().put("Name", config).put("Data", "eA==");
    client.post(RequestTarget.of("configs", "create"), spec);
    client.get(RequestTarget.of("configs"));
    String version =
        client.get(RequestTarget.of("services", SERVICE)).at("/Version/Index").asText();
    client.post(
        RequestTarget.of("services", SERVICE, "update").with("version", version), service(turn));
    client.get(RequestTarget.of("services").with("status", "true"));
    client.get(RequestTarget.of("nodes"));
    client.get(RequestTarget.of("tasks"));
    client.delete(RequestTarget.of("configs", config));
    try {
      client.get(RequestTarget.of("volumes"));
    } catch (DaemonErrorException e) {
      // The request only needs to exercise the proxy code.
    }
  }

  private static ObjectNode service(int change) {
    ObjectNode spec = JSON.createObjectNode().put("Name", SERVICE);
    spec.putObject("Labels").put("change", Integer.toString(change));
    spec.putObject("TaskTemplate").putObject("ContainerSpec").put("Image", "busybox:latest");
    spec.putObject("Mode").putObject("Replicated").put("Replicas", 0);
    return spec;
  }
}
