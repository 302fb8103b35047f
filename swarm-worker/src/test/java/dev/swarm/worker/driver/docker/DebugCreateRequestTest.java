package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.v1.ExecStart;
import dev.swarm.worker.engine.EngineException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DebugCreateRequestTest {
  private static final String TASK =
      """
      {"Id": "abc", "Config": {"User": "12:34", "Env": ["PASSWORD=x"]},
       "HostConfig": {"CapDrop": ["ALL"], "CapAdd": null, "Memory": 1000, "PidsLimit": 9,
         "SecurityOpt": ["no-new-privileges=false", "apparmor=strict"],
         "Mounts": [{"Source": "data"}], "Devices": [{"PathOnHost": "/dev/sda"}]}}
      """;
  private static final String IMAGE =
      """
      {"Id": "sha256:1", "Config": {"User": "root", "Labels": {"com.docker.swarm.task.id": "other"}}}
      """;

  @Test
  void containerGetsTheTasksUserAndLimitsButNeitherItsDataNorTheImagesLabels() throws IOException {
    ExecStart.Builder start = ExecStart.newBuilder();
    start.getDebugBuilder().setImage("tools").addCommand("ps");

    JsonNode request =
        DebugCreateRequest.of(
            new InspectedContainer(json(TASK)), json(IMAGE), start.build(), "node1");

    String expected =
        """
        {"Image": "sha256:1", "User": "12:34", "Tty": false, "OpenStdin": false, "StdinOnce": false,
         "Entrypoint": ["ps"], "Healthcheck": {"Test": ["NONE"]},
         "Labels": {"com.docker.swarm.task.id": "-", "dev.swarm.debug.node": "node1"},
         "HostConfig": {"NetworkMode": "container:abc", "PidMode": "container:abc",
           "AutoRemove": true, "CapDrop": ["ALL"], "Memory": 1000, "PidsLimit": 9,
           "SecurityOpt": ["no-new-privileges", "apparmor=strict"], "LogConfig": {"Type": "none"}}}
        """;
    assertEquals(json(expected), request);
  }

  @Test
  void userOfAProcessIsTranslatedIntoItsUserNamespace() {
    List<String> status =
        List.of(
            "Name:\tpostgres",
            "Uid:\t100000\t100999\t100999\t100999",
            "Gid:\t200070\t200070\t200070\t200070",
            "Groups:\t200004 200070 ");

    assertEquals(
        new ProcessUser("999:70", List.of("4", "70")),
        ProcessUser.parse(status, List.of("   0  100000  65536"), List.of("0 200000 65536")));
  }

  @Test
  void userNameIsNotLookedUpInTheDebugImage() {
    assertEquals("0:0", ProcessUser.configured("").user());
    assertThrows(EngineException.class, () -> ProcessUser.configured("postgres"));
  }

  private static JsonNode json(String text) throws IOException {
    return EngineApi.JSON.readTree(text);
  }
}
