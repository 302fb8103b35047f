package dev.swarm.cli.e2e.stories;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.RentedMachines;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.remedy.MessageCase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the advice of {@code swarm setup}, on a laptop and two machines with SSH and systemd. */
@NeedsHosts
@FullSuiteOnly
final class SetupMessageIT extends ShellTerminal {
  private static final String LAPTOP = "laptop";

  private final Path records =
      Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).resolve("setup-messages");
  @AutoClose private final RentedMachines machines;
  private String host = LAPTOP;

  SetupMessageIT() throws IOException {
    machines = RentedMachines.boot(ScenarioLog.of("setup-messages", records), 2);
  }

  static Stream<MessageCase> cases() {
    return MessageCase.Table.MACHINES.cases();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void adviceWorks(MessageCase test) throws IOException {
    test.play(this, machines.laptop().file("/root"));
  }

  @Override
  CommandResult shell(String script) {
    return host.equals(LAPTOP)
        ? machines.onLaptop("cd /root; " + script)
        : machines.on(Integer.parseInt(host), script);
  }

  @Override
  public void arrange(String step, Map<String, String> variables) {
    if (step.startsWith("on ")) {
      host = step.substring("on ".length());
    } else {
      super.arrange(step, variables);
    }
  }
}
