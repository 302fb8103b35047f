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
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes the free text of services from plans, previews and the dashboard, which end up in CI logs
 * and on shared screens. Any variable may be a password, whatever its name, and a Compose file can
 * substitute it into any free text. A text is therefore hidden unless its field is known to hold a
 * name or a setting. The specs before and after a change still differ in the same fields.
 */
public final class HiddenValues {
  /** Stands for a value. */
  public static final String HIDDEN = "(hidden)";

  /** Stands for a new value that differs from the old one. */
  public static final String CHANGED = "(hidden, changed)";

  /** The start of {@code NAME: value} in a list, where all of it counts as the variable's name. */
  private static final Pattern YAML_PAIR = Pattern.compile("[^=\\s]*\\s");

  /** The text fields that hold names, paths and settings. A new field is hidden until listed. */
  private static final Set<String> SHOWN_FIELDS =
      Set.of(
          """
          name image hostname dir user groups stop_signal hosts capability_add capability_drop
          file registry config role type level source target subpath options uid gid
          secret_id secret_name config_id config_name container_id resource_id
          nameservers search aliases addresses host_ip
          kind value constraints spread_descriptor architecture os\
          """
              .split("\\s+"));

  /** The parts of an address that can hold a credential: the user information and the query. */
  private static final Pattern CREDENTIALS =
      Pattern.compile("(?<=//)[^/\\s]+(?=@)|(?<=\\?)\\S+=.*");

  /** A command's first word if it is a plain program, and not a whole command line. */
  private static final Pattern PROGRAM = Pattern.compile("[\\w./-]+");

  /** The values of the spec before the change, by their paths. */
  private final Map<String, Object> old = new HashMap<>();

  private boolean isAfter;

  /** A process has no image, so only its program tells a reader what it is. */
  private boolean showsPrograms;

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

  /** Returns the service for display. Its spec must not be sent back in an update. */
  public static Service in(Service service) {
    Service.Builder result = service.toBuilder();
    result.setSpec((ServiceSpec) forDisplay(service.getSpec()));
    if (service.hasPreviousSpec()) {
      result.setPreviousSpec((ServiceSpec) forDisplay(service.getPreviousSpec()));
    }
    return result.build();
  }

  /** Returns the tasks for display. An error can quote a task's values too. */
  public static List<Task> inTasks(List<Task> tasks) {
    Map<TaskSpec, TaskSpec> specs = new HashMap<>();
    List<Task> result = new ArrayList<>();
    for (Task task : tasks) {
      Task.Builder shown = task.toBuilder().clearServiceAnnotations().clearLogDriver();
      shown.setSpec(specs.computeIfAbsent(task.getSpec(), spec -> (TaskSpec) forDisplay(spec)));
      String error = task.getStatus().getErr();
      if (!error.isEmpty()) {
        shown.getStatusBuilder().setErr(QuotedValues.mask(error, task.getSpec()));
      }
      result.add(shown.build());
    }
    return result;
  }

  private static Message forDisplay(Message spec) {
    HiddenValues values = new HiddenValues();
    values.showsPrograms = true;
    return values.message("", spec);
  }

  /** Whether the text stands for a value, or for a part of one. */
  public static boolean hasPlaceholder(String text) {
    return text.contains(HIDDEN) || text.contains(CHANGED);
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
      return item(path, field, value);
    }
    return switch (field.getName()) {
      case "command", "args", "test" -> command(path, field, items);
      case "env" -> items.stream().map(entry -> variable(path, (String) entry)).toList();
      default -> items.stream().map(item -> item(path, field, item)).toList();
    };
  }

  private List<String> command(String path, FieldDescriptor field, List<?> words) {
    String program = words.getFirst().toString();
    boolean isProcess = field.getContainingType().equals(ProcessSpec.getDescriptor());
    if (showsPrograms && isProcess && PROGRAM.matcher(program).matches()) {
      return words.size() == 1 ? List.of(program) : List.of(program, HIDDEN);
    }
    return List.of(placeholder(path, List.copyOf(words)));
  }

  private Object item(String path, FieldDescriptor field, Object item) {
    return switch (item) {
      case Message inner when field.isMapField() -> entry(path, field, inner);
      case Message inner -> message(path, inner);
      case String text when SHOWN_FIELDS.contains(field.getName()) ->
          withoutCredentials(path, text);
      case String text -> placeholder(path, text);
      default -> item;
    };
  }

  private String withoutCredentials(String path, String text) {
    Matcher credentials = CREDENTIALS.matcher(text);
    if (!credentials.find()) {
      return text;
    }
    String address = credentials.replaceAll("");
    return credentials.replaceAll(placeholder(path + "[" + address + "]", text));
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
    String own = path + "[" + key + "]";
    String text = entry.getField(value).toString();
    boolean isShown =
        map.getName().equals("sysctls") || (map.getName().equals("labels") && isSetting(key));
    return entry.toBuilder()
        .setField(value, isShown ? withoutCredentials(own, text) : placeholder(own, text))
        .build();
  }

  /** Whether Swarm itself reads or writes the label, and its value is not free text. */
  private static boolean isSetting(String label) {
    if (RouteOption.isHeaderLabel(label)) {
      return false;
    }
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

  static Optional<ProcessSpec> process(Any payload) {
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
