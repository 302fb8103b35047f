package dev.swarm.core.auth.permission;

import static dev.swarm.core.auth.permission.DeployerFixture.*;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sets each field of a service spec to a random value, as a deployer. */
class DeployerFieldsTest {
  /** The fields that accept any value. A name that ends in a dot stands for a message's fields. */
  private static final List<String> FREE =
      List.of(
          """
          annotations.labels replicated. global replicated_job. global_job update. rollback.
          endpoint. task.force_update task.restart. task.placement.
          task.resources.limits.nano_cpus task.resources.limits.memory_bytes
          task.resources.reservations.nano_cpus task.resources.reservations.memory_bytes
          task.resources.swap_bytes. task.resources.memory_swappiness.
          task.networks.aliases
          C.image C.labels C.command C.args C.hostname C.env C.dir C.user C.groups C.init. C.tty
          C.open_stdin C.read_only C.stop_signal C.stop_grace_period. C.pull_options. C.hosts
          C.dns_config. C.healthcheck. C.pidsLimit C.capability_drop C.oom_score_adj
          C.privileges.no_new_privileges C.ulimits.soft C.ulimits.hard
          C.secrets.secret_id C.secrets.secret_name C.secrets.file.
          C.configs.config_id C.configs.config_name C.configs.file.
          C.mounts.target C.mounts.readonly C.mounts.consistency C.mounts.volume_options.nocopy
          C.mounts.volume_options.labels C.mounts.volume_options.subpath
          C.mounts.tmpfs_options.size_bytes C.mounts.tmpfs_options.mode
          """
              .replace("C.", "task.container.")
              .strip()
              .split("\\s+"));

  private final DeployerFixture shop = new DeployerFixture();

  private final ServiceSpec base =
      web(spec -> {
        mount(spec, Mount.Type.VOLUME, "shop_data");
        spec.getTaskBuilder().addNetworksBuilder().setTarget(shop.network("shop_net", "shop"));
        var container = spec.getTaskBuilder().getContainerBuilder();
        container.addUlimitsBuilder().setName("nofile");
        container
            .addSecretsBuilder()
            .setSecretName("shop_key")
            .setSecretId(shop.secret("shop_key", "shop"));
        container
            .addConfigsBuilder()
            .setConfigName("shop_conf")
            .setConfigId(shop.config("shop_conf", "shop"));
      });

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void onlyTheAllowedFieldsPassAndADenialNamesTheFieldAndTheRole(long seed) {
    Random random = new Random(seed);
    Set<String> expected = new TreeSet<>();
    Set<String> passed = new TreeSet<>();
    for (List<FieldDescriptor> path : leaves(ServiceSpec.getDescriptor()).toList()) {
      String name = path.stream().map(FieldDescriptor::getName).collect(Collectors.joining("."));
      if (FREE.stream()
          .anyMatch(free -> free.endsWith(".") ? name.startsWith(free) : name.equals(free))) {
        expected.add(name);
      }
      Optional<String> denial = denial((ServiceSpec) set(base, path, random));
      if (denial.isEmpty()) {
        passed.add(name);
      } else if (!name.equals("annotations.name")) {
        String field =
            denial
                .get()
                .replaceFirst(".* role deployer and may not set (?:\\S+ \\()?([\\w.]+).*", "$1");
        assertTrue(name.startsWith(field), name + ": " + denial.get());
      }
    }
    assertEquals(expected, passed);
  }

  @Test
  void aFieldThatThisVersionDoesNotKnowIsDenied() {
    ServiceSpec.Builder spec = base.toBuilder();
    var value = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
    spec.getTaskBuilder()
        .getContainerBuilder()
        .setUnknownFields(UnknownFieldSet.newBuilder().addField(999, value).build());
    assertTrue(denial(spec.build()).orElseThrow().contains("task.container.#999"));
  }

  /** Bypasses validation, which would reject most random values first. */
  private Optional<String> denial(ServiceSpec spec) {
    Service service = Service.create(new ServiceId("new"), base, Endpoint.getDefaultInstance(), 1);
    Service changed =
        new Service(
            service.id(),
            service.meta(),
            spec,
            service.mode(),
            1,
            Optional.empty(),
            service.endpoint(),
            Optional.empty(),
            service.template(),
            Optional.empty());
    Decision<Boolean> put =
        (snapshot, context) -> Verdict.accept(List.of(new Change.PutService(changed)), _ -> true);
    return shop.api.decide(DEPLOYER.guard(put)) instanceof Verdict.Rejected<Boolean> rejected
        ? Optional.of(rejected.rejection().message())
        : Optional.empty();
  }

  private static boolean isLeaf(FieldDescriptor field) {
    return field.getJavaType() != FieldDescriptor.JavaType.MESSAGE
        || field.isMapField()
        || field.getMessageType().getFields().isEmpty();
  }

  private static Stream<List<FieldDescriptor>> leaves(Descriptor type) {
    return type.getFields().stream()
        .flatMap(field ->
            isLeaf(field)
                ? Stream.of(List.of(field))
                : leaves(field.getMessageType())
                    .map(rest -> Stream.concat(Stream.of(field), rest.stream()).toList()));
  }

  private static Message set(Message message, List<FieldDescriptor> path, Random random) {
    FieldDescriptor field = path.getFirst();
    Message.Builder next = message.toBuilder();
    if (isLeaf(field)) {
      Object value = value(next, field, random);
      return (field.isRepeated()
              ? next.addRepeatedField(field, value)
              : next.setField(field, value))
          .build();
    }
    Message inner =
        (Message)
            (!field.isRepeated()
                ? message.getField(field)
                : message.getRepeatedFieldCount(field) > 0
                    ? message.getRepeatedField(field, 0)
                    : next.newBuilderForField(field).build());
    Message changed = set(inner, path.subList(1, path.size()), random);
    return next.setField(field, field.isRepeated() ? List.of(changed) : changed).build();
  }

  private static Object value(Message.Builder owner, FieldDescriptor field, Random random) {
    return switch (field.getJavaType()) {
      case INT -> random.nextInt(10_000, 20_000);
      case LONG -> random.nextLong(1, 1000);
      case FLOAT -> 0.5f;
      case DOUBLE -> 0.5;
      case BOOLEAN -> true;
      case STRING -> "x" + random.nextInt(1000);
      case BYTE_STRING -> ByteString.copyFromUtf8("x" + random.nextInt(1000));
      case ENUM -> field.getEnumType().getValues().getLast();
      case MESSAGE -> {
        Message.Builder entry = owner.newBuilderForField(field);
        field
            .getMessageType()
            .getFields()
            .forEach(part -> entry.setField(part, value(entry, part, random)));
        yield entry.build();
      }
    };
  }
}
