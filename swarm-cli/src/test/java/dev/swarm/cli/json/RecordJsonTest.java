package dev.swarm.cli.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.core.TreeNode;
import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.json.SwarmBodies.Exec;
import dev.swarm.cli.json.SwarmBodies.LocalNode;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordJsonTest {
  private static JsonNode json(String text) throws IOException {
    return Json.parse(text.replace('\'', '"'));
  }

  @Test
  void responseMayOmitFieldsAndAddOthers() throws IOException {
    JsonNode response =
        json("{'NodeID':'n1','LocalNodeState':'new','RemoteManagers':null,'Added':[1]}");
    assertEquals(
        new LocalNode("n1", "", "new", false, "", List.of(), Optional.empty()),
        RecordJson.readResponse(LocalNode.class, response));
    assertEquals(
        RecordJson.empty(ApiViews.Info.class),
        RecordJson.readResponse(ApiViews.Info.class, json("{'Swarm':7,'Warnings':'x'}")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          []                       | expected an object, got a list
          {'tty':1}                | Tty: expected true or false, got the number 1
          {'Cmd':'sh'}             | Cmd: expected a list, got a string
          {'Cmd':['sh',null]}      | Cmd[1]: expected a string, got null
          {'ConsoleSize':[24,-1]}  | ConsoleSize[1]: -1 must not be negative
          """)
  void requestWithAnInvalidValueIsRejectedWithItsPath(String request, String error)
      throws IOException {
    JsonValueWithPath body = JsonValueWithPath.body(json(request), Integer.MAX_VALUE);
    assertEquals(
        "invalid request: " + error,
        assertThrows(InvalidJsonException.class, () -> RecordJson.read(Exec.class, body))
            .getMessage());
  }

  @Test
  void clientReadsAndWritesWithoutProtobuf() throws Exception {
    URL[] path =
        Stream.of(
                RecordJson.class,
                JsonNode.class,
                TreeNode.class,
                Class.forName("com.fasterxml.jackson.annotation.JsonValue"))
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
    try (var loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
      Class<?> records = loader.loadClass(RecordJson.class.getName());
      for (Class<? extends Record> type :
          List.of(
              Exec.class,
              ApiViews.Info.class,
              ApiViews.Named.class,
              ApiViews.ServiceView.class,
              ApiViews.TaskView.class)) {
        Object empty =
            records.getMethod("empty", Class.class).invoke(null, loader.loadClass(type.getName()));
        assertEquals(
            RecordJson.write(RecordJson.empty(type)).toString(),
            records.getMethod("write", Record.class).invoke(null, empty).toString());
      }
    }
  }
}
