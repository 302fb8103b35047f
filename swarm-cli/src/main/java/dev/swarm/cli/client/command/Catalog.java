package dev.swarm.cli.client.command;

import dev.swarm.cli.client.command.backup.Backup;
import dev.swarm.cli.client.command.backup.Restore;
import dev.swarm.cli.client.command.cluster.Ca;
import dev.swarm.cli.client.command.cluster.Init;
import dev.swarm.cli.client.command.cluster.Join;
import dev.swarm.cli.client.command.cluster.JoinToken;
import dev.swarm.cli.client.command.cluster.JoinTokenCreate;
import dev.swarm.cli.client.command.cluster.JoinTokenLs;
import dev.swarm.cli.client.command.cluster.JoinTokenRm;
import dev.swarm.cli.client.command.cluster.Leave;
import dev.swarm.cli.client.command.cluster.SwarmUpdate;
import dev.swarm.cli.client.command.cluster.Unlock;
import dev.swarm.cli.client.command.cluster.UnlockKey;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.network.NetworkCreate;
import dev.swarm.cli.client.command.network.NetworkInspect;
import dev.swarm.cli.client.command.network.NetworkLs;
import dev.swarm.cli.client.command.network.NetworkPrune;
import dev.swarm.cli.client.command.network.NetworkRm;
import dev.swarm.cli.client.command.node.NodeAdd;
import dev.swarm.cli.client.command.node.NodeInspect;
import dev.swarm.cli.client.command.node.NodeLs;
import dev.swarm.cli.client.command.node.NodePs;
import dev.swarm.cli.client.command.node.NodeReadmit;
import dev.swarm.cli.client.command.node.NodeRm;
import dev.swarm.cli.client.command.node.NodeRole;
import dev.swarm.cli.client.command.node.NodeUpdate;
import dev.swarm.cli.client.command.node.NodeUpgradeOrder;
import dev.swarm.cli.client.command.secret.Stored;
import dev.swarm.cli.client.command.secret.StoredCreate;
import dev.swarm.cli.client.command.secret.StoredInspect;
import dev.swarm.cli.client.command.secret.StoredLs;
import dev.swarm.cli.client.command.secret.StoredRm;
import dev.swarm.cli.client.command.service.ServiceCreate;
import dev.swarm.cli.client.command.service.ServiceInspect;
import dev.swarm.cli.client.command.service.ServiceLogs;
import dev.swarm.cli.client.command.service.ServiceLs;
import dev.swarm.cli.client.command.service.ServicePs;
import dev.swarm.cli.client.command.service.ServiceRm;
import dev.swarm.cli.client.command.service.ServiceRollback;
import dev.swarm.cli.client.command.service.ServiceScale;
import dev.swarm.cli.client.command.service.ServiceUpdate;
import dev.swarm.cli.client.command.stack.StackConfig;
import dev.swarm.cli.client.command.stack.StackDeploy;
import dev.swarm.cli.client.command.stack.StackLs;
import dev.swarm.cli.client.command.stack.StackPs;
import dev.swarm.cli.client.command.stack.StackRm;
import dev.swarm.cli.client.command.stack.StackServicesLs;
import dev.swarm.cli.client.command.system.Doctor;
import dev.swarm.cli.client.command.system.Health;
import dev.swarm.cli.client.command.system.Info;
import dev.swarm.cli.client.command.system.Version;
import dev.swarm.cli.client.command.task.TaskInspect;
import dev.swarm.cli.client.command.task.TaskLs;
import java.util.List;
import java.util.Optional;

/**
 * Looks up client commands by name, such as {@code node ls}. Only the requested command is
 * instantiated.
 */
final class Catalog {
  /** All command names, in the order of the help pages. */
  static final List<String> PATHS =
      List.of(
          "init",
          "join",
          "join-token",
          "join-token create",
          "join-token ls",
          "join-token rm",
          "leave",
          "info",
          "health",
          "doctor",
          "backup",
          "restore",
          "update",
          "ca",
          "unlock",
          "unlock-key",
          "node add",
          "node ls",
          "node inspect",
          "node ps",
          "node update",
          "node promote",
          "node demote",
          "node rm",
          "node readmit",
          "node upgrade-order",
          "service create",
          "service ls",
          "service ps",
          "service inspect",
          "service update",
          "service scale",
          "service rollback",
          "service logs",
          "service rm",
          "task ls",
          "task inspect",
          "secret create",
          "secret ls",
          "secret inspect",
          "secret rm",
          "config create",
          "config ls",
          "config inspect",
          "config rm",
          "network create",
          "network ls",
          "network inspect",
          "network rm",
          "network prune",
          "stack deploy",
          "stack ls",
          "stack ps",
          "stack services",
          "stack rm",
          "stack config",
          "version",
          "completion");

  static final List<String> GROUPS =
      List.of("node", "service", "task", "secret", "config", "network", "stack");

  /** A section of {@code swarm --help}: its heading and the first words of its commands. */
  record Subject(String title, List<String> words) {}

  static final List<Subject> SUBJECTS =
      List.of(
          new Subject("Cluster", List.of("init", "join", "join-token", "leave", "update", "node")),
          new Subject(
              "Workloads", List.of("stack", "service", "task", "network", "secret", "config")),
          new Subject("Monitoring", List.of("health", "info", "dashboard")),
          new Subject("Security", List.of("ca", "unlock", "unlock-key")),
          new Subject("Backup", List.of("backup", "restore")),
          new Subject(
              "This machine", List.of("daemon", "doctor", "demo", "completion", "version")));

  private Catalog() {}

  /** Returns the first word of every command, in the order of {@code swarm --help}. */
  static List<String> topLevelWords() {
    return SUBJECTS.stream().flatMap(subject -> subject.words().stream()).toList();
  }

  static Optional<Command> find(String path) {
    return Optional.ofNullable(
        switch (path) {
          case "init" -> Init.command();
          case "join" -> Join.command();
          case "join-token" -> JoinToken.command();
          case "join-token create" -> JoinTokenCreate.command();
          case "join-token ls", "join-token list" -> JoinTokenLs.command();
          case "join-token rm", "join-token remove" -> JoinTokenRm.command();
          case "leave" -> Leave.command();
          case "info" -> Info.command();
          case "health" -> Health.command();
          case "doctor" -> Doctor.command();
          case "backup" -> Backup.command();
          case "restore" -> Restore.command();
          case "update" -> SwarmUpdate.command();
          case "ca" -> Ca.command();
          case "unlock" -> Unlock.command();
          case "unlock-key" -> UnlockKey.command();
          case "node add" -> NodeAdd.command();
          case "node ls", "node list" -> NodeLs.command();
          case "node inspect" -> NodeInspect.command();
          case "node ps" -> NodePs.command();
          case "node update" -> NodeUpdate.command();
          case "node promote" -> NodeRole.promote();
          case "node demote" -> NodeRole.demote();
          case "node rm", "node remove" -> NodeRm.command();
          case "node readmit" -> NodeReadmit.command();
          case "node upgrade-order" -> NodeUpgradeOrder.command();
          case "service create" -> ServiceCreate.command();
          case "service ls", "service list" -> ServiceLs.command();
          case "service ps" -> ServicePs.command();
          case "service inspect" -> ServiceInspect.command();
          case "service update" -> ServiceUpdate.command();
          case "service scale" -> ServiceScale.command();
          case "service rollback" -> ServiceRollback.command();
          case "service logs" -> ServiceLogs.command();
          case "service rm", "service remove" -> ServiceRm.command();
          case "task ls", "task list" -> TaskLs.command();
          case "task inspect" -> TaskInspect.command();
          case "secret create" -> StoredCreate.command(Stored.SECRET);
          case "secret ls", "secret list" -> StoredLs.command(Stored.SECRET);
          case "secret inspect" -> StoredInspect.command(Stored.SECRET);
          case "secret rm", "secret remove" -> StoredRm.command(Stored.SECRET);
          case "config create" -> StoredCreate.command(Stored.CONFIG);
          case "config ls", "config list" -> StoredLs.command(Stored.CONFIG);
          case "config inspect" -> StoredInspect.command(Stored.CONFIG);
          case "config rm", "config remove" -> StoredRm.command(Stored.CONFIG);
          case "network create" -> NetworkCreate.command();
          case "network ls", "network list" -> NetworkLs.command();
          case "network inspect" -> NetworkInspect.command();
          case "network rm", "network remove" -> NetworkRm.command();
          case "network prune" -> NetworkPrune.command();
          case "stack deploy", "stack up" -> StackDeploy.command();
          case "stack ls", "stack list" -> StackLs.command();
          case "stack ps" -> StackPs.command();
          case "stack services" -> StackServicesLs.command();
          case "stack rm", "stack remove", "stack down" -> StackRm.command();
          case "stack config" -> StackConfig.command();
          case "version" -> Version.command();
          case "completion" -> Completion.command();
          default -> null;
        });
  }

  /**
   * Returns how many leading words name the command: 1 for {@code join-token}, 2 for {@code
   * join-token ls}.
   */
  static int length(List<String> words) {
    boolean pair =
        words.size() > 1
            && (GROUPS.contains(words.getFirst())
                || find(words.getFirst() + " " + words.get(1)).isPresent());
    return pair ? 2 : 1;
  }

  /** Returns the last word of each subcommand of {@code path}. */
  static List<String> below(String path) {
    return PATHS.stream()
        .filter(known -> known.startsWith(path + " "))
        .map(known -> known.substring(path.length() + 1))
        .toList();
  }

  static Command get(String path) {
    return find(path).orElseThrow(() -> new IllegalStateException("no command " + path));
  }
}
