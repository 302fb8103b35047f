package dev.swarm.core.model.spec;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Names the fields in which two service specs differ. Viewers read the result, so it has the values
 * of only numbers and the image.
 */
public final class SpecDifferences {
  /** The fields whose names would tell a user nothing. */
  private static final Set<String> UNNAMED =
      Set.of("annotations", "task", "container", "generic", "replicated", "endpoint");

  private SpecDifferences() {}

  public static List<String> of(ServiceSpec before, ServiceSpec after) {
    List<String> found = new ArrayList<>();
    compare("", comparable(before), comparable(after), found);
    return found;
  }

  /** Removes the registry credentials and forced restarts. */
  public static ServiceSpec comparable(ServiceSpec spec) {
    ContainerSpec container = spec.getTask().getContainer();
    if (spec.getTask().getForceUpdate() == 0 && !container.hasPullOptions()) {
      return spec;
    }
    ServiceSpec.Builder plain = spec.toBuilder();
    plain.getTaskBuilder().clearForceUpdate();
    if (container.hasPullOptions()) {
      plain.getTaskBuilder().getContainerBuilder().clearPullOptions();
    }
    return plain.build();
  }

  private static void compare(String path, Message before, Message after, List<String> found) {
    for (FieldDescriptor field : before.getDescriptorForType().getFields()) {
      Object old = before.getField(field);
      Object now = after.getField(field);
      if (old.equals(now)) {
        continue;
      }
      String name = path + field.getName().replace('_', ' ');
      if (old instanceof Message inner
          && !field.getMessageType().getFullName().startsWith("google.")) {
        compare(UNNAMED.contains(field.getName()) ? path : name + " ", inner, (Message) now, found);
      } else if (old instanceof Number || name.equals("image")) {
        found.add(name + " " + shortened(old) + " → " + shortened(now));
      } else {
        found.add(name.equals("payload") ? "runtime settings" : name);
      }
    }
  }

  private static String shortened(Object value) {
    return value.toString().replaceFirst("(@sha256:\\w{12})\\w+", "$1");
  }
}
