package dev.swarm.core.loop.adopt;

import dev.swarm.core.api.Privilege;
import dev.swarm.core.control.cluster.ClusterControl;
import dev.swarm.core.control.service.ServiceAdmission;
import dev.swarm.core.install.upgrade.DataWaitForecast;
import dev.swarm.core.loop.adopt.AdoptionReport.Finding;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.Secret;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the conditions that an operator should know of but that do not prevent an adoption. */
final class AdoptionWarnings {
  private static final String LABEL_PREFIX = "dev.swarm.";
  private static final Pattern MAJOR_VERSION = Pattern.compile("\\d{1,9}");
  private static final int CONTAINER_ID_CHARS = 12;

  private final AdoptionScope scope;
  private final List<Finding> found = new ArrayList<>();

  private AdoptionWarnings(AdoptionScope scope) {
    this.scope = scope;
  }

  static List<Finding> find(AdoptionScope scope, RestartForecast forecast, String address) {
    AdoptionWarnings warnings = new AdoptionWarnings(scope);
    warnings.address(address);
    warnings.settings();
    scope.docker().secrets().forEach(warnings::secretDriver);
    scope.state().nodes().stream().sorted(Comparator.comparing(Node::name)).forEach(warnings::node);
    warnings.engineVersion();
    scope.services().forEach(service -> warnings.service(service, forecast));
    warnings.dataWaits();
    warnings.previousSpecs();
    warnings.localTasks();
    warnings.localContainers();
    return warnings.found;
  }

  private void add(String code, String subject, String message, String remedy) {
    found.add(new Finding(code, subject, message, remedy));
  }

  private void address(String address) {
    String former = scope.docker().ownAddress();
    if (!address.equals(former)) {
      add(
          "address-changed",
          "node " + scope.self().name(),
          "its address has changed from %s, and the new manager advertises %s"
              .formatted(former, address),
          "If that address is wrong, run 'swarm update --advertise-addr ADDRESS' after the"
              + " adoption.");
    }
  }

  private void secretDriver(Secret secret) {
    if (secret.getSpec().hasDriver()) {
      add(
          "secret-driver",
          "secret " + secret.getSpec().getAnnotations().getName(),
          "its tasks start only while the leader has the plugin '%s'"
              .formatted(secret.getSpec().getDriver().getName()),
          "Install and enable that plugin on every machine that becomes a manager.");
    }
  }

  private void settings() {
    ClusterControl.refusalOf(scope.docker().cluster().getSpec())
        .ifPresent(rejection ->
            add(
                "swarm-setting",
                "the swarm",
                "'swarm update' will reject a current setting: " + rejection.message(),
                "Change the setting with 'docker swarm update' before the adoption."));
  }

  private void node(Node node) {
    if (node.id().equals(scope.self().id())) {
      return;
    }
    String subject = "node " + node.name();
    if (node.isDown()) {
      add(
          "node-down",
          subject,
          "it is Down, so it can return only if it already knows the new manager's address",
          "Start the node before you demote any manager, or remove it with 'docker node rm %s'."
              .formatted(scope.argument(node)));
    }
    boolean manager =
        node.role() == NodeRole.MANAGER || node.spec().getDesiredRole() == NodeRole.MANAGER;
    if (manager && !scope.otherManagers().contains(node)) {
      add(
          "stale-manager",
          subject,
          "it has the manager role but is not a Raft member, and will be imported as a worker",
          "Run 'docker node demote %s', and make sure that it no longer runs as a manager."
              .formatted(scope.argument(node)));
    }
  }

  private void engineVersion() {
    scope.otherManagers().stream()
        .max(Comparator.comparingInt(AdoptionWarnings::majorVersion))
        .filter(newest -> majorVersion(newest) > majorVersion(scope.self()))
        .ifPresent(newest ->
            add(
                "older-engine",
                "node " + scope.self().name(),
                ("its Docker Engine %s is older than %s on %s, and drops newer service settings"
                        + " while it leads")
                    .formatted(version(scope.self()), version(newest), newest.name()),
                "Run the adoption on %s instead, or upgrade this engine first."
                    .formatted(newest.name())));
  }

  private static String version(Node node) {
    return node.description().getEngine().getEngineVersion();
  }

  private static int majorVersion(Node node) {
    Matcher major = MAJOR_VERSION.matcher(version(node));
    return major.lookingAt() ? Integer.parseInt(major.group()) : 0;
  }

  private void service(Service service, RestartForecast forecast) {
    String subject = "service " + service.name();
    if (service.isUpdating()) {
      add(
          "update-in-progress",
          subject,
          "an update or rollback is in progress, and continues after the adoption",
          "Wait until it has finished if you want no task to change during the adoption.");
    } else if (RestartForecast.isPaused(service)) {
      add(
          "update-paused",
          subject,
          "an update or rollback is paused; it stays paused until the service is updated or its"
              + " stack is deployed",
          "Correct the service or roll it back.");
    }
    if (forecast.revived().contains(service.id())) {
      add(
          "tasks-start",
          subject,
          "a task that was stopped under Docker gets a replacement after the adoption",
          "Scale the service down or remove it if it must not run again.");
    }
    if (!scope.keepsLocalTasks() && !DemotionImpact.roleConstraints(service).isEmpty()) {
      add(
          "no-active-manager",
          subject,
          "it runs only on managers, and the only manager after the adoption is drained",
          "Constrain it by a node label until you have promoted another node.");
    }
    List<String> labels =
        service.spec().getAnnotations().getLabelsMap().keySet().stream()
            .filter(label -> label.startsWith(LABEL_PREFIX))
            .toList();
    if (!labels.isEmpty()) {
      add(
          "swarm-labels",
          subject,
          "Swarm's managers act on labels that Docker's managers ignore: "
              + AdoptionScope.list(labels.stream()),
          "Remove any of these labels that should not take effect.");
    }
    if (ReadOnlySocket.isSet(service.spec())) {
      add(
          "socket-label",
          subject,
          "Docker ignores its label %s, so its running tasks keep an unrestricted socket; new tasks run only on nodes with a Swarm daemon"
              .formatted(ReadOnlySocket.LABEL),
          "After the adoption, run 'swarm service update --force' for the service.");
    }
    try {
      List<String> warnings = new ArrayList<>(ServiceAdmission.adopt(scope.state(), service));
      warnings.removeAll(NetworkSettingsCheck.attachments(scope.state(), service));
      if (!warnings.isEmpty()) {
        add(
            "service-spec",
            subject,
            String.join("; ", warnings),
            "Review the service after the adoption.");
      }
    } catch (RejectedException e) {
      add(
          "update-rejected",
          subject,
          "it keeps running, but updates are rejected: " + e.rejection().message(),
          "Correct the spec in the next update.");
    }
  }

  /** One finding names all services, because a report shortens a long list of findings. */
  private void dataWaits() {
    List<String> waiting =
        new DataWaitForecast(
                scope.docker().cluster().getSpec().getAnnotations(), scope.docker().nodes())
            .waiting(scope.services());
    if (!waiting.isEmpty()) {
      add(
          "waits-for-data",
          "the swarm",
          "after the adoption, " + DataWaitForecast.WAITS + ": " + String.join(", ", waiting),
          DataWaitForecast.REMEDY);
    }
  }

  private void previousSpecs() {
    for (var service : scope.docker().services()) {
      SpecNormalizer.constraintProblem(service.getPreviousSpec().getTask())
          .ifPresent(problem ->
              add(
                  "previous-spec",
                  "service " + service.getSpec().getAnnotations().getName(),
                  "its previous spec is not imported: " + problem,
                  "To change the service, update it instead of rolling it back."));
    }
  }

  /** Checks the tasks that the Swarm daemon runs from now on, or that must leave this node. */
  private void localTasks() {
    Map<String, Task> byService = new TreeMap<>();
    scope.localTasks().forEach(task -> byService.put(task.template().service().getName(), task));
    byService.forEach((name, task) -> {
      if (scope.keepsLocalTasks()) {
        restartedTask("service " + name, task);
      } else if (task.slot() instanceof Slot.Replica
          && Storage.of(task.template().spec()) == Storage.LOCAL) {
        add(
            "volume-left-behind",
            "service " + name,
            "its task waits, because this node cannot run it and has its local "
                + Storage.describeLocal(task.template().spec()),
            "Start the daemon without '--engine none', or adopt the swarm on a spare machine.");
      }
    });
  }

  private void restartedTask(String subject, Task task) {
    String missing =
        ContainerOption.privilegesIn(task.template().service().getLabelsMap()).stream()
            .filter(privilege -> !scope.facts().privileges().contains(privilege))
            .map(Privilege::key)
            .collect(Collectors.joining(","));
    if (!missing.isEmpty()) {
      add(
          "privilege",
          subject,
          "its labels request privileges that this daemon does not allow, so its task cannot start"
              + " again on this node",
          "Start the daemon with '--%s %s', or remove the labels."
              .formatted(Privilege.DAEMON_OPTION, missing));
    }
    if (DemotionImpact.mountsSocketDirectory(task.template().spec())) {
      add(
          "socket-directory",
          subject,
          "it mounts the directory of the Docker socket, so it gets no swarm API on this node after"
              + " the adoption",
          "If the service uses the swarm API, mount /var/run/docker.sock itself.");
    }
    if (task.networks().stream()
        .flatMap(attachment -> scope.state().networks().find(attachment.network()).stream())
        .anyMatch(Network::isEncrypted)) {
      add(
          "encrypted-network",
          subject,
          "it uses an encrypted network, so its task starts again only if the Swarm daemon can use"
              + " IPsec on this node",
          "Run 'swarm doctor' on this node before the adoption.");
    }
  }

  private void localContainers() {
    List<String> containers =
        scope.state().tasksIn(ServiceId.NONE, new Slot.OnNode(scope.self().id())).stream()
            .filter(Task::occupiesNode)
            .map(task -> task.template().spec().getAttachment().getContainerId())
            .map(id -> id.substring(0, Math.min(id.length(), CONTAINER_ID_CHARS)))
            .toList();
    if (!containers.isEmpty()) {
      add(
          "standalone-containers",
          "node " + scope.self().name(),
          "these standalone containers lose their swarm networks when Docker Engine stops: "
              + AdoptionScope.list(containers.stream()),
          "After the adoption, run 'docker network disconnect', 'network connect' and 'start' for"
              + " each, through the Swarm daemon's socket.");
    }
  }
}
