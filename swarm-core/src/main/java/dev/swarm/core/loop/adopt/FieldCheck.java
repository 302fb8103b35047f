package dev.swarm.core.loop.adopt;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.swarm.core.loop.adopt.AdoptionReport.Finding;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.TaskState;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports the fields of Docker's objects that are set but that {@link StoredFields} lists as
 * ignored, and those of a newer Docker Engine. Findings contain no values, which may be secret.
 */
final class FieldCheck {
  private final Set<Finding> blockers = new LinkedHashSet<>();
  private final Set<Finding> warnings = new LinkedHashSet<>();

  /**
   * An object to examine.
   *
   * @param configured whether users set its fields, as opposed to nodes or managers
   */
  private record Subject(String name, boolean configured) {}

  /**
   * Examines the objects that an adoption keeps.
   *
   * @param state {@code docker}, converted
   */
  FieldCheck(DockerState docker, Snapshot state) {
    configured("the swarm", docker.cluster());
    for (var node : docker.nodes()) {
      String name = "node " + node.getDescription().getHostname();
      walk(new Subject(name, true), "spec.", null, node.getSpec());
      walk(new Subject(name, false), "", null, node.toBuilder().clearSpec().build());
    }
    for (var service : docker.services()) {
      if (state.services().contains(new ServiceId(service.getId()))) {
        configured("service " + service.getSpec().getAnnotations().getName(), service);
      }
    }
    for (var task : docker.tasks()) {
      if (task.getStatus().getStateValue() <= TaskState.RUNNING_VALUE) {
        String service = task.getServiceAnnotations().getName();
        String name = service.isEmpty() ? "a standalone container" : "a task of service " + service;
        walk(new Subject(name, false), "", null, task);
      }
    }
    for (var network : docker.networks()) {
      if (state.networks().contains(network.getId())) {
        configured("network " + network.getSpec().getAnnotations().getName(), network);
      }
    }
    docker
        .secrets()
        .forEach(
            secret -> configured("secret " + secret.getSpec().getAnnotations().getName(), secret));
    docker
        .configs()
        .forEach(
            config -> configured("config " + config.getSpec().getAnnotations().getName(), config));
  }

  List<Finding> blockers() {
    return List.copyOf(blockers);
  }

  List<Finding> warnings() {
    return List.copyOf(warnings);
  }

  private void configured(String name, Message object) {
    walk(new Subject(name, true), "", null, object);
  }

  private void walk(
      Subject subject, String path, @Nullable FieldDescriptor parent, Message message) {
    if (!message.getUnknownFields().isEmpty()) {
      int number = Collections.min(message.getUnknownFields().asMap().keySet());
      unknown(
          subject, "field %d of %s".formatted(number, message.getDescriptorForType().getName()));
    }
    message
        .getAllFields()
        .forEach((field, value) -> {
          Optional<StoredFields.Ignored> rule = StoredFields.ignored(parent, field);
          if (rule.isPresent()) {
            if (rule.get().isSetTo(value)) {
              ignored(subject, path + field.getName(), rule.get());
            }
          } else if (StoredFields.isUsed(field)) {
            for (Object one : value instanceof List<?> list ? list : List.of(value)) {
              used(subject, path, field, one);
            }
          } else if (!StoredFields.isSkipped(field)) {
            unknown(subject, path + field.getName());
          }
        });
  }

  private void used(Subject subject, String path, FieldDescriptor field, Object value) {
    if (value instanceof Message nested) {
      walk(subject, path + field.getName() + ".", field, nested);
    } else if (value instanceof EnumValueDescriptor constant
        && constant.getType().findValueByNumber(constant.getNumber()) == null) {
      unknown(
          subject, "value %d of %s".formatted(constant.getNumber(), constant.getType().getName()));
    }
  }

  private void ignored(Subject subject, String path, StoredFields.Ignored rule) {
    String message = "its field %s %s".formatted(path, rule.effect());
    if (rule.blocks()) {
      blockers.add(
          new Finding(
              "unsupported-field",
              subject.name(),
              message,
              "Remove the object, and create it again without the field."));
    } else {
      warnings.add(
          new Finding(
              "ignored-field",
              subject.name(),
              message,
              "Make sure that nothing depends on the field."));
    }
  }

  private void unknown(Subject subject, String field) {
    String kind = subject.configured() ? "a setting" : "data";
    (subject.configured() ? blockers : warnings)
        .add(
            new Finding(
                "unknown-field",
                subject.name(),
                "it has %s of a newer Docker Engine (%s)".formatted(kind, field),
                subject.configured()
                    ? "Install a newer version of Swarm, or remove the setting."
                    : "Install a newer version of Swarm if there is one; this version ignores the"
                        + " data."));
  }
}
