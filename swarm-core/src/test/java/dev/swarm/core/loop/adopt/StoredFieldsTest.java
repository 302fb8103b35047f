package dev.swarm.core.loop.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import docker.swarmkit.v1.Extension;
import docker.swarmkit.v1.Resource;
import docker.swarmkit.v1.Volume;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StoredFieldsTest {
  /** Any object of these kinds is a blocker. */
  private static final Set<Class<?>> REJECTED =
      Set.of(Volume.class, Extension.class, Resource.class);

  @Test
  void everyFieldOfEveryStoredKindIsClassified() throws ReflectiveOperationException {
    Set<String> unclassified = new TreeSet<>();
    for (RecordComponent component : DockerState.class.getRecordComponents()) {
      Class<?> kind =
          component.getGenericType() instanceof ParameterizedType list
              ? (Class<?>) list.getActualTypeArguments()[0]
              : component.getType();
      if (Message.class.isAssignableFrom(kind) && !REJECTED.contains(kind)) {
        walk(null, (Descriptor) kind.getMethod("getDescriptor").invoke(null), unclassified);
      }
    }
    assertEquals(Set.of(), unclassified, "add these fields to StoredFields");
  }

  private static void walk(
      @Nullable FieldDescriptor parent, Descriptor type, Set<String> unclassified) {
    for (FieldDescriptor field : type.getFields()) {
      if (StoredFields.ignored(parent, field).isPresent() || StoredFields.isSkipped(field)) {
        continue;
      }
      if (!StoredFields.isUsed(field)) {
        unclassified.add(field.getFullName());
      } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        walk(field, field.getMessageType(), unclassified);
      }
    }
  }
}
