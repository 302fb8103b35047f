package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.connection.Json;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.FileTarget;
import docker.swarmkit.v1.HealthConfig;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Privileges;
import docker.swarmkit.v1.RuntimeTarget;
import docker.swarmkit.v1.SecretReference;
import java.io.IOException;

/**
 * JSON mappings for ContainerSpec and its parts. Registry credentials are omitted, so the API never
 * returns them.
 */
final class ContainerJsonMappings {

  /** A list of string lists, which the protobuf message stores as JSON text. */
  private static final ScalarJsonConverter WORD_LISTS =
      new ScalarJsonConverter(
          in -> {
            ArrayNode lists = wordLists(in);
            return lists.isEmpty() ? "" : Json.text(lists);
          },
          v -> parsed((String) v),
          v -> ((String) v).isEmpty());

  private static final ProtobufJsonMapping CREDENTIAL_SPEC =
      ProtobufJsonMapping.of(Privileges.CredentialSpec.getDefaultInstance())
          .always("Config", "config")
          .since(40)
          .always("File", "file")
          .always("Registry", "registry")
          .check((in, into) -> {
            if (into.getAllFields().isEmpty()) {
              throw in.parent().bad("one of Config, File and Registry must be set");
            }
          })
          .build();

  private static final ProtobufJsonMapping SELINUX =
      ProtobufJsonMapping.of(Privileges.SELinuxContext.getDefaultInstance())
          .always("Disable", "disable")
          .always("User", "user")
          .always("Role", "role")
          .always("Type", "type")
          .always("Level", "level")
          .build();

  private static final ProtobufJsonMapping SECCOMP =
      ProtobufJsonMapping.of(Privileges.SeccompOpts.getDefaultInstance())
          .always("Mode", "mode")
          .field("Profile", "profile")
          .build();

  private static final ProtobufJsonMapping APPARMOR =
      ProtobufJsonMapping.of(Privileges.AppArmorOpts.getDefaultInstance())
          .always("Mode", "mode")
          .build();

  private static final ProtobufJsonMapping PRIVILEGES =
      ProtobufJsonMapping.of(Privileges.getDefaultInstance())
          .orNull("CredentialSpec", "credential_spec", CREDENTIAL_SPEC)
          .orNull("SELinuxContext", "selinux_context", SELINUX)
          .field("Seccomp", "seccomp", SECCOMP)
          .since(44)
          .field("AppArmor", "apparmor", APPARMOR)
          .since(44)
          .always("NoNewPrivileges", "no_new_privileges")
          .since(44)
          .build();

  private static final ProtobufJsonMapping BIND_OPTIONS =
      ProtobufJsonMapping.of(Mount.BindOptions.getDefaultInstance())
          .always("Propagation", "propagation")
          .field("NonRecursive", "nonrecursive")
          .field("CreateMountpoint", "createmountpoint")
          .field("ReadOnlyNonRecursive", "readonlynonrecursive")
          .field("ReadOnlyForceRecursive", "readonlyforcerecursive")
          .build();

  private static final ProtobufJsonMapping VOLUME_OPTIONS =
      ProtobufJsonMapping.of(Mount.VolumeOptions.getDefaultInstance())
          .field("NoCopy", "nocopy")
          .field("Labels", "labels")
          .field("Subpath", "subpath")
          .field("DriverConfig", "driver_config", CommonJsonMappings.DRIVER)
          .build();

  private static final ProtobufJsonMapping TMPFS_OPTIONS =
      ProtobufJsonMapping.of(Mount.TmpfsOptions.getDefaultInstance())
          .field("SizeBytes", "size_bytes", ScalarJsonConverter.AMOUNT)
          .field("Mode", "mode")
          .field("Options", "options", WORD_LISTS)
          .since(46)
          .build();

  private static final ProtobufJsonMapping IMAGE_OPTIONS =
      ProtobufJsonMapping.of(Mount.ImageOptions.getDefaultInstance())
          .field("Subpath", "subpath")
          .build();

  private static final ProtobufJsonMapping MOUNT =
      ProtobufJsonMapping.of(Mount.getDefaultInstance())
          .always("Type", "type")
          .field("Source", "source")
          .field("Target", "target")
          .field("ReadOnly", "readonly")
          .field("Consistency", "consistency")
          .field("BindOptions", "bind_options", BIND_OPTIONS)
          .field("VolumeOptions", "volume_options", VOLUME_OPTIONS)
          .field("TmpfsOptions", "tmpfs_options", TMPFS_OPTIONS)
          .field("ImageOptions", "image_options", IMAGE_OPTIONS)
          .since(48)
          .ignored("ClusterOptions")
          .build();

  private static final ProtobufJsonMapping HEALTHCHECK =
      ProtobufJsonMapping.of(HealthConfig.getDefaultInstance())
          .field("Test", "test")
          .field("Interval", "interval")
          .field("Timeout", "timeout")
          .field("StartPeriod", "start_period")
          .field("StartInterval", "start_interval")
          .since(44)
          .field("Retries", "retries", ScalarJsonConverter.COUNT)
          .build();

  private static final ProtobufJsonMapping DNS =
      ProtobufJsonMapping.of(ContainerSpec.DNSConfig.getDefaultInstance())
          .field("Nameservers", "nameservers")
          .field("Search", "search")
          .field("Options", "options")
          .build();

  private static final ProtobufJsonMapping FILE_TARGET =
      ProtobufJsonMapping.of(FileTarget.getDefaultInstance())
          .always("Name", "name")
          .always("UID", "uid")
          .always("GID", "gid")
          .always("Mode", "mode")
          .build();

  static final ProtobufJsonMapping SECRET_REFERENCE =
      ProtobufJsonMapping.of(SecretReference.getDefaultInstance())
          .orNull("File", "file", FILE_TARGET)
          .always("SecretID", "secret_id")
          .always("SecretName", "secret_name")
          .build();

  private static final ProtobufJsonMapping CONFIG_REFERENCE =
      ProtobufJsonMapping.of(ConfigReference.getDefaultInstance())
          .field("File", "file", FILE_TARGET)
          .field(
              "Runtime",
              "runtime",
              ProtobufJsonMapping.of(RuntimeTarget.getDefaultInstance()).build())
          .since(40)
          .always("ConfigID", "config_id")
          .always("ConfigName", "config_name")
          .check((in, into) -> {
            if (((ConfigReference.Builder) into).getTargetCase().getNumber() == 0) {
              throw in.parent().bad("either File or Runtime must be set");
            }
          })
          .build();

  private static final ProtobufJsonMapping ULIMIT =
      ProtobufJsonMapping.of(ContainerSpec.Ulimit.getDefaultInstance())
          .always("Name", "name")
          .always("Hard", "hard")
          .always("Soft", "soft")
          .build();

  static final ProtobufJsonMapping CONTAINER_SPEC =
      ProtobufJsonMapping.of(ContainerSpec.getDefaultInstance())
          .field("Image", "image")
          .field("Labels", "labels")
          .field("Command", "command")
          .field("Args", "args")
          .field("Hostname", "hostname")
          .field("Env", "env")
          .field("Dir", "dir")
          .field("User", "user")
          .field("Groups", "groups")
          .field("Privileges", "privileges", PRIVILEGES)
          .field("Init", "init")
          .field("StopSignal", "stop_signal")
          .field("TTY", "tty")
          .field("OpenStdin", "open_stdin")
          .field("ReadOnly", "read_only")
          .field("Mounts", "mounts", MOUNT)
          .field("StopGracePeriod", "stop_grace_period", ScalarJsonConverter.DURATION_OR_ABSENT)
          .field("Healthcheck", "healthcheck", HEALTHCHECK)
          .field("Hosts", "hosts")
          .field("DNSConfig", "dns_config", DNS)
          .field("Secrets", "secrets", SECRET_REFERENCE)
          .field("Configs", "configs", CONFIG_REFERENCE)
          .always(
              "Isolation",
              "isolation",
              EnumJsonConverter.without("isolation_", ContainerSpec.Isolation.getDescriptor()))
          .field("Sysctls", "sysctls")
          .since(40)
          .field("CapabilityAdd", "capability_add")
          .since(41)
          .field("CapabilityDrop", "capability_drop")
          .since(41)
          .field("Ulimits", "ulimits", ULIMIT)
          .since(41)
          .field("OomScoreAdj", "oom_score_adj")
          .since(46)
          .build();

  private ContainerJsonMappings() {}

  private static ArrayNode wordLists(JsonValueWithPath in) {
    ArrayNode lists = JsonNodeFactory.instance.arrayNode();
    for (JsonValueWithPath words : in.elements()) {
      if (!words.isNull()) {
        ArrayNode list = lists.addArray();
        words.elements().stream()
            .filter(word -> !word.isNull())
            .forEach(word -> list.add((String) ScalarJsonConverter.STRING.read(word)));
      }
    }
    return lists;
  }

  /**
   * Parses a stored JSON array. Another manager may have stored invalid text, which yields {@code
   * []}.
   */
  private static JsonNode parsed(String text) {
    try {
      JsonNode node = Json.parse(text);
      return node.isArray() ? node : JsonNodeFactory.instance.arrayNode();
    } catch (IOException e) {
      return JsonNodeFactory.instance.arrayNode();
    }
  }
}
