package dev.swarm.compose.project;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.file.ComposeLoader;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.DotEnvReader;
import dev.swarm.compose.file.InputFiles;
import dev.swarm.compose.yaml.ComposeDialect;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.model.spec.NameSyntax;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.model.spec.SocketLabelMistakes;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.operation.deploy.DeployReport;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.DeployStatus;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.HealthConfig;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Derives the job of {@code swarm compose run} from a project's service. */
public final class ProjectJob {
  /** Docker's rule for a container's name, except that a name may have 1 to 253 characters. */
  private static final Pattern NAME = Pattern.compile("\\p{Alnum}[\\w.-]{0,252}");

  private static final Pattern OLD_ENGINE = Pattern.compile("(1\\d?|20)\\..*");

  /**
   * The labels that a job takes from its service. They place the job on the node with the service's
   * host paths, and let a sidecar's job join the same owner's namespaces.
   */
  private static final List<String> INHERITED_LABELS =
      List.of(
          Sidecar.OWNER_LABEL,
          Sidecar.SHARES_LABEL,
          ProjectLabels.PROJECT,
          ProjectLabels.NODE,
          ProjectLabels.ON_NODE,
          ProjectLabels.SHARED_PATHS);

  private ProjectJob() {}

  /**
   * Returns a job with the service's image, networks, files and volumes. It has no ports, DNS
   * aliases or fixed addresses, so it gets none of the service's traffic.
   */
  public static ServiceSpec.Builder of(ServiceSpec service, List<ServiceSpec> deployed) {
    ServiceSpec.Builder job = ServiceSpec.newBuilder().setTask(service.getTask());
    job.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
    job.getAnnotationsBuilder()
        .setName(freeName(service.getAnnotations().getName(), deployed))
        .putLabels(StackNamespace.LABEL, StackLabel.of(service.getAnnotations()))
        .putAllLabels(ContainerOption.replacingTasks(service.getAnnotations().getLabelsMap()));
    service.getAnnotations().getLabelsMap().entrySet().stream()
        .filter(label ->
            INHERITED_LABELS.contains(label.getKey())
                || SocketLabelMistakes.resembles(label.getKey(), label.getValue()))
        .forEach(label -> job.getAnnotationsBuilder().putLabels(label.getKey(), label.getValue()));
    TaskSpec.Builder task = job.getTaskBuilder().clearRestart();
    task.getRestartBuilder().setCondition(docker.swarmkit.v1.RestartPolicy.RestartCondition.NONE);
    for (NetworkAttachmentConfig.Builder network : task.getNetworksBuilderList()) {
      network.clearAliases().removeDriverAttachmentOpts(FixedAddress.OPTION);
    }
    if (!task.hasContainer()) {
      throw new ComposeError(
          "cannot run a command for service "
              + service.getAnnotations().getName()
              + ": it has no image");
    }
    ContainerSpec.Builder container = task.getContainerBuilder().setTty(false).setOpenStdin(false);
    container.setHealthcheck(HealthConfig.newBuilder().addTest("NONE"));
    // Docker Compose runs only post_start for a one-off container.
    LifecycleHooks.PRE_START.set(container, List.of());
    LifecycleHooks.PRE_STOP.set(container, List.of());
    container.getMountsBuilderList().stream()
        .filter(mount -> ProjectLabels.isAnonymous(mount.build()))
        .forEach(mount -> mount.clearSource().clearVolumeOptions());
    return job;
  }

  /** Checks a name for {@link #rename}. */
  public static void checkName(ComposeProject project, String name) {
    if (!NAME.matcher(name).matches()) {
      throw new ComposeError(
          "invalid job name %s: use up to 253 letters, digits, '_', '.' and '-', and begin with a letter or digit"
              .formatted(name));
    }
    if (project.allServices().has(name)) {
      throw new ComposeError(
          "cannot name the job " + name + ": the project has such a service; choose another name");
    }
  }

  /**
   * Renames a job, as {@code --name} asks. The full name gets the stack's prefix, but DNS and exec
   * also find the job without it.
   */
  public static void rename(ServiceSpec.Builder job, ServiceSpec service, String name) {
    String stack = StackLabel.of(service.getAnnotations());
    job.getAnnotationsBuilder()
        .setName(ServiceNames.fullName(stack, name))
        .putAllLabels(ServiceNames.labels(stack, name))
        .putLabels(ExecLabels.CONTAINER_NAME, name);
    for (int i = 0; i < service.getTask().getNetworksCount(); i++) {
      // Only on the networks where the service has aliases, because the host's network allows none.
      if (service.getTask().getNetworks(i).getAliasesCount() > 0) {
        job.getTaskBuilder().getNetworksBuilder(i).addAliases(name);
      }
    }
  }

  /** Reads files of variables, with the syntax of {@code env_file}. */
  public static Map<String, String> variables(List<Path> files, Map<String, String> environment)
      throws IOException {
    Map<String, String> variables = new TreeMap<>();
    for (Path file : files) {
      DotEnvReader.read(
          file,
          environment,
          variables,
          new ComposeLoader.Shared(
              ComposeDialect.PROJECT, new InputFiles(), InputStream.nullInputStream(), true));
    }
    return variables;
  }

  /**
   * Returns the job as one that a client attaches to. It runs only on a node that supports that,
   * and its container starts only when the client has attached.
   *
   * @param terminal the terminal's size, as in {@link ExecLabels#ATTACH}; empty for no terminal
   */
  public static ServiceSpec attached(ServiceSpec job, boolean input, Optional<String> terminal) {
    ServiceSpec.Builder result = job.toBuilder();
    result.getAnnotationsBuilder().putLabels(ExecLabels.ATTACH, terminal.orElse(""));
    result.getTaskBuilder().getContainerBuilder().setOpenStdin(input).setTty(terminal.isPresent());
    return result.build();
  }

  /**
   * Whether deploying a job's dependencies now would cancel steps or the rollback of the stack's
   * deploy.
   */
  public static boolean mustAwait(DeployStatus deploy) {
    return DeployReport.isActive(deploy.getDeployment())
        && (!deploy.getSubmitted() || deploy.getDeployment().getRollbackOnFailure());
  }

  /**
   * Makes the job's log a complete copy of its output, which may be a database's dump. Rotation
   * would drop lines, and {@code json-file} replaces the bytes that are not UTF-8. A driver that
   * sends the log elsewhere stays.
   */
  public static void keepWholeOutput(TaskSpec.Builder job, List<EngineDescription> engines) {
    List<EngineDescription> logging =
        engines.stream().filter(engine -> !logDrivers(engine).isEmpty()).toList();
    if (Set.of("", "json-file", "local", "none").contains(job.getLogDriver().getName())
        && !logging.isEmpty()
        && logging.stream().allMatch(engine -> logDrivers(engine).contains("local"))) {
      job.setLogDriver(Driver.newBuilder().setName("local").putOptions("max-size", "1t"));
    }
  }

  /** Before Engine 23, the local log driver drops the line break after a line of 16 KiB or more. */
  public static boolean dropsLineBreaks(EngineDescription engine) {
    return OLD_ENGINE.matcher(engine.getEngineVersion()).matches();
  }

  private static List<String> logDrivers(EngineDescription engine) {
    return engine.getPluginsList().stream()
        .filter(plugin -> plugin.getType().equals("Log"))
        .map(PluginDescription::getName)
        .toList();
  }

  /**
   * Returns the first name {@code SERVICE-run-N} that no service has. A random name would not do,
   * because the managers remember the name of each service that wrote a volume, and that list would
   * grow with every run.
   */
  private static String freeName(String service, List<ServiceSpec> deployed) {
    for (int number = 1; ; number++) {
      String suffix = "-run-" + number;
      int room = NameSyntax.DNS_LABEL.lengthMax() - suffix.length();
      String name = service.substring(0, Math.min(service.length(), room)) + suffix;
      if (deployed.stream().noneMatch(other -> other.getAnnotations().getName().equals(name))) {
        return name;
      }
    }
  }
}
