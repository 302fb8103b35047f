package dev.swarm.core.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.secret.ConfigControl;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.Kind;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.GetConfigRequest;
import docker.swarmkit.v1.GetSecretRequest;
import docker.swarmkit.v1.ListSecretsRequest;
import docker.swarmkit.v1.RemoveConfigRequest;
import docker.swarmkit.v1.RemoveSecretRequest;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.UpdateConfigRequest;
import docker.swarmkit.v1.UpdateSecretRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsAndConfigsTest {
  private final ControlApiFixture controlApiFixture = new ControlApiFixture();

  @Test
  void secretDataIsStoredButNeverReturned() {
    Secret made = create("tls", "the data");
    assertTrue(made.getSpec().getData().isEmpty());
    assertEquals(
        "the data",
        controlApiFixture
            .snapshot
            .secrets()
            .find(made.getId())
            .orElseThrow()
            .object()
            .getSpec()
            .getData()
            .toStringUtf8());
    assertTrue(
        controlApiFixture
            .query(
                SecretControl.get(
                    controlApiFixture.snapshot,
                    GetSecretRequest.newBuilder().setSecretId(made.getId()).build()))
            .getSecret()
            .getSpec()
            .getData()
            .isEmpty());
    assertTrue(
        list(ListSecretsRequest.Filters.getDefaultInstance()).get(0).getSpec().getData().isEmpty());
  }

  @Test
  void secretUpdateMayChangeOnlyLabels() {
    Secret made = create("tls", "the data");
    UpdateSecretRequest.Builder update =
        UpdateSecretRequest.newBuilder()
            .setSecretId(made.getId())
            .setSecretVersion(made.getMeta().getVersion());
    update.getSpecBuilder().getAnnotationsBuilder().setName("tls").putLabels("a", "b");

    Secret updated = controlApiFixture.accept(SecretControl.update(update.build())).getSecret();
    assertEquals("b", updated.getSpec().getAnnotations().getLabelsOrThrow("a"));
    assertTrue(updated.getSpec().getData().isEmpty());
    assertEquals(Rejection.stale(), controlApiFixture.reject(SecretControl.update(update.build())));

    update.setSecretVersion(updated.getMeta().getVersion());
    update.getSpecBuilder().setData(ByteString.copyFromUtf8("other"));
    Rejection why = controlApiFixture.reject(SecretControl.update(update.build()));
    assertEquals("only updates to Labels are allowed", why.message());
    assertFalse(why.message().contains("other"));
    update.getSpecBuilder().clearData().getAnnotationsBuilder().setName("new");
    assertEquals(
        Kind.INVALID, controlApiFixture.reject(SecretControl.update(update.build())).kind());
  }

  @Test
  void secretInUseCannotBeRemoved() {
    Secret secret = create("tls", "x");
    controlApiFixture.create(
        ControlApiFixture.spec(
            "web",
            s ->
                s.getTaskBuilder()
                    .getContainerBuilder()
                    .addSecretsBuilder()
                    .setSecretId(secret.getId())
                    .setSecretName("tls")
                    .getFileBuilder()
                    .setName("tls")));
    RemoveSecretRequest remove =
        RemoveSecretRequest.newBuilder().setSecretId(secret.getId()).build();

    assertEquals(
        "secret 'tls' is in use by the following service: web",
        controlApiFixture.reject(SecretControl.remove(remove)).message());

    controlApiFixture.accept(
        ServiceControl.update(
            controlApiFixture.updateRequest(
                "web", s -> s.getTaskBuilder().getContainerBuilder().clearSecrets())));
    controlApiFixture.accept(SecretControl.remove(remove));
    assertEquals(Kind.NOT_FOUND, controlApiFixture.reject(SecretControl.remove(remove)).kind());
  }

  @Test
  void emptyOrOversizedDataIsRejected() {
    assertEquals(
        Kind.INVALID,
        controlApiFixture.reject(SecretControl.create(request("a", new byte[0]))).kind());
    assertEquals(
        Kind.INVALID,
        controlApiFixture.reject(SecretControl.create(request("a", new byte[500 << 10]))).kind());
    controlApiFixture.accept(SecretControl.create(request("a", new byte[(500 << 10) - 1])));
    assertEquals(
        Kind.INVALID,
        controlApiFixture.reject(ConfigControl.create(config("a", 1000 << 10))).kind());
    controlApiFixture.accept(ConfigControl.create(config("a", (1000 << 10) - 1)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".hidden", "a b", "a\n", "ends-", "wéb"})
  void invalidSecretOrConfigNameIsRejected(String name) {
    assertEquals(
        Kind.INVALID,
        controlApiFixture.reject(SecretControl.create(request(name, new byte[1]))).kind());
    assertEquals(
        Kind.INVALID, controlApiFixture.reject(ConfigControl.create(config(name, 1))).kind());
  }

  @Test
  void duplicateNameIsRejectedIgnoringCase() {
    create("tls", "x");
    assertEquals(
        Kind.ALREADY_EXISTS,
        controlApiFixture.reject(SecretControl.create(request("TLS", new byte[1]))).kind());
  }

  @Test
  void secretNameCanBeReusedByConfigOrAfterRemoval() {
    String id = create("TLS", "x").getId();
    controlApiFixture.accept(ConfigControl.create(config("tls", 1)));
    controlApiFixture.accept(
        SecretControl.remove(RemoveSecretRequest.newBuilder().setSecretId(id).build()));
    create("tls", "y");
    assertEquals(
        Kind.ALREADY_EXISTS,
        controlApiFixture.reject(ConfigControl.create(config("Tls", 1))).kind());
  }

  @Test
  void secretWithADriverNeedsANameAndNoData() {
    CreateSecretRequest.Builder request = CreateSecretRequest.newBuilder();
    request.getSpecBuilder().getAnnotationsBuilder().setName("a");
    request.getSpecBuilder().getDriverBuilder().setName("vault");
    controlApiFixture.cluster();

    CreateSecretRequest.Builder withData = request.clone();
    withData.getSpecBuilder().setData(ByteString.copyFromUtf8("x"));
    assertEquals(
        "secret a cannot have data, because its driver supplies the value",
        controlApiFixture.reject(SecretControl.create(withData.build())).message());
    CreateSecretRequest.Builder unnamed = request.clone();
    unnamed.getSpecBuilder().getDriverBuilder().clearName();
    assertEquals(
        "secret driver must have a name",
        controlApiFixture.reject(SecretControl.create(unnamed.build())).message());

    assertEquals(
        request.getSpec(),
        controlApiFixture.accept(SecretControl.create(request.build())).getSecret().getSpec());
  }

  @Test
  void unknownTemplateDriverIsRejected() {
    CreateSecretRequest.Builder request = CreateSecretRequest.newBuilder();
    request.getSpecBuilder().getAnnotationsBuilder().setName("a");
    request
        .getSpecBuilder()
        .setData(ByteString.copyFromUtf8("x"))
        .getTemplatingBuilder()
        .setName("jinja");
    assertEquals(
        Kind.INVALID, controlApiFixture.reject(SecretControl.create(request.build())).kind());
  }

  @Test
  void secretListMatchesAnyNameFilterAndAllLabels() {
    create("tls", "x");
    create("token", "x");
    create("other", "x");
    assertEquals(
        List.of("tls", "token"),
        names(
            ListSecretsRequest.Filters.newBuilder().addNames("tls").addNamePrefixes("to").build()));
    assertEquals(
        List.of(), names(ListSecretsRequest.Filters.newBuilder().putLabels("a", "").build()));
  }

  @Test
  void configDataIsReturnedAndUpdateRequiresVersion() {
    String id =
        controlApiFixture.accept(ConfigControl.create(config("app", 3))).getConfig().getId();
    assertEquals(
        3,
        controlApiFixture
            .query(
                ConfigControl.get(
                    controlApiFixture.snapshot,
                    GetConfigRequest.newBuilder().setConfigId(id).build()))
            .getConfig()
            .getSpec()
            .getData()
            .size());
    UpdateConfigRequest unversioned =
        UpdateConfigRequest.newBuilder()
            .setConfigId(id)
            .setSpec(ConfigSpec.getDefaultInstance())
            .build();
    assertEquals(Kind.INVALID, controlApiFixture.reject(ConfigControl.update(unversioned)).kind());
    controlApiFixture.accept(
        ConfigControl.remove(RemoveConfigRequest.newBuilder().setConfigId(id).build()));
  }

  private Secret create(String name, String data) {
    return controlApiFixture
        .accept(SecretControl.create(request(name, ByteString.copyFromUtf8(data).toByteArray())))
        .getSecret();
  }

  private static CreateSecretRequest request(String name, byte[] data) {
    SecretSpec.Builder spec = SecretSpec.newBuilder().setData(ByteString.copyFrom(data));
    spec.getAnnotationsBuilder().setName(name);
    return CreateSecretRequest.newBuilder().setSpec(spec).build();
  }

  private static CreateConfigRequest config(String name, int bytes) {
    ConfigSpec.Builder spec = ConfigSpec.newBuilder().setData(ByteString.copyFrom(new byte[bytes]));
    spec.getAnnotationsBuilder().setName(name);
    return CreateConfigRequest.newBuilder().setSpec(spec).build();
  }

  private List<Secret> list(ListSecretsRequest.Filters filters) {
    return SecretControl.list(
            controlApiFixture.snapshot, ListSecretsRequest.newBuilder().setFilters(filters).build())
        .getSecretsList();
  }

  private List<String> names(ListSecretsRequest.Filters filters) {
    return list(filters).stream().map(s -> s.getSpec().getAnnotations().getName()).toList();
  }
}
