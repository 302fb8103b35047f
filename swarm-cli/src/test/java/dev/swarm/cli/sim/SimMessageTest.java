package dev.swarm.cli.sim;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.render.BackupFormatter;
import dev.swarm.cli.json.BackupJsonMappings;
import dev.swarm.cli.remedy.MessageCase;
import dev.swarm.cli.remedy.Terminal;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.core.control.task.TaskViews;
import dev.swarm.core.model.Service;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.proxy.ProxyReport;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.EnableBackupsResponse;
import dev.swarm.worker.engine.TaskCommand.Output;
import java.util.HashSet;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the advice of errors, warnings and notes in a simulated swarm. */
class SimMessageTest extends SimRemedyScenario implements Terminal {
  private static final String CLUSTER = "cluster ";

  static Stream<MessageCase> cases() {
    return MessageCase.Table.SIMULATION.cases();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void adviceWorks(MessageCase test) {
    String first = test.steps().getFirst();
    simulate(
        first.startsWith(CLUSTER) ? first.substring(CLUSTER.length()) : "",
        () -> test.play(this, folder));
  }

  @Override
  public Output swarm(String line) {
    String name = line.substring(line.lastIndexOf(' ') + 1);
    if (line.startsWith("service ps ")) {
      return new Output(true, tasksOf(state().serviceNamed(name).orElseThrow()));
    }
    if (line.startsWith("service inspect ")) {
      return new Output(true, updateOf(state().serviceNamed(name).orElseThrow()));
    }
    if (line.equals("volume ls")) {
      return new Output(true, copies());
    }
    if (line.equals("health")) {
      return new Output(true, health());
    }
    if (line.equals("backup ls")) {
      JsonNode status = BackupJsonMappings.STATUS.write(BackupReport.status(state(), ""));
      return new Output(true, BackupFormatter.render(status, state().at()));
    }
    if (line.equals("proxy status")) {
      return new Output(true, ProxyReport.status(state(), state().at()).toString());
    }
    Operation command = attempt("swarm " + line);
    return new Output(
        command.result() == Operation.Result.SUCCEEDED
            || command.result() == Operation.Result.ACCEPTED,
        Stream.of(
                Stream.of(command.error()),
                command.warnings(),
                backupNotes(command),
                deployFailures(line, name))
            .flatMap(lines -> lines)
            .collect(Collectors.joining("\n")));
  }

  @Override
  public Output follow(String line) {
    remedy("'swarm " + line + "'").run();
    return new Output(true, "");
  }

  @Override
  public void arrange(String step, Map<String, String> variables) {
    String[] words = (step + " ").split(" ", 2);
    switch (words[0]) {
      case "cluster" -> {}
      case "database" -> {
        run(DATABASE.formatted(words[1]));
        variables.put("home", dataHost().toString());
        if (simulation.hosts().size() > 1) {
          variables.put("other", otherHost(dataHost()).toString());
        }
      }
      case "backups" -> run(ENABLE_BACKUPS);
      case "script" -> run(words[1].strip());
      case "retire" -> host(words[1]).retire();
      case "reinstall" -> simulation.membership().reinstall(host(words[1]));
      case "kill-containers" -> host(words[1]).engine().killContainers();
      case "host-path" ->
          simulation
              .hosts()
              .forEach(host -> host.engine().setVolume(words[1].strip(), new HashSet<>(), null));
      case "repository" -> simulation.repository().fails = _ -> words[1].startsWith("fail");
      case "gives-up" -> giveUp(words[1].strip());
      default -> run(step);
    }
  }

  @Override
  public boolean waitUntil(BooleanSupplier condition) {
    return await(condition);
  }

  private SimWorkerHost host(String name) {
    return simulation.host(name.strip()).orElseThrow();
  }

  private String tasksOf(Service service) {
    return TaskViews.of(state(), service.id())
        .filter(task -> task.isRunnable() || service.mode().isJob())
        .map(task ->
            "%s %s on %s: %s"
                .formatted(
                    task.template().spec().getContainer().getImage(),
                    task.state(),
                    task.node().isNone() ? "no node" : state().nodeName(task.node()),
                    task.status().err()))
        .collect(Collectors.joining("\n"));
  }

  private String health() {
    return problems().stream()
        .map(problem -> problem.getSummary() + "; " + problem.getRemedy())
        .collect(Collectors.joining("\n"));
  }

  private static String updateOf(Service service) {
    return service
        .updateStatus()
        .map(update -> update.getState() + ": " + update.getMessage())
        .orElse("");
  }

  /** Returns the copies that the hosts really have. */
  private String copies() {
    return simulation.hosts().stream()
        .flatMap(host -> host.engine().data().keySet().stream().map(name -> name + " on " + host))
        .sorted()
        .collect(Collectors.joining("\n"));
  }

  private Stream<String> deployFailures(String line, String stack) {
    return state()
        .table(StoredKinds.DEPLOYS)
        .find(stack)
        .filter(_ -> line.startsWith("stack deploy "))
        .stream()
        .flatMap(deploy -> deploy.deployment().getFailuresList().stream())
        .map(failure -> failure.getProgress().getMessage());
  }

  private Stream<String> backupNotes(Operation command) {
    return Stream.concat(
            command.messages(BackupOperation.class),
            command.messages(EnableBackupsResponse.class).map(EnableBackupsResponse::getOperation))
        .flatMap(started -> BackupCatalog.operation(state(), started.getId()).stream())
        .flatMap(
            ended -> Stream.concat(Stream.of(ended.getMessage()), ended.getNotesList().stream()));
  }
}
