package dev.swarm.compose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.file.ComposeProject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComposeContainerOptionsTest {
  @TempDir Path folder = Path.of("");

  private ComposeProject load(String keys) throws IOException {
    Files.writeString(folder.resolve("p.json"), "{\n  \"comment\": \"a;b\"\n}\n");
    Path file = folder.resolve("stack.yml");
    Files.writeString(file, "services:\n  web:\n    image: nginx\n    " + keys + "\n");
    return ComposeProject.load(
        List.of(file.toString()), InputStream.nullInputStream(), Map.of(), true);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shm_size: 1.5gb | shm-size | 1536m
          shm_size: 1000 | shm-size | 1000
          privileged: true | privileged | true
          devices: [/dev/a, /dev/a, {source: /dev/b, target: /dev/c, permissions: r}] | devices | /dev/a,/dev/b:/dev/c:r
          gpus: all | gpus | all
          gpus: [{driver: nvidia, count: 2}, {device_ids: ["0", "3"]}] | gpus | driver=nvidia,count=2;"device=0,3"
          deploy: {resources: {reservations: {devices: [{capabilities: [gpu]}]}}} | gpus | count=all,capabilities=gpu
          security_opt: ["no-new-privileges:true", "seccomp:unconfined"] | security-opt | no-new-privileges=true;seccomp=unconfined
          security_opt: [seccomp=p.json] | security-opt | seccomp={"comment":"a\\u003bb"}
          """)
  void keyBecomesServiceLabel(String keys, String label, String value) throws IOException {
    ComposeProject project = load(keys);

    assertEquals(Map.of("dev.swarm." + label, value), project.optionLabels("web"));
    assertEquals(List.of(), project.warnings());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shm_size: big | services.web.shm_size: must be a size
          privileged: [true] | must be true or false
          devices: [":/dev/x"] | a device must be like
          security_opt: [label=disabled] | a security option must be
          gpus: [{count: 1, device_ids: [a]}] | exclude each other
          deploy: {resources: {reservations: {devices: [{capabilities: [tpu]}]}}} | only GPUs
          """)
  void invalidValueIsIgnoredWithAWarning(String keys, String reason) throws IOException {
    ComposeProject project = load(keys);

    assertEquals(Map.of(), project.optionLabels("web"));
    String warning = String.join("", project.warnings());
    assertTrue(warning.contains("stack.yml:4:") && warning.contains(reason), warning);
  }
}
