package dev.swarm.core.base.template;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.InstanceInfo;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.Task;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The values that Go templates in a task's spec can use: {@code .Service}, {@code .Node} and {@code
 * .Task}. Immutable.
 */
public final class TaskContext {
  private static final Map<String, Template.Function> JOIN = Map.of("join", TaskContext::join);
  private static final Pattern INSTANCE_FIELD =
      Pattern.compile("FencingToken|RunID|Attempt|ScheduledTime");

  /**
   * Stricter than {@link #INSTANCE_FIELD}, so that it matches no spec that an older node accepts.
   */
  private static final Pattern INSTANCE_REFERENCE =
      Pattern.compile("[{(|\\s$]\\.Task\\.(" + INSTANCE_FIELD + ")\\b");

  /** The plugin that a node advertises if it renders a task's fencing token and run identity. */
  public static final PluginDescription INSTANCE_PLUGIN =
      PluginDescription.newBuilder().setType("Template").setName("task-instance").build();

  /** Renders the fields of one spec, and limits the characters that they add in total. */
  private final class FieldExpander {
    private long added;

    String expand(String source, String what) {
      return counted(source, TaskContext.this.expand(source, what), what);
    }

    /** Expands a value that an error must not quote. */
    String expandHidden(String source, String what) {
      String text;
      try {
        text = TaskContext.this.expand(source, JOIN);
      } catch (TemplateError e) {
        throw e.withoutText(what);
      }
      return counted(source, text, what);
    }

    private String counted(String source, String text, String what) {
      added += text.length() - source.length();
      if (added > TemplateEvaluator.CHARS_MAX) {
        throw TemplateError.at(
                source, source.length(), "the combined output of the spec's templates is too large")
            .in("expanding " + what + " failed");
      }
      return text;
    }
  }

  private final Map<String, Object> values;

  private TaskContext(Map<String, Object> values) {
    this.values = values;
  }

  public static TaskContext of(Task task, String hostname, Platform platform) {
    return new TaskContext(
        Map.of(
            "Service",
                Map.of(
                    "ID", task.getServiceId(),
                    "Name", task.getServiceAnnotations().getName(),
                    "Labels", Map.copyOf(task.getServiceAnnotations().getLabelsMap())),
            "Node",
                Map.of(
                    "ID", task.getNodeId(),
                    "Hostname", hostname,
                    "Platform",
                        Map.of("Architecture", platform.getArchitecture(), "OS", platform.getOs())),
            "Task", valuesOf(task)));
  }

  private static Map<String, String> valuesOf(Task task) {
    Map<String, String> values =
        new HashMap<>(Map.of("ID", task.getId(), "Name", nameOf(task), "Slot", slotOf(task)));
    if (task.hasInstance()) {
      InstanceInfo instance = task.getInstance();
      values.put("FencingToken", Long.toString(instance.getFencingToken()));
      values.put("RunID", instance.getRunId());
      values.put("Attempt", Integer.toString(instance.getAttempt()));
      values.put(
          "ScheduledTime",
          instance.hasScheduledAt()
              ? Instant.ofEpochSecond(instance.getScheduledAt().getSeconds()).toString()
              : "");
    }
    return values;
  }

  /** Whether the spec's templates may read the task's fencing token or run identity. */
  public static boolean usesInstance(ContainerSpec spec) {
    return anyField(spec, field -> isTemplate(field) && INSTANCE_FIELD.matcher(field).find());
  }

  /** Whether a node without {@link #INSTANCE_PLUGIN} rejects the spec's templates. */
  public static boolean needsInstance(ContainerSpec spec) {
    return anyField(spec, field -> isTemplate(field) && INSTANCE_REFERENCE.matcher(field).find());
  }

  /** Returns placeholder data for validating a service's templates before a task exists. */
  public static TaskContext sample(Annotations service) {
    Task task =
        Task.newBuilder()
            .setId("task")
            .setServiceId("service")
            .setNodeId("node")
            .setSlot(1)
            .setInstance(InstanceInfo.newBuilder().setFencingToken(1).setRunId("run").setAttempt(1))
            .setServiceAnnotations(service)
            .build();
    return of(task, "host", Platform.newBuilder().setArchitecture("x86_64").setOs("linux").build());
  }

  /**
   * Returns the task's name, by default like {@code web.1.<task ID>}. A global task has its node ID
   * in place of the replica number.
   */
  public static String nameOf(Task task) {
    String own = task.getAnnotations().getName();
    return own.isEmpty()
        ? nameOf(task.getServiceAnnotations().getName(), slotOf(task), task.getId())
        : own;
  }

  /**
   * Joins a service name, a replica number or node ID, and a task ID with dots to form a task name.
   */
  public static String nameOf(String service, String slot, String task) {
    return service + "." + slot + "." + task;
  }

  private static String slotOf(Task task) {
    return task.getSlot() == 0 ? task.getNodeId() : Long.toUnsignedString(task.getSlot());
  }

  /**
   * Renders the Go template {@code source} with this task's service, node and task values.
   *
   * @param more additional functions by name
   * @throws TemplateError with the position and cause
   */
  public String expand(String source, Map<String, Template.Function> more) {
    return source.contains("{{")
        ? Template.parse(source, more).render(values, Template.Absent.MISTAKE)
        : source;
  }

  private String expand(String source, String what) {
    try {
      return expand(source, JOIN);
    } catch (TemplateError e) {
      throw e.in("expanding " + what + " \"" + source + "\" failed");
    }
  }

  /**
   * Renders a container hostname template.
   *
   * @throws TemplateError if it cannot be rendered
   */
  public String hostname(String template) {
    return expand(template, "hostname");
  }

  public static boolean isTemplated(ContainerSpec spec) {
    return anyField(spec, TaskContext::isTemplate);
  }

  private static boolean isTemplate(String text) {
    return text.contains("{{");
  }

  private static boolean anyField(ContainerSpec spec, Predicate<String> test) {
    return test.test(spec.getHostname())
        || (spec.getEnvCount() > 0 && spec.getEnvList().stream().anyMatch(test))
        || (spec.getMountsCount() > 0
            && spec.getMountsList().stream().anyMatch(mount -> anyField(mount, test)));
  }

  private static boolean anyField(Mount mount, Predicate<String> test) {
    return test.test(mount.getSource())
        || test.test(mount.getTarget())
        || mount.getVolumeOptions().getLabelsMap().values().stream().anyMatch(test)
        || mount.getVolumeOptions().getDriverConfig().getOptionsMap().values().stream()
            .anyMatch(test);
  }

  /**
   * Returns {@code spec} with the templates in its host name, environment and mounts rendered.
   *
   * @throws TemplateError naming the field that failed
   */
  public ContainerSpec expand(ContainerSpec spec) {
    if (!isTemplated(spec)) {
      return spec;
    }
    ContainerSpec.Builder next = spec.toBuilder();
    FieldExpander fields = new FieldExpander();
    next.setHostname(fields.expand(spec.getHostname(), "hostname"));
    for (int i = 0; i < spec.getEnvCount(); i++) {
      String entry = spec.getEnv(i);
      int equals = entry.indexOf('=');
      if (equals >= 0) {
        String name = entry.substring(0, equals);
        next.setEnv(
            i, name + "=" + fields.expandHidden(entry.substring(equals + 1), "env " + name));
      }
    }
    for (int i = 0; i < spec.getMountsCount(); i++) {
      if (anyField(spec.getMounts(i), TaskContext::isTemplate)) {
        next.setMounts(i, expand(spec.getMounts(i), fields));
      }
    }
    return next.build();
  }

  private static Mount expand(Mount mount, FieldExpander fields) {
    Mount.Builder next = mount.toBuilder();
    next.setSource(fields.expand(mount.getSource(), "mount source"));
    next.setTarget(fields.expand(mount.getTarget(), "mount target"));
    if (mount.hasVolumeOptions()) {
      Mount.VolumeOptions.Builder volume = next.getVolumeOptionsBuilder();
      mount
          .getVolumeOptions()
          .getLabelsMap()
          .forEach((key, value) ->
              volume.putLabels(key, fields.expandHidden(value, "volume label " + key)));
      if (volume.hasDriverConfig()) {
        mount
            .getVolumeOptions()
            .getDriverConfig()
            .getOptionsMap()
            .forEach((key, value) ->
                volume
                    .getDriverConfigBuilder()
                    .putOptions(key, fields.expandHidden(value, "volume driver option " + key)));
      }
    }
    return next.build();
  }

  /** Implements the template function {@code join "-" "a" "b"}, whose separator comes first. */
  private static String join(List<Object> arguments) {
    if (arguments.isEmpty() || !arguments.stream().allMatch(String.class::isInstance)) {
      throw new IllegalArgumentException(
          "the template function join expects a separator followed by strings");
    }
    List<String> strings = arguments.stream().map(String.class::cast).toList();
    return TemplateFunctions.joined(strings.getFirst(), strings.subList(1, strings.size()));
  }

  /** Returns {@code functions} plus {@code join}, for secret and config templates. */
  public static Map<String, Template.Function> withJoin(Map<String, Template.Function> functions) {
    Map<String, Template.Function> all = new HashMap<>(functions);
    all.putAll(JOIN);
    return all;
  }
}
