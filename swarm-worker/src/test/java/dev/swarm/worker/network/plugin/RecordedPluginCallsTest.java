package dev.swarm.worker.network.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.worker.os.MemoryDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replays network plugin calls recorded from Docker Engine. They cover containers on four networks,
 * one internal and one with published ports, and an engine that is killed and restarted.
 */
class RecordedPluginCallsTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final MemoryDisk networks = new MemoryDisk();
  private final MemoryDisk endpoints = new MemoryDisk();
  private final FakeEndpointConnector panel = new FakeEndpointConnector();

  private record Call(String name, JsonNode request) {
    static Call parse(String line) {
      try {
        String[] words = line.split(" ", 2);
        return new Call(words[0], JSON.readTree(words[1]));
      } catch (IOException e) {
        throw new AssertionError(line, e);
      }
    }
  }

  private static List<Call> calls(String engine) throws IOException {
    String name = "engine-" + engine + ".calls";
    try (InputStream file =
        Objects.requireNonNull(RecordedPluginCallsTest.class.getResourceAsStream(name))) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(Call::parse)
          .toList();
    }
  }

  private NetworkPlugin start() {
    try {
      NetworkPlugin plugin = new NetworkPlugin(endpoints);
      plugin.keepNetworks(networks);
      plugin.connect(panel, panel);
      return plugin;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"20.10", "28.5"})
  void allRecordedCallsSucceedAndLeaveNothingBehind(String engine) throws IOException {
    NetworkPlugin plugin = start();
    Set<String> seen = new TreeSet<>();
    for (Call call : calls(engine)) {
      JsonNode answer = plugin.answer(call.name(), call.request());
      assertFalse(answer.has("Err"), () -> call + ": " + answer);
      panel.ports.forEach((where, ports) -> seen.add(where + " " + ports.size()));
    }
    assertEquals(Set.of("ing 10.20.0.5 2"), seen);
    assertNothingIsLeft(plugin);
  }

  /** The engine retries unanswered calls, and the daemon may have restarted by then. */
  @ParameterizedTest
  @ValueSource(strings = {"20.10", "28.5"})
  void repeatsAndRestartsChangeNoAnswer(String engine) throws IOException {
    NetworkPlugin plugin = start();
    List<Map.Entry<String, JsonNode>> answers = new ArrayList<>();
    for (Call call : calls(engine)) {
      answers.add(Map.entry(call.name(), plugin.answer(call.name(), call.request())));
    }
    List<Map.Entry<String, JsonNode>> again = new ArrayList<>();
    for (Call call : calls(engine)) {
      JsonNode first = start().answer(call.name(), call.request());
      assertEquals(first, start().answer(call.name(), call.request()));
      again.add(Map.entry(call.name(), first));
    }
    assertEquals(answers, again);
    assertNothingIsLeft(start());
  }

  private void assertNothingIsLeft(NetworkPlugin plugin) throws IOException {
    assertEquals(List.of(), plugin.outlets());
    assertEquals(Set.of(), panel.vethPairs);
    assertEquals(Map.of(), panel.ports);
    assertEquals(Map.of(), networks.readAll());
    assertEquals(Map.of(), endpoints.readAll());
  }
}
