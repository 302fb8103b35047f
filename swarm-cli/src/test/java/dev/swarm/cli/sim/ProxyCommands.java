package dev.swarm.cli.sim;

import com.google.protobuf.ByteString;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.operation.proxy.ProxyCatalog;
import dev.swarm.core.operation.proxy.ProxyReport;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DisableProxyRequest;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.MaintenancePageRequest;
import dev.swarm.v1.ProxyGrpc;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.UpdateDomainRequest;
import dev.swarm.v1.UpdateProxyRequest;
import docker.swarmkit.v1.SecretSpec;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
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
    if (served.isPresent() && choose.random().oneIn(4)) {
      return "swarm proxy maintenance %s %s\n"
          .formatted(choose.of("--off", "--message=soon", "--message=later"), served.get());
    }
    if (served.isPresent() && choose.random().percent(50)) {
      return choose.random().oneIn(5)
          ? "swarm proxy disable\n"
          : "swarm proxy renew " + served.get() + "\n";
    }
    if (choose.random().oneIn(5)) {
      return "swarm proxy %s '*.test'\n"
          .formatted(choose.of("certificate", "certificate", "renew"));
    }
    String site = "site" + state.index();
    return """
    swarm network create %1$s
    swarm service create --detach --name=%1$s --network=%1$s --domain=%1$s.%2$s web:1 serve
    """
            .formatted(
                site,
                choose.random().oneIn(2)
                    ? "test"
                    : choose.of("bad.test", "late.test", "nat.test", "flaky.test", "test:81"))
        + RouteOptionCommands.update(choose, site);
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
                          .setHealthPath(line.value("health-path").orElse(""))
                          .setImage(line.value("image").orElse("")))
                  .build());
      case "swarm proxy disable" ->
          client.submit(
              ProxyGrpc.getDisableProxyMethod(), DisableProxyRequest.getDefaultInstance());
      case "swarm proxy renew" ->
          client.submit(
              ProxyGrpc.getUpdateDomainMethod(),
              UpdateDomainRequest.newBuilder().setDomain(line.target()).build());
      case "swarm proxy maintenance" ->
          client.submit(
              ProxyGrpc.getUpdateMaintenancePageMethod(),
              MaintenancePageRequest.newBuilder()
                  .setDomain(line.target())
                  .setMessage(line.value("message").orElse(""))
                  .setOff(line.has("off"))
                  .build());
      case "swarm proxy certificate" -> supply(line.target());
      default -> throw client.unknownCommand();
    };
  }

  private CompletionStage<Operation.Result> supply(String domain) {
    UpdateDomainRequest request =
        UpdateDomainRequest.newBuilder()
            .setDomain(domain)
            .setCertificateSecret("wildcard-chain")
            .setKeySecret("wildcard-key")
            .build();
    return store(request.getCertificateSecret())
        .thenCompose(_ -> store(request.getKeySecret()))
        .thenCompose(_ -> client.submit(ProxyGrpc.getUpdateDomainMethod(), request));
  }

  private CompletionStage<Operation.Result> store(String name) {
    try (InputStream in =
        Objects.requireNonNull(ProxyCommands.class.getResourceAsStream(name + ".pem"))) {
      SecretSpec.Builder secret = SecretSpec.newBuilder().setData(ByteString.readFrom(in));
      secret.getAnnotationsBuilder().setName(name);
      return new ObjectCommands(client).createOrUpdate(secret.build());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
