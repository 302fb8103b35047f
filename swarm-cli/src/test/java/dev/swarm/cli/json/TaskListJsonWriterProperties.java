package dev.swarm.cli.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.google.protobuf.Timestamp;
import docker.swarmkit.v1.Task;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class TaskListJsonWriterProperties {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private static void assertSameBytesAsMapping(List<Task> tasks) throws IOException {
    ArrayNode expected = MAPPER.createArrayNode();
    tasks.forEach(task -> expected.add(TaskJsonMappings.TASK.write(task)));
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    TaskListJsonWriter.write(tasks, written);
    // ISO 8859-1 has one character for each byte.
    assertEquals(
        new String(MAPPER.writeValueAsBytes(expected), StandardCharsets.ISO_8859_1) + "\n",
        written.toString(StandardCharsets.ISO_8859_1));
  }

  private static Task randomTask(long seed, double density) {
    return (Task) new RandomProtobufGenerator(seed, density).message(Task.getDefaultInstance());
  }

  /**
   * The generator follows the protobuf descriptors, and density 1 sets every field. This property
   * therefore fails if a new field is in the mapping but not in the writer.
   */
  @Property(tries = 100)
  void randomTasksHaveTheSameBytesAsWithTheMapping(@ForAll long seed) throws IOException {
    assertSameBytesAsMapping(
        List.of(randomTask(seed, 1), randomTask(seed + 1, 0.6), randomTask(seed + 2, 0.3)));
  }

  @Example
  void emptyListAndEmptyTaskHaveTheSameBytesAsWithTheMapping() throws IOException {
    assertSameBytesAsMapping(List.of());
    assertSameBytesAsMapping(List.of(Task.getDefaultInstance()));
  }

  @Example
  void textIsEscapedAsWithTheMapping() throws IOException {
    List<Task> tasks = new ArrayList<>();
    for (char c = 0; c < 0x120; c++) {
      tasks.add(Task.newBuilder().setReason("a" + c + "b").build());
    }
    for (String text : List.of("😀", "\uD800", "x".repeat(20_000), "é😀\n".repeat(5000))) {
      tasks.add(Task.newBuilder().setId(text).setReason(text).build());
    }
    assertSameBytesAsMapping(tasks);
  }

  @Example
  void unknownStatesAndExtremeNumbersHaveTheSameBytesAsWithTheMapping() throws IOException {
    Task.Builder task = Task.newBuilder().setSlot(-1).setDesiredStateValue(7);
    task.getMetaBuilder()
        .setCreatedAt(Timestamp.newBuilder().setSeconds(Long.MIN_VALUE).setNanos(-1))
        .setUpdatedAt(Timestamp.newBuilder().setSeconds(1_700_000_000).setNanos(120_000_000));
    task.getStatusBuilder().setStateValue(-3).getContainerBuilder().setPid(Integer.MIN_VALUE);
    assertSameBytesAsMapping(List.of(task.build()));
  }
}
