package dev.swarm.core.model.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.testing.ComposeFixture;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuotedValuesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          environment: {PW: hunter2, URL: "db://a:hunter2@b"} | no db://a:hunter2@b with hunter2 | no ${URL} with ${PW}
          environment: {PW: 'a.+b(c]'}                        | bad a.+b(c] or axxbc             | bad ${PW} or axxbc
          environment: {DEBUG: "true", PORT: "8000"}          | true on 8000                     | true on 8000
          command: [redis --pass hunter2]                     | exec: "redis --pass hunter2": no | exec: "(hidden)": no
          command: [server, migrate, -p, hunter2, --key=abcdef] | server migrate hunter2 abcdef  | server migrate (hidden) (hidden)
          command: [server, -c, /etc/app.conf]                | no /etc/app.conf                 | no /etc/app.conf
          """)
  void ownValuesAreMasked(String keys, String text, String masked) throws IOException {
    assertEquals(masked, QuotedValues.mask(text, ComposeFixture.web(keys).getTask()));
  }

  @Test
  void mountOptionsAreMasked() {
    TaskSpec.Builder task = TaskSpec.newBuilder();
    task.getContainerBuilder()
        .addMountsBuilder()
        .getVolumeOptionsBuilder()
        .getDriverConfigBuilder()
        .putOptions("device", "//nas/share")
        .putOptions("o", "user=a,pass=hunter2");
    assertEquals(
        "mount //nas/share, data: (hidden)",
        QuotedValues.mask("mount //nas/share, data: user=a,pass=hunter2", task.build()));
  }
}
