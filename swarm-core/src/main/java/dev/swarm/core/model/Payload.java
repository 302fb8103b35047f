package dev.swarm.core.model;

import com.google.protobuf.ByteString;
import dev.swarm.core.PublicApi;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Driver;
import java.util.Map;

/** The common interface of secrets and configs, which follow the same rules. */
@PublicApi
public sealed interface Payload<T extends Payload<T>> permits Secret, Config {
  String id();

  Meta meta();

  Annotations annotations();

  Driver templating();

  ByteString data();

  T withId(String newId);

  T withMeta(Meta newMeta);

  /** Returns a copy with the labels replaced. Only labels can be updated. */
  T withLabels(Map<String, String> labels);

  default String name() {
    return annotations().getName();
  }
}
