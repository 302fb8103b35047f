package dev.swarm.cli.daemon.api.routes.stack;

import com.google.protobuf.Message;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.cli.json.ProtobufJsonMapping;
import docker.swarmkit.v1.Version;
import java.util.List;
import java.util.Set;

/**
 * Lists, finds, creates, updates and removes either secrets or configs, so that {@code /secrets}
 * and {@code /configs} can share their HTTP handlers.
 *
 * @param <T> the protobuf type of a secret or config
 * @param <S> its spec
 */
public interface SecretOrConfigOperations<T extends Message, S extends Message> {
  String noun();

  Set<String> filters();

  ProtobufJsonMapping shape();

  ProtobufJsonMapping specShape();

  Class<S> specType();

  /** A secret never has its data, whatever {@code omitData} says. */
  List<T> list(QueryFilters filters, boolean omitData);

  T find(String name);

  String id(T object);

  String create(S spec);

  void update(String id, Version version, S spec, boolean dockerClient);

  /** Returns warnings. */
  List<String> remove(String id);
}
