package dev.swarm.cli.json;

import dev.swarm.v1.DataVersion;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.SecretSpec;

/** JSON mappings for secrets and configs. Managers return secrets without their data. */
public final class SecretAndConfigJsonMappings {
  public static final ProtobufJsonMapping SECRET_SPEC =
      ProtobufJsonMapping.of(SecretSpec.getDefaultInstance())
          .inline("annotations", CommonJsonMappings.ANNOTATIONS)
          .field("Data", "data")
          .field("Driver", "driver", CommonJsonMappings.DRIVER)
          .field("Templating", "templating", CommonJsonMappings.DRIVER)
          .since(37)
          .build();

  public static final ProtobufJsonMapping CONFIG_SPEC =
      ProtobufJsonMapping.of(ConfigSpec.getDefaultInstance())
          .inline("annotations", CommonJsonMappings.ANNOTATIONS)
          .field("Data", "data")
          .field("Templating", "templating", CommonJsonMappings.DRIVER)
          .since(37)
          .build();

  private static final ProtobufJsonMapping DATA_VERSION =
      ProtobufJsonMapping.of(DataVersion.getDefaultInstance())
          .field("DataVersion", "number")
          .build();

  public static final ProtobufJsonMapping SECRET =
      ProtobufJsonMapping.of(Secret.getDefaultInstance())
          .always("ID", "id")
          .inline("meta", CommonJsonMappings.META)
          .always("Spec", "spec", SECRET_SPEC)
          .inline("data_version", DATA_VERSION)
          .build();

  public static final ProtobufJsonMapping CONFIG =
      ProtobufJsonMapping.of(Config.getDefaultInstance())
          .always("ID", "id")
          .inline("meta", CommonJsonMappings.META)
          .always("Spec", "spec", CONFIG_SPEC)
          .inline("data_version", DATA_VERSION)
          .build();

  private SecretAndConfigJsonMappings() {}
}
