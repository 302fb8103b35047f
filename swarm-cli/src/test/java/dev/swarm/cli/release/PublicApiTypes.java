package dev.swarm.cli.release;

import dev.swarm.core.PublicApi;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;

final class PublicApiTypes {
  private static final List<Class<?>> ALL =
      Stream.of("compose", "core", "host", "manager", "node", "testkit", "worker")
          .flatMap(name ->
              ReflectionSupport.streamAllClassesInPackage(
                  "dev.swarm." + name,
                  type -> type.isAnnotationPresent(PublicApi.class),
                  _ -> true))
          .toList();

  private PublicApiTypes() {}

  static List<Class<?>> all() {
    return ALL;
  }
}
