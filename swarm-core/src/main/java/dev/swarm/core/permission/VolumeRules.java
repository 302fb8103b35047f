package dev.swarm.core.permission;

import dev.swarm.core.model.Service;
import dev.swarm.core.spec.StackLabel;
import dev.swarm.core.template.TaskContext;
import dev.swarm.core.template.TemplateError;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides which volumes a deployer may mount. Volumes have no stored owner, so names decide. */
record VolumeRules(Scope scope) {
  private static final Pattern TEMPLATE =
      Pattern.compile("\\{\\{ *\\.(Task\\.(Slot|ID)|Node\\.(ID|Hostname)) *}}");
  private static final Pattern NAME = Pattern.compile("[\\w.-]+");

  /** Stands for a value that differs between tasks. */
  private static final String VARIES = "\0";

  /** A volume's name or, if it differs between tasks, the text before that part. */
  private record Name(String text, boolean isPrefix) {
    static Name of(Mount mount, ServiceSpec spec) {
      String name = rendered(mount, spec);
      int varies = name.indexOf(VARIES);
      return new Name(varies < 0 ? name : name.substring(0, varies), varies >= 0);
    }

    /** An administrator may write any template, so it is expanded as on a worker. */
    private static String rendered(Mount mount, ServiceSpec spec) {
      Task task =
          Task.newBuilder()
              .setId(VARIES)
              .setServiceId(VARIES)
              .setNodeId(VARIES)
              .setServiceAnnotations(spec.getAnnotations())
              .build();
      Platform platform = Platform.newBuilder().setOs(VARIES).setArchitecture(VARIES).build();
      try {
        return TaskContext.of(task, VARIES, platform)
            .expand(mount.getSource(), TaskContext.withJoin(Map.of()));
      } catch (TemplateError e) {
        return source(mount, spec).replace("{{", VARIES);
      }
    }

    boolean mayEqual(Name other) {
      return text.equals(other.text) || covers(other) || other.covers(this);
    }

    private boolean covers(Name other) {
      return isPrefix && !text.isEmpty() && other.text.startsWith(text);
    }
  }

  private static String source(Mount mount, ServiceSpec spec) {
    return mount.getSource().replace("{{.Service.Name}}", spec.getAnnotations().getName());
  }

  static Stream<Mount> volumes(ServiceSpec spec) {
    return spec.getTask().getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.VOLUME && !mount.getSource().isEmpty());
  }

  Optional<String> of(ServiceSpec spec) {
    return volumes(spec)
        .flatMap(
            mount ->
                problem(mount, spec)
                    .map(
                        why ->
                            "task.container.mounts.source (%s: %s)"
                                .formatted(mount.getSource(), why))
                    .stream())
        .findFirst();
  }

  private Optional<String> problem(Mount mount, ServiceSpec spec) {
    if (!NAME.matcher(TEMPLATE.matcher(source(mount, spec)).replaceAll("")).matches()) {
      return Optional.of("a template may use only the service's name, the task and the node");
    }
    Name name = Name.of(mount, spec);
    return scope
        .nameProblem(StackLabel.of(spec.getAnnotations()), name.text(), name.isPrefix())
        .or(() -> otherUse(name));
  }

  private Optional<String> otherUse(Name name) {
    boolean established = false;
    Optional<String> foreign = Optional.empty();
    for (Service service : scope.state().services().values()) {
      ServiceSpec spec = service.spec();
      for (Mount mount : volumes(spec).filter(it -> name.mayEqual(Name.of(it, spec))).toList()) {
        // The engine reuses an existing volume with its options, whatever a later mount says.
        if (SpecRules.volumeDriver(mount).isPresent()) {
          return Optional.of("service " + service.name() + " mounts it with a driver or options");
        } else if (scope.owns(spec.getAnnotations())) {
          established |= name.equals(Name.of(mount, spec));
        } else {
          foreign = Optional.of("service " + service.name() + " mounts it");
        }
      }
    }
    // An administrator may also mount a deployer's volume, for example to back it up.
    return established ? Optional.empty() : foreign;
  }
}
