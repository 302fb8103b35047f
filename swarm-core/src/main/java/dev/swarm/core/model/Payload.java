package dev.swarm.core.model;

import com.google.protobuf.ByteString;
import dev.swarm.v1.DataVersion;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Driver;
import java.util.Map;

/** The common interface of secrets and configs, which follow the same rules. */
public sealed interface Payload<T extends Payload<T>> permits Secret, Config {
  String id();

  Meta meta();

  Annotations annotations();

  Driver templating();

  ByteString data();

  /** Returns the plugin that supplies the data; the default instance if the data is stored. */
  default Driver driver() {
    return Driver.getDefaultInstance();
  }

  T withId(String newId);

  T withMeta(Meta newMeta);

  /** Returns a copy with the labels replaced. Only labels can be updated. */
  T withLabels(Map<String, String> labels);

  default String name() {
    return annotations().getName();
  }

  /** Returns the version metadata; the default instance if the object was never versioned. */
  DataVersion dataVersion();

  /** Returns a copy with this version, named {@code NAME@NUMBER} if the version is superseded. */
  T withDataVersion(DataVersion version);

  /** Returns the name that all versions of this object share. */
  default String originalName() {
    return VersionNames.original(name());
  }

  default int versionNumber() {
    return Math.max(1, dataVersion().getNumber());
  }

  /** Returns {@code NAME@NUMBER}, even for the current version. */
  default String versionName() {
    return VersionNames.numbered(name(), versionNumber());
  }
}
