package dev.swarm.cli.release;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.swarm.core.PublicApi;
import java.util.List;

final class PublicApiTypes {
  private static final List<Class<?>> ALL =
      new ClassFileImporter()
              .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
              .importPackages(
                  "dev.swarm.core",
                  "dev.swarm.host",
                  "dev.swarm.manager",
                  "dev.swarm.node",
                  "dev.swarm.worker")
              .stream()
              .filter(type -> type.isAnnotatedWith(PublicApi.class))
              .filter(type -> !type.getSimpleName().equals("package-info"))
              .<Class<?>>map(JavaClass::reflect)
              .toList();

  private PublicApiTypes() {}

  static List<Class<?>> all() {
    return ALL;
  }
}
