package dev.swarm.core.model.spec;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.v1.Preview;
import dev.swarm.v1.ProcessSpec;
import dev.swarm.v1.ServiceOutcome;
import dev.swarm.v1.StackPlan;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes the free text of services from plans and previews, which end up in CI logs. Any variable
 * may be a password, whatever its name, and a Compose file can substitute it into any free text.
 * The names remain, and the specs before and after a change still differ in the same fields.
 */
public final class HiddenValues {
  /** Stands for a value. */
  public static final String HIDDEN = "(hidden)";

  /** Stands for a new value that differs from the old one. */
  public static final String CHANGED = "(hidden, changed)";

  /** The start of {@code NAME: value} in a list, where all of it counts as the variable's name. */
  private static final Pattern YAML_PAIR = Pattern.compile("[^=\\s]*\\s");

  /** The values of the spec before the change, by their paths. */
  private final Map<String, Object> old = new HashMap<>();

  private boolean isAfter;

  private HiddenValues() {}

  public static StackPlan in(StackPlan plan) {
    StackPlan.Builder result = plan.toBuilder();
    for (StackPlan.Service.Builder service : result.getServicesBuilderList()) {
      HiddenValues values = new HiddenValues();
      if (service.hasBefore()) {
        service.setBefore(values.before(service.getBefore()));
      }
      if (service.hasAfter()) {
        service.setAfter(values.after(service.getAfter()));
      }
    }
    return result.build();
  }

  public static Preview in(Preview preview) {
    Preview.Builder result = preview.toBuilder();
    for (ServiceOutcome.Builder outcome : result.getServicesBuilderList()) {
      HiddenValues values = new HiddenValues();
      if (outcome.hasBefore()) {
        Service.Builder before = outcome.getBeforeBuilder().clearPreviousSpec();
        before.setSpec(values.before(before.getSpec()));
      }
      Service.Builder after = outcome.getServiceBuilder().clearPreviousSpec();
      after.setSpec(values.after(after.getSpec()));
    }
    return result.build();
  }

  /** Whether the text stands for a value. */
  public static boolean isPlaceholder(String text) {
    return text.equals(HIDDEN) || text.equals(CHANGED);
  }

  private ServiceSpec before(ServiceSpec spec) {
    return (ServiceSpec) message("", spec);
  }

  private ServiceSpec after(ServiceSpec spec) {
    isAfter = true;
    return (ServiceSpec) message("", spec);
  }

  private Message message(String path, Message message) {
    if (message instanceof Any payload) {
      return payload(path, payload);
    }
    String own =
        switch (message) {
          case Mount mount -> path + "[" + mount.getTarget() + "]";
          case NetworkAttachmentConfig network -> path + "[" + network.getTarget() + "]";
          default -> path;
        };
    Message.Builder result = message.toBuilder();
    message
        .getAllFields()
        .forEach((field, value) ->
            result.setField(field, field(own + "." + field.getName(), field, value)));
    return result.build();
  }

  private Object field(String path, FieldDescriptor field, Object value) {
    if (!(value instanceof List<?> items)) {
      return value instanceof Message inner ? message(path, inner) : value;
    }
    return switch (field.getName()) {
      case "command", "args", "test" -> List.of(placeholder(path, List.copyOf(items)));
      case "env" -> items.stream().map(entry -> variable(path, (String) entry)).toList();
      default -> items.stream().map(item -> item(path, field, item)).toList();
    };
  }

  private Object item(String path, FieldDescriptor field, Object item) {
    if (!(item instanceof Message inner)) {
      return item;
    }
    return field.isMapField() ? entry(path, field, inner) : message(path, inner);
  }

  private String variable(String path, String entry) {
    Matcher yaml = YAML_PAIR.matcher(entry);
    if (yaml.lookingAt()) {
      return yaml.group() + placeholder(path + "[" + yaml.group() + "]", entry);
    }
    TextSplitter.Pair pair = TextSplitter.pair(entry);
    return pair.hasValue()
        ? pair.key() + "=" + placeholder(path + "[" + pair.key() + "]", pair.value())
        : entry;
  }

  /** Hides the value of a label, a driver's option or an entry of any other map but the sysctls. */
  private Message entry(String path, FieldDescriptor map, Message entry) {
    String key = entry.getField(map.getMessageType().findFieldByName("key")).toString();
    FieldDescriptor value = map.getMessageType().findFieldByName("value");
    if (map.getName().equals("sysctls") || (map.getName().equals("labels") && isSetting(key))) {
      return entry;
    }
    return entry.toBuilder()
        .setField(value, placeholder(path + "[" + key + "]", entry.getField(value)))
        .build();
  }

  /** Whether Swarm itself reads or writes the label. */
  private static boolean isSetting(String label) {
    return label.startsWith("com.docker.stack.")
        || label.startsWith("swarm.compose.")
        || Stream.of(LabelScope.values()).anyMatch(scope -> scope.accepts(label));
  }

  /** Only the runtime knows the fields of a payload other than a process. */
  private Any payload(String path, Any payload) {
    ByteString hidden =
        process(payload)
            .map(process -> message(path, process).toByteString())
            .orElseGet(() -> ByteString.copyFromUtf8(placeholder(path, payload.getValue())));
    return payload.toBuilder().setValue(hidden).build();
  }

  private static Optional<ProcessSpec> process(Any payload) {
    try {
      return payload.is(ProcessSpec.class)
          ? Optional.of(payload.unpack(ProcessSpec.class))
          : Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  private String placeholder(String path, Object value) {
    if (!isAfter) {
      old.put(path, value);
    }
    return old.getOrDefault(path, value).equals(value) ? HIDDEN : CHANGED;
  }
}
