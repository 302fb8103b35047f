package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.proxy.ProxyCatalog;
import dev.swarm.core.proxy.ProxyReport;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DisableProxyRequest;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.ProxyGrpc;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.UpdateDomainRequest;
import dev.swarm.v1.UpdateProxyRequest;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Generates and runs the commands for the HTTPS proxy. */
record ProxyCommands(SimClient client) {
  /** Returns a command to run before a run's next request, or none. */
  static String before(Choices choose, Snapshot state) {
    if (choose.random().percent(45)) {
      return "";
    }
    if (!ProxyCatalog.plan(state).getEnabled()) {
      return "swarm proxy enable\n";
    }
    if (choose.random().oneIn(6)) {
      return "swarm proxy update --health-path=/up" + state.index() + "\n";
    }
    Optional<String> served =
        choose.among(
            ProxyReport.status(state, state.at()).getDomainsList().stream()
                .map(DomainStatus::getName));
    if (served.isPresent() && choose.random().percent(50)) {
      return choose.random().oneIn(5)
          ? "swarm proxy disable\n"
          : "swarm proxy renew " + served.get() + "\n";
    }
    String site = "site" + state.index();
    return """
    swarm network create %1$s
    swarm service create --detach --name=%1$s --network=%1$s --domain=%1$s.%2$stest web:1 serve
    """
            .formatted(site, choose.random().oneIn(4) ? "bad." : "")
        + RouteOptionCommands.update(choose, state, site);
  }

  static boolean handles(ScriptLine line) {
    return line.name().startsWith("swarm proxy ");
  }

  CompletionStage<Operation.Result> run() {
    ScriptLine line = client.line();
    return switch (line.name()) {
      case "swarm proxy enable" ->
          client.submit(ProxyGrpc.getEnableProxyMethod(), ProxySettings.getDefaultInstance());
      case "swarm proxy update" ->
          client.submit(
              ProxyGrpc.getUpdateProxyMethod(),
              UpdateProxyRequest.newBuilder()
                  .setSettings(
                      ProxySettings.newBuilder()
                          .setHealthPath(line.value("health-path").orElseThrow()))
                  .build());
      case "swarm proxy disable" ->
          client.submit(
              ProxyGrpc.getDisableProxyMethod(), DisableProxyRequest.getDefaultInstance());
      case "swarm proxy renew" ->
          client.submit(
              ProxyGrpc.getUpdateDomainMethod(),
              UpdateDomainRequest.newBuilder().setDomain(line.target()).build());
      default -> throw client.unknownCommand();
    };
  }
}
