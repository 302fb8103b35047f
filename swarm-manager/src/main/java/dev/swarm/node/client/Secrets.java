package dev.swarm.node.client;

import com.google.protobuf.ByteString;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.VersionNames;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.DataKind;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.GetSecretRequest;
import docker.swarmkit.v1.ListSecretsRequest;
import docker.swarmkit.v1.RemoveSecretRequest;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.UpdateSecretRequest;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The operations on secrets. Only tasks receive a secret's data; the client never returns it. */
@PublicApi
public final class Secrets extends SwarmObjects<Secret> {
  Secrets(RetryingManagerConnection retryingManagerConnection) {
    super(retryingManagerConnection, "secret", Secret.class, Secret::getId);
  }

  @Override
  Secret fetch(ControlBlockingStub control, String id) {
    return control.getSecret(GetSecretRequest.newBuilder().setSecretId(id).build()).getSecret();
  }

  @Override
  List<Secret> fetch(ControlBlockingStub control, List<String> names, Map<String, String> labels) {
    var request = ListSecretsRequest.newBuilder();
    request.getFiltersBuilder().addAllNames(names).putAllLabels(labels);
    return control.listSecrets(request.build()).getSecretsList();
  }

  /**
   * Creates a secret. Its data must be at least 1 byte and less than 500 KiB.
   *
   * @throws AlreadyExistsException if the name is in use
   */
  public Secret create(String name, byte[] data) {
    Arguments.notNull("name", name, "data", data);
    return create(
        SecretSpec.newBuilder()
            .setAnnotations(Specs.named(name))
            .setData(ByteString.copyFrom(data))
            .build());
  }

  /**
   * Creates a secret whose value a Docker plugin supplies for each task.
   *
   * @throws AlreadyExistsException if the name is in use
   * @throws InvalidRequestException if the leader lacks the plugin
   */
  public Secret createWithDriver(String name, String driver) {
    Arguments.notNull("name", name, "driver", driver);
    return create(
        SecretSpec.newBuilder()
            .setAnnotations(Specs.named(name))
            .setDriver(Driver.newBuilder().setName(driver))
            .build());
  }

  /**
   * Creates a secret from a complete spec.
   *
   * @throws AlreadyExistsException if the name is in use
   */
  public Secret create(SecretSpec spec) {
    Arguments.notNull("spec", spec);
    var request = CreateSecretRequest.newBuilder().setSpec(spec).build();
    return createOnce(
        spec.getAnnotations().getName(),
        control -> control.createSecret(request).getSecret(),
        found ->
            found.getSpec().equals(spec.toBuilder().clearData().build())
                && hasData(found, spec.getData()));
  }

  /**
   * Creates a secret, or a new version of it if its data differs, as a stack deploy does. Updates
   * no service.
   *
   * @param dryRun whether to only report what would be done
   */
  public ApplyDataResponse apply(SecretSpec spec, boolean dryRun) {
    Arguments.notNull("spec", spec);
    return new RevisionCalls(connection)
        .apply(ApplyDataRequest.newBuilder().setSecret(spec).setDryRun(dryRun));
  }

  /**
   * Creates a new version of a secret under the same name, and updates the services that use it.
   *
   * @param rerunJobs whether to update jobs too, which runs them again
   * @throws NotFoundException if the secret does not exist
   */
  public Rotation rotate(String nameOrId, byte[] data, boolean rerunJobs) {
    Arguments.notNull("nameOrId", nameOrId, "data", data);
    String name = VersionNames.original(get(nameOrId).getSpec().getAnnotations().getName());
    return new RevisionCalls(connection).rotate(DataKind.DATA_KIND_SECRET, name, data, rerunJobs);
  }

  /**
   * Replaces a secret's labels.
   *
   * @throws NotFoundException if the secret does not exist
   */
  public Secret setLabels(String nameOrId, Map<String, String> labels) {
    Arguments.notNull("nameOrId", nameOrId, "labels", labels);
    return write(nameOrId, spec -> spec.getAnnotationsBuilder().clearLabels().putAllLabels(labels));
  }

  /**
   * Removes a secret, including its superseded versions.
   *
   * @throws NotFoundException if the secret does not exist
   * @throws InvalidRequestException if a service uses the secret
   */
  public void remove(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    removeOnce(
        nameOrId,
        (control, id) ->
            control.removeSecret(RemoveSecretRequest.newBuilder().setSecretId(id).build()));
  }

  /**
   * Tests whether a secret has this data. Managers never return the data, but reject an update that
   * changes it.
   */
  private boolean hasData(Secret secret, ByteString data) {
    try {
      var _ = write(secret.getId(), spec -> spec.setData(data));
      return true;
    } catch (InvalidRequestException e) {
      return false;
    }
  }

  private Secret write(String nameOrId, Consumer<SecretSpec.Builder> edit) {
    return updateSpec(
        nameOrId,
        Secret::getSpec,
        current -> {
          SecretSpec.Builder spec = current.getSpec().toBuilder();
          edit.accept(spec);
          return spec.build();
        },
        (control, current, spec) ->
            control
                .updateSecret(
                    UpdateSecretRequest.newBuilder()
                        .setSecretId(current.getId())
                        .setSecretVersion(current.getMeta().getVersion())
                        .setSpec(spec)
                        .build())
                .getSecret());
  }

  @Override
  List<?> history(Secret secret) {
    return List.of(secret.getMeta().getVersion());
  }
}
