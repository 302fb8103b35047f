package dev.swarm.core.control.secret;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.PayloadControl;
import dev.swarm.core.control.PayloadKind;
import dev.swarm.core.control.PayloadRules;
import dev.swarm.core.control.References;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.CreateSecretResponse;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.GetSecretRequest;
import docker.swarmkit.v1.GetSecretResponse;
import docker.swarmkit.v1.ListSecretsRequest;
import docker.swarmkit.v1.ListSecretsResponse;
import docker.swarmkit.v1.RemoveSecretRequest;
import docker.swarmkit.v1.RemoveSecretResponse;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.UpdateSecretRequest;
import docker.swarmkit.v1.UpdateSecretResponse;
import java.util.List;
import java.util.Optional;

/**
 * Handles requests to create, read, update and remove secrets. Responses never contain secret data.
 */
public final class SecretControl {
  public static final int DATA_BYTES_LIMIT = 500 << 10;
  private static final int DRIVER_BYTES_MAX = 16 << 10;

  private static final PayloadControl<Secret> CONTROL =
      new PayloadControl<>(
          new PayloadKind<>(
              "secret",
              SecretControl::data,
              Snapshot::secrets,
              Snapshot::secretNames,
              Change.PutSecret::new,
              Change.RemoveSecret::new,
              References::usesSecret));

  private SecretControl() {}

  public static Decision<CreateSecretResponse> create(CreateSecretRequest request) {
    return CONTROL.create(
        request.hasSpec(),
        Secret.of(request.getSpec()),
        made -> CreateSecretResponse.newBuilder().setSecret(shown(made)).build());
  }

  public static Decision<UpdateSecretResponse> update(UpdateSecretRequest request) {
    SecretSpec spec = request.getSpec();
    return CONTROL.update(
        request.getSecretId(),
        request.hasSecretVersion() ? Optional.of(request.getSecretVersion()) : Optional.empty(),
        spec.getAnnotations(),
        spec.getData(),
        updated -> UpdateSecretResponse.newBuilder().setSecret(shown(updated)).build());
  }

  public static Decision<RemoveSecretResponse> remove(RemoveSecretRequest request) {
    return (draft, context) ->
        CONTROL
            .remove(
                request.getSecretId(),
                RemoveSecretResponse.newBuilder()
                    .addAllWarnings(certificateWarnings(draft, request.getSecretId()))
                    .build())
            .decide(draft, context);
  }

  private static List<String> certificateWarnings(Snapshot state, String id) {
    return state.secrets().find(id).stream()
        .map(Secret::name)
        .flatMap(name ->
            state.table(StoredKinds.PROXY).stream()
                .map(stored -> stored.data().getDomain())
                .filter(domain -> !DomainWildcards.isWildcard(domain.getOrigin()))
                .filter(domain ->
                    name.equalsIgnoreCase(domain.getCertificateSecret())
                        || name.equalsIgnoreCase(domain.getKeySecret()))
                .map(domain ->
                    "secret %s supplied the certificate of %s, which the proxy serves until it expires: %s"
                        .formatted(name, domain.getName(), renewal(domain.getName()))))
        .sorted()
        .toList();
  }

  /** The proxy cannot order a wildcard certificate. */
  private static String renewal(String domain) {
    return DomainWildcards.isWildcard(domain)
        ? "create the secret again"
        : "create the secret again, or run 'swarm proxy renew %s'".formatted(domain);
  }

  public static Verdict<GetSecretResponse> get(Snapshot snapshot, GetSecretRequest request) {
    return CONTROL.get(
        snapshot,
        request.getSecretId(),
        found -> GetSecretResponse.newBuilder().setSecret(shown(found)).build());
  }

  /** Lists the matching non-internal secrets, sorted by ID. */
  public static ListSecretsResponse list(Snapshot snapshot, ListSecretsRequest request) {
    ListSecretsRequest.Filters filters = request.getFilters();
    ListSecretsResponse.Builder response = ListSecretsResponse.newBuilder();
    CONTROL
        .list(
            snapshot,
            filters.getNamesList(),
            filters.getNamePrefixesList(),
            filters.getIdPrefixesList(),
            filters.getLabelsMap())
        .filter(secret -> !secret.object().getInternal())
        .forEach(secret -> response.addSecrets(shown(secret)));
    return response.build();
  }

  private static Optional<Rejection> data(Secret asked) {
    if (!asked.hasDriver()) {
      return refusalOfSize(asked.data().size());
    }
    Driver driver = asked.driver();
    return Checks.refuseIf(driver.getName().isEmpty(), "secret driver must have a name")
        .or(() -> Checks.size(driver, DRIVER_BYTES_MAX, "secret's driver"))
        .or(() ->
            Checks.refuseIf(
                !asked.data().isEmpty(),
                "secret %s cannot have data, because its driver supplies the value"
                    .formatted(asked.name())));
  }

  /** Checks the size of a secret's value. */
  public static Optional<Rejection> refusalOfSize(int bytes) {
    return PayloadRules.data("secret", bytes, DATA_BYTES_LIMIT);
  }

  /** Converts the secret for clients, without its data. */
  private static docker.swarmkit.v1.Secret shown(Secret secret) {
    docker.swarmkit.v1.Secret.Builder wire = ToWire.secret(secret).toBuilder();
    wire.getSpecBuilder().clearData();
    return wire.build();
  }
}
