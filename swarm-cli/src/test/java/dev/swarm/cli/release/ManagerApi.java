package dev.swarm.cli.release;

import static dev.swarm.cli.release.ReleasedDataIT.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.FileDownloadResponse;
import dev.swarm.cli.connection.RequestBody;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.operation.backup.BackupFile;
import dev.swarm.manager.operation.backup.BackupKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * Calls a manager's Engine API, which is much faster than starting a CLI process. A route has no
 * leading slash and at most one query parameter, and is not percent-encoded.
 */
record ManagerApi(Endpoint endpoint) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String BACKUP_KEY = "Swarm-Backup-Key";

  JsonNode get(String route) throws IOException {
    try (ApiClient client = new ApiClient(endpoint)) {
      return client.get(target(route));
    }
  }

  /** Sends no user agent, so the manager answers as it does to Docker's clients. */
  JsonNode getAsDocker(String route) throws IOException {
    var address = UnixDomainSocketAddress.of(((Endpoint.Unix) endpoint).path());
    try (SocketChannel channel = SocketChannel.open(address)) {
      String request = "GET /" + route + " HTTP/1.0\r\nHost: swarm\r\n\r\n";
      Channels.newOutputStream(channel).write(request.getBytes(StandardCharsets.UTF_8));
      byte[] response = Channels.newInputStream(channel).readAllBytes();
      return JSON.readTree(new String(response, StandardCharsets.UTF_8).split("\r\n\r\n", 2)[1]);
    }
  }

  JsonNode post(String route, Object body) throws IOException {
    try (ApiClient client = new ApiClient(endpoint)) {
      return client.post(target(route), JSON.valueToTree(body));
    }
  }

  void delete(String route) throws IOException {
    try (ApiClient client = new ApiClient(endpoint)) {
      client.delete(target(route));
    }
  }

  /** An older swarm's manager raises the level before it starts to lead. */
  void awaitSupportedLevel() {
    Poller.await(
        "the manager leads at the minimum feature level or above",
        LIMIT,
        () -> get("swarm").path("FeatureLevel").asInt() >= FeatureLevel.MINIMUM);
  }

  List<JsonNode> tasksOf(String service) throws IOException {
    return get("tasks?filters={\"service\":[\"" + service + "\"]}").valueStream().toList();
  }

  void scale(String service, int replicas) throws IOException {
    update(service, "/Mode/Replicated", "Replicas", replicas);
  }

  /** Sets one field of the object at {@code pointer} in the service's spec. */
  void update(String service, String pointer, String field, int value) throws IOException {
    JsonNode stored = get("services/" + service);
    ObjectNode spec = (ObjectNode) stored.path("Spec");
    spec.withObject(pointer).put(field, value);
    var _ = post("services/" + service + "/update?version=" + stored.at("/Version/Index"), spec);
  }

  String runningTask(String service) throws IOException {
    List<JsonNode> tasks = tasksOf(service);
    return tasks.stream()
        .filter(task -> task.at("/Status/State").asText().equals("running"))
        .filter(task -> !task.path("DesiredState").asText().equals("shutdown"))
        .map(task -> task.path("ID").asText())
        .findFirst()
        .orElseThrow(() -> new AssertionError("no task runs: " + tasks));
  }

  JsonNode taskTemplate(String service) throws IOException {
    return get("services/" + service).at("/Spec/TaskTemplate");
  }

  void awaitRunning(String service) {
    Poller.await("a task of " + service + " runs", LIMIT, () -> !runningTask(service).isEmpty());
  }

  void addRoute(String service, String route) throws IOException {
    JsonNode stored = get("services/" + service);
    ObjectNode labels = stored.withObject("/Spec/Labels");
    labels.put("dev.swarm.domain", labels.path("dev.swarm.domain").asText() + "," + route);
    var _ =
        post(
            "services/" + service + "/update?version=" + stored.at("/Version/Index"),
            stored.path("Spec"));
  }

  String proxyConfig() throws IOException {
    String id = taskTemplate("swarm-proxy").at("/ContainerSpec/Configs/0/ConfigID").asText();
    return new String(
        Base64.getDecoder().decode(get("configs/" + id).at("/Spec/Data").asText()),
        StandardCharsets.UTF_8);
  }

  void awaitBackupOperation(JsonNode operation) throws IOException {
    String route = "swarm/backups/operations/" + operation.path("ID").asText();
    Poller.await("the operation ends", LIMIT, () -> get(route).has("EndedAt"));
    JsonNode ended = get(route);
    assertEquals("done", ended.path("Phase").asText(), ended.toString());
  }

  /** Reads the state from a new backup, for the values that no route returns. */
  Snapshot storedState() throws IOException {
    try (ApiClient client = new ApiClient(endpoint);
        FileDownloadResponse backup =
            client.download(target("swarm/backup"), JSON.createObjectNode())) {
      return BackupFile.read(
          backup.body(), BackupKey.parse(backup.header(BACKUP_KEY)), new SecureRandom());
    }
  }

  /** Returns a secret's data, with one character for each byte. */
  String storedSecret(String name) throws IOException {
    return storedState().secrets().stream()
        .map(secret -> secret.object().getSpec())
        .filter(spec -> spec.getAnnotations().getName().equals(name))
        .findFirst()
        .orElseThrow()
        .getData()
        .toString(StandardCharsets.ISO_8859_1);
  }

  void restore(Path backup, String key, String address) throws IOException {
    try (ApiClient client = new ApiClient(endpoint);
        InputStream in = Files.newInputStream(backup)) {
      var _ =
          client.upload(
              target("swarm/restore").with("listenAddr", address).with("advertiseAddr", address),
              new RequestBody("application/octet-stream", Files.size(backup), in),
              Map.of(BACKUP_KEY, key));
    }
  }

  private static RequestTarget target(String route) {
    String[] parts = route.split("[?=]", 3);
    RequestTarget path = RequestTarget.of(parts[0].split("/", -1));
    return parts.length == 1 ? path : path.with(parts[1], parts[2]);
  }

  /** Returns a new credential for the user. */
  String renew(String user) throws IOException {
    return post("swarm/users/" + user + "/renew", Map.of()).path("Credential").asText();
  }
}
