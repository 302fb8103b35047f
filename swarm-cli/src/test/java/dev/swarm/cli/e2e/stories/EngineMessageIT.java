package dev.swarm.cli.e2e.stories;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.UserShell;
import dev.swarm.cli.remedy.MessageCase;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the advice about containers, images and their files, on two nodes with real engines. */
@NeedsHosts
@NeedsDockerCompose
@FullSuiteOnly
final class EngineMessageIT extends ShellTerminal {
  @AutoClose private final TestEnvironment lab = TestEnvironment.open("engine-messages");
  private final Host manager = lab.host("manager0");
  private final Host worker = lab.host("worker0");
  private final Path project = manager.disk().resolve("app");

  static Stream<MessageCase> cases() {
    return MessageCase.Table.ENGINES.cases();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void adviceWorks(MessageCase test) throws IOException {
    List.of(manager, worker)
        .forEach(host -> host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1"));
    SwarmSetup.start(manager, worker);
    test.play(this, Files.createDirectories(project));
  }

  @Override
  CommandResult shell(String script) {
    return new UserShell(manager, project).run(script);
  }
}
