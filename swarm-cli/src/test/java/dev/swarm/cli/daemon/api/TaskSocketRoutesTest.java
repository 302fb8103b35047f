package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class TaskSocketRoutesTest {
  private static final String NOT_FOUND = "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n";

  @TempDir Path directory;

  private static Set<String> documentedExtensions() throws IOException {
    return new TreeSet<>(
        Files.readString(Path.of("../docs/reference/api.md"))
            .lines()
            .takeWhile(line -> !line.equals("## Fields and parameters"))
            .filter(line -> line.matches("\\| `[A-Z]+ /.*"))
            .map(line -> line.split("`", -1)[1])
            .toList());
  }

  @Test
  void apiSocketForContainersListsServicesTasksAndNodes() throws IOException {
    try (ApiServerFixture apiServerFixture = new ApiServerFixture(directory)) {
      for (String path : List.of("/services", "/tasks", "/nodes")) {
        RawHttpClient.Reply reply = apiServerFixture.task.get("/v1.41" + path);
        assertEquals(200, reply.status(), reply.text());
        assertEquals(apiServerFixture.client.get("/v1.41" + path).text(), reply.text());
      }
    }
  }

  @Test
  void apiSocketForContainersProxiesNonDockerRoutesInsteadOfServingThem() throws Exception {
    Set<String> extensions = documentedExtensions();
    assertTrue(extensions.contains("POST /swarm/backup"), extensions::toString);
    try (ApiServerFixture apiServerFixture = new ApiServerFixture(directory);
        SocketChannel task = apiServerFixture.task.open()) {
      assertEquals(extensions, new TreeSet<>(apiServerFixture.server.extensions()));
      for (String operation : extensions) {
        String request = operation.replace(" /", " /v1.41/").replace("{id}", "x") + " HTTP/1.1";
        ApiServerFixture.write(task, request + "\r\nHost: docker\r\nContent-Length: 0\r\n\r\n");
        FakeEngine.Call call = apiServerFixture.engine.next();
        assertTrue(call.head().startsWith(request), call.head());
        call.write(NOT_FOUND);
        assertEquals(NOT_FOUND, FakeEngine.read(task, NOT_FOUND.length()));
      }
      assertEquals(List.of(), List.copyOf(apiServerFixture.node.requests));
    }
  }
}
