package dev.swarm.manager.rpc.api;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.host.ManagedPlugin;
import dev.swarm.host.ManagedPlugins;
import docker.swarmkit.v1.SecretSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Rejects secrets whose driver the leader lacks, as Docker does. Blocks if a secret has one. */
record SecretDriverCheck(ManagedPlugins plugins) {
  <R> Decision<R> guard(SecretSpec secret, Decision<R> request) {
    return Refuse.unless(refusal(List.of(secret)), () -> request);
  }

  Optional<Rejection> refusal(List<SecretSpec> secrets) {
    List<String> drivers =
        secrets.stream()
            .map(secret -> secret.getDriver().getName())
            .filter(name -> !name.isEmpty())
            .distinct()
            .toList();
    return Checks.each(drivers, this::refusal);
  }

  private Optional<Rejection> refusal(String driver) {
    try {
      var _ = plugins.require(ManagedPlugin.SECRET_PROVIDER, driver);
      return Checks.OK;
    } catch (IOException e) {
      return Optional.of(
          Refuse.invalid(
              "the leader cannot use the secret driver: %s; install and enable the plugin on every manager"
                  .formatted(e.getMessage())));
    }
  }
}
