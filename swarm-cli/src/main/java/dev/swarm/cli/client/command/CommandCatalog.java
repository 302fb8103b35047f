package dev.swarm.cli.client.command;

import dev.swarm.cli.client.command.adopt.AdoptCommand;
import dev.swarm.cli.client.command.backup.BackupCommand;
import dev.swarm.cli.client.command.backup.BackupEnableCommand;
import dev.swarm.cli.client.command.backup.RepositoryBackupCommands;
import dev.swarm.cli.client.command.backup.RestoreCommand;
import dev.swarm.cli.client.command.cluster.CaCommand;
import dev.swarm.cli.client.command.cluster.InitCommand;
import dev.swarm.cli.client.command.cluster.JoinCommand;
import dev.swarm.cli.client.command.cluster.JoinTokenCommand;
import dev.swarm.cli.client.command.cluster.JoinTokenCreateCommand;
import dev.swarm.cli.client.command.cluster.JoinTokenLsCommand;
import dev.swarm.cli.client.command.cluster.JoinTokenRmCommand;
import dev.swarm.cli.client.command.cluster.LeaveCommand;
import dev.swarm.cli.client.command.cluster.SwarmUpdateCommand;
import dev.swarm.cli.client.command.cluster.UnlockCommand;
import dev.swarm.cli.client.command.cluster.UnlockKeyCommand;
import dev.swarm.cli.client.command.compose.ComposeCopyCommand;
import dev.swarm.cli.client.command.compose.ComposeCreateCommand;
import dev.swarm.cli.client.command.compose.ComposeDownCommand;
import dev.swarm.cli.client.command.compose.ComposeExecCommand;
import dev.swarm.cli.client.command.compose.ComposeProjectCommands;
import dev.swarm.cli.client.command.compose.ComposeRmCommand;
import dev.swarm.cli.client.command.compose.ComposeRunCommand;
import dev.swarm.cli.client.command.compose.ComposeServiceCommands;
import dev.swarm.cli.client.command.compose.ComposeStartCommands;
import dev.swarm.cli.client.command.compose.ComposeStopCommands;
import dev.swarm.cli.client.command.compose.ComposeTakeoverCommands;
import dev.swarm.cli.client.command.compose.ComposeUpCommand;
import dev.swarm.cli.client.command.compose.ComposeVersionCommand;
import dev.swarm.cli.client.command.context.ContextCommands;
import dev.swarm.cli.client.command.exec.ExecCommand;
import dev.swarm.cli.client.command.exec.PortForwardCommand;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.image.ImageCommands;
import dev.swarm.cli.client.command.image.ImagePushCommand;
import dev.swarm.cli.client.command.network.NetworkCreateCommand;
import dev.swarm.cli.client.command.network.NetworkInspectCommand;
import dev.swarm.cli.client.command.network.NetworkLsCommand;
import dev.swarm.cli.client.command.network.NetworkPruneCommand;
import dev.swarm.cli.client.command.network.NetworkRmCommand;
import dev.swarm.cli.client.command.node.NodeAddCommand;
import dev.swarm.cli.client.command.node.NodeDrainCommand;
import dev.swarm.cli.client.command.node.NodeInspectCommand;
import dev.swarm.cli.client.command.node.NodeLsCommand;
import dev.swarm.cli.client.command.node.NodeMaintainCommand;
import dev.swarm.cli.client.command.node.NodePsCommand;
import dev.swarm.cli.client.command.node.NodeReadmitCommand;
import dev.swarm.cli.client.command.node.NodeRmCommand;
import dev.swarm.cli.client.command.node.NodeRoleCommands;
import dev.swarm.cli.client.command.node.NodeUpdateCommand;
import dev.swarm.cli.client.command.node.NodeUpgradeOrderCommand;
import dev.swarm.cli.client.command.node.SetupCommand;
import dev.swarm.cli.client.command.secret.SecretOrConfigCreateCommand;
import dev.swarm.cli.client.command.secret.SecretOrConfigInspectCommand;
import dev.swarm.cli.client.command.secret.SecretOrConfigKind;
import dev.swarm.cli.client.command.secret.SecretOrConfigLsCommand;
import dev.swarm.cli.client.command.secret.SecretOrConfigRmCommand;
import dev.swarm.cli.client.command.secret.SecretOrConfigRotateCommand;
import dev.swarm.cli.client.command.service.JobCommands;
import dev.swarm.cli.client.command.service.RebalanceCommand;
import dev.swarm.cli.client.command.service.ServiceCreateCommand;
import dev.swarm.cli.client.command.service.ServiceInspectCommand;
import dev.swarm.cli.client.command.service.ServiceLogsCommand;
import dev.swarm.cli.client.command.service.ServiceLsCommand;
import dev.swarm.cli.client.command.service.ServicePsCommand;
import dev.swarm.cli.client.command.service.ServiceRestartCommand;
import dev.swarm.cli.client.command.service.ServiceRmCommand;
import dev.swarm.cli.client.command.service.ServiceRollbackCommand;
import dev.swarm.cli.client.command.service.ServiceScaleCommand;
import dev.swarm.cli.client.command.service.ServiceUpdateActionCommands;
import dev.swarm.cli.client.command.service.ServiceUpdateCommand;
import dev.swarm.cli.client.command.stack.StackCancelCommand;
import dev.swarm.cli.client.command.stack.StackConfigCommand;
import dev.swarm.cli.client.command.stack.StackDeployCommand;
import dev.swarm.cli.client.command.stack.StackHistoryCommand;
import dev.swarm.cli.client.command.stack.StackLogsCommand;
import dev.swarm.cli.client.command.stack.StackLsCommand;
import dev.swarm.cli.client.command.stack.StackPlanCommand;
import dev.swarm.cli.client.command.stack.StackPromoteCommand;
import dev.swarm.cli.client.command.stack.StackPsCommand;
import dev.swarm.cli.client.command.stack.StackRmCommand;
import dev.swarm.cli.client.command.stack.StackRollbackCommand;
import dev.swarm.cli.client.command.stack.StackServicesCommand;
import dev.swarm.cli.client.command.stack.StackStatusCommand;
import dev.swarm.cli.client.command.system.AlertCommands;
import dev.swarm.cli.client.command.system.DialStdioCommand;
import dev.swarm.cli.client.command.system.DoctorCommand;
import dev.swarm.cli.client.command.system.EventsCommand;
import dev.swarm.cli.client.command.system.HealthCommand;
import dev.swarm.cli.client.command.system.InfoCommand;
import dev.swarm.cli.client.command.system.ProxyCommands;
import dev.swarm.cli.client.command.system.ProxyMaintenanceCommand;
import dev.swarm.cli.client.command.system.ProxySettingsCommands;
import dev.swarm.cli.client.command.system.StatsCommand;
import dev.swarm.cli.client.command.system.VersionCommand;
import dev.swarm.cli.client.command.system.WhatIfCommand;
import dev.swarm.cli.client.command.task.TaskInspectCommand;
import dev.swarm.cli.client.command.task.TaskLsCommand;
import dev.swarm.cli.client.command.upgrade.UpgradeCommand;
import dev.swarm.cli.client.command.user.UserAccessCommands;
import dev.swarm.cli.client.command.user.UserCommands;
import dev.swarm.cli.client.command.user.UserCredentialCommands;
import dev.swarm.cli.client.command.volume.VolumeCreateCommand;
import dev.swarm.cli.client.command.volume.VolumeExportCommand;
import dev.swarm.cli.client.command.volume.VolumeImportCommand;
import dev.swarm.cli.client.command.volume.VolumeInspectCommand;
import dev.swarm.cli.client.command.volume.VolumeLsCommand;
import dev.swarm.cli.client.command.volume.VolumeMoveCommand;
import dev.swarm.cli.client.command.volume.VolumeResolveCommand;
import dev.swarm.cli.client.command.volume.VolumeRmCommand;
import dev.swarm.cli.client.command.volume.VolumeUpdateCommand;
import java.util.List;
import java.util.Optional;

/**
 * Looks up client commands by name, such as {@code node ls}. Only the requested command is
 * instantiated.
 */
final class CommandCatalog {
  /** The client's command names, without aliases. Help pages list subcommands in this order. */
  static final List<String> PATHS =
      List.of(
          "setup",
          "init",
          "join",
          "join-token",
          "join-token create",
          "join-token ls",
          "join-token rm",
          "leave",
          "adopt",
          "info",
          "health",
          "stats",
          "whatif",
          "doctor",
          "backup",
          "backup enable",
          "backup update",
          "backup run",
          "backup ls",
          "backup disable",
          "restore",
          "update",
          "upgrade",
          "rebalance",
          "ca",
          "unlock",
          "unlock-key",
          "events",
          "alert add",
          "alert ls",
          "alert rm",
          "alert test",
          "alert silence",
          "user enable",
          "user disable",
          "user create",
          "user ls",
          "user update",
          "user renew",
          "user rm",
          "node add",
          "node ls",
          "node inspect",
          "node ps",
          "node update",
          "node promote",
          "node demote",
          "node rm",
          "node drain",
          "node readmit",
          "node maintain",
          "node upgrade-order",
          "service create",
          "service ls",
          "service ps",
          "service inspect",
          "service update",
          "service scale",
          "service rollback",
          "service promote",
          "service pause",
          "service resume",
          "service restart",
          "service run",
          "service runs",
          "service logs",
          "service rm",
          "task ls",
          "task inspect",
          "exec",
          "port-forward",
          "secret create",
          "secret ls",
          "secret inspect",
          "secret rotate",
          "secret rm",
          "config create",
          "config ls",
          "config inspect",
          "config rotate",
          "config rm",
          "network create",
          "network ls",
          "network inspect",
          "network rm",
          "network prune",
          "volume create",
          "volume ls",
          "volume inspect",
          "volume update",
          "volume move",
          "volume export",
          "volume import",
          "volume restore",
          "volume resolve",
          "volume rm",
          "image push",
          "image ls",
          "image rm",
          "image prune",
          "stack deploy",
          "stack plan",
          "stack status",
          "stack ls",
          "stack ps",
          "stack services",
          "stack logs",
          "stack history",
          "stack rollback",
          "stack promote",
          "stack cancel",
          "stack rm",
          "stack config",
          "compose up",
          "compose down",
          "compose eject",
          "compose config",
          "compose ps",
          "compose logs",
          "compose exec",
          "compose run",
          "compose restart",
          "compose stop",
          "compose start",
          "compose build",
          "compose pull",
          "compose ls",
          "compose cp",
          "compose create",
          "compose rm",
          "compose kill",
          "compose version",
          "proxy enable",
          "proxy update",
          "proxy ls",
          "proxy renew",
          "proxy certificate",
          "proxy maintenance",
          "proxy disable",
          "context create",
          "context import",
          "context use",
          "context ls",
          "context rm",
          "version",
          "completion");

  static final List<String> GROUPS =
      List.of(
          "node", "service", "task", "secret", "config", "network", "volume", "image", "stack",
          "compose", "proxy", "alert", "user", "context");

  /**
   * A section of {@code swarm --help}, such as "Backup" with {@code backup} and {@code restore}.
   */
  record HelpSection(String title, List<String> words) {}

  static final List<HelpSection> HELP_SECTIONS =
      List.of(
          new HelpSection(
              "Cluster",
              List.of(
                  "setup",
                  "init",
                  "join",
                  "join-token",
                  "leave",
                  "adopt",
                  "update",
                  "upgrade",
                  "node")),
          new HelpSection(
              "Workloads",
              List.of(
                  "stack",
                  "compose",
                  "service",
                  "task",
                  "exec",
                  "port-forward",
                  "rebalance",
                  "network",
                  "proxy",
                  "volume",
                  "image",
                  "secret",
                  "config")),
          new HelpSection(
              "Monitoring",
              List.of("health", "events", "alert", "stats", "whatif", "info", "dashboard")),
          new HelpSection("Security", List.of("user", "ca", "unlock", "unlock-key")),
          new HelpSection("Backup", List.of("backup", "restore")),
          new HelpSection(
              "This machine",
              List.of("context", "daemon", "doctor", "demo", "completion", "version")));

  private CommandCatalog() {}

  /**
   * Returns the words that can follow {@code swarm}, such as {@code init} and {@code node}, in help
   * order.
   */
  static List<String> topLevelWords() {
    return HELP_SECTIONS.stream().flatMap(helpSection -> helpSection.words().stream()).toList();
  }

  static Optional<Command> find(String path) {
    return Optional.ofNullable(
        switch (path) {
          case "setup" -> SetupCommand.command();
          case "init" -> InitCommand.command();
          case "join" -> JoinCommand.command();
          case "join-token" -> JoinTokenCommand.command();
          case "join-token create" -> JoinTokenCreateCommand.command();
          case "join-token ls", "join-token list" -> JoinTokenLsCommand.command();
          case "join-token rm", "join-token remove" -> JoinTokenRmCommand.command();
          case "leave" -> LeaveCommand.command();
          case "adopt" -> AdoptCommand.command();
          case "info" -> InfoCommand.command();
          case "health" -> HealthCommand.command();
          case "stats" -> StatsCommand.command();
          case "whatif" -> WhatIfCommand.command();
          case "doctor" -> DoctorCommand.command();
          case "backup" -> BackupCommand.command();
          case "proxy enable" -> ProxySettingsCommands.enable();
          case "proxy update" -> ProxySettingsCommands.update();
          case "proxy ls" -> ProxyCommands.ls();
          case "proxy renew" -> ProxyCommands.renew();
          case "proxy certificate" -> ProxyCommands.certificate();
          case "proxy maintenance" -> ProxyMaintenanceCommand.command();
          case "proxy disable" -> ProxyCommands.disable();
          case "backup enable" -> BackupEnableCommand.command();
          case "backup update" -> BackupEnableCommand.update();
          case "backup run" -> RepositoryBackupCommands.run();
          case "backup ls" -> RepositoryBackupCommands.ls();
          case "backup disable" -> RepositoryBackupCommands.disable();
          case "volume restore" -> RepositoryBackupCommands.restoreVolume();
          case "restore" -> RestoreCommand.command();
          case "update" -> SwarmUpdateCommand.command();
          case "upgrade" -> UpgradeCommand.command();
          case "ca" -> CaCommand.command();
          case "unlock" -> UnlockCommand.command();
          case "unlock-key" -> UnlockKeyCommand.command();
          case "events" -> EventsCommand.command();
          case "alert add" -> AlertCommands.add();
          case "alert ls", "alert list" -> AlertCommands.ls();
          case "alert rm", "alert remove" -> AlertCommands.rm();
          case "alert test" -> AlertCommands.test();
          case "alert silence" -> AlertCommands.silence();
          case "user enable" -> UserAccessCommands.enable();
          case "user disable" -> UserAccessCommands.disable();
          case "user create" -> UserCredentialCommands.create();
          case "user renew" -> UserCredentialCommands.renew();
          case "user ls", "user list" -> UserCommands.ls();
          case "user update" -> UserCommands.update();
          case "user rm", "user remove" -> UserCommands.rm();
          case "node add" -> NodeAddCommand.command();
          case "node ls", "node list" -> NodeLsCommand.command();
          case "node inspect" -> NodeInspectCommand.command();
          case "node ps" -> NodePsCommand.command();
          case "node update" -> NodeUpdateCommand.command();
          case "node promote" -> NodeRoleCommands.promote();
          case "node demote" -> NodeRoleCommands.demote();
          case "node rm", "node remove" -> NodeRmCommand.command();
          case "node drain" -> NodeDrainCommand.command();
          case "node readmit" -> NodeReadmitCommand.command();
          case "node maintain" -> NodeMaintainCommand.command();
          case "node upgrade-order" -> NodeUpgradeOrderCommand.command();
          case "service create" -> ServiceCreateCommand.command();
          case "service ls", "service list" -> ServiceLsCommand.command();
          case "service ps" -> ServicePsCommand.command();
          case "service inspect" -> ServiceInspectCommand.command();
          case "service update" -> ServiceUpdateCommand.command();
          case "service scale" -> ServiceScaleCommand.command();
          case "service rollback" -> ServiceRollbackCommand.command();
          case "service promote" -> ServiceUpdateActionCommands.promote();
          case "service pause" -> ServiceUpdateActionCommands.pause();
          case "service resume" -> ServiceUpdateActionCommands.resume();
          case "service restart" -> ServiceRestartCommand.command();
          case "service run" -> JobCommands.run();
          case "service runs" -> JobCommands.runs();
          case "rebalance" -> RebalanceCommand.command();
          case "service logs" -> ServiceLogsCommand.command();
          case "service rm", "service remove" -> ServiceRmCommand.command();
          case "task ls", "task list" -> TaskLsCommand.command();
          case "task inspect" -> TaskInspectCommand.command();
          case "exec" -> ExecCommand.command();
          case "port-forward" -> PortForwardCommand.command();
          case "secret create" -> SecretOrConfigCreateCommand.command(SecretOrConfigKind.SECRET);
          case "secret ls", "secret list" ->
              SecretOrConfigLsCommand.command(SecretOrConfigKind.SECRET);
          case "secret inspect" -> SecretOrConfigInspectCommand.command(SecretOrConfigKind.SECRET);
          case "secret rotate" -> SecretOrConfigRotateCommand.command(SecretOrConfigKind.SECRET);
          case "secret rm", "secret remove" ->
              SecretOrConfigRmCommand.command(SecretOrConfigKind.SECRET);
          case "config create" -> SecretOrConfigCreateCommand.command(SecretOrConfigKind.CONFIG);
          case "config ls", "config list" ->
              SecretOrConfigLsCommand.command(SecretOrConfigKind.CONFIG);
          case "config inspect" -> SecretOrConfigInspectCommand.command(SecretOrConfigKind.CONFIG);
          case "config rotate" -> SecretOrConfigRotateCommand.command(SecretOrConfigKind.CONFIG);
          case "config rm", "config remove" ->
              SecretOrConfigRmCommand.command(SecretOrConfigKind.CONFIG);
          case "network create" -> NetworkCreateCommand.command();
          case "network ls", "network list" -> NetworkLsCommand.command();
          case "network inspect" -> NetworkInspectCommand.command();
          case "network rm", "network remove" -> NetworkRmCommand.command();
          case "network prune" -> NetworkPruneCommand.command();
          case "volume create" -> VolumeCreateCommand.command();
          case "volume update" -> VolumeUpdateCommand.command();
          case "volume ls", "volume list" -> VolumeLsCommand.command();
          case "volume inspect" -> VolumeInspectCommand.command();
          case "volume move" -> VolumeMoveCommand.command();
          case "volume export" -> VolumeExportCommand.command();
          case "volume import" -> VolumeImportCommand.command();
          case "volume resolve" -> VolumeResolveCommand.command();
          case "volume rm", "volume remove" -> VolumeRmCommand.command();
          case "image ls", "image list" -> ImageCommands.ls();
          case "image push" -> ImagePushCommand.command();
          case "image rm", "image remove" -> ImageCommands.rm();
          case "image prune" -> ImageCommands.prune();
          case "stack deploy", "stack up" -> StackDeployCommand.command();
          case "stack plan" -> StackPlanCommand.command();
          case "stack status" -> StackStatusCommand.command();
          case "stack ls", "stack list" -> StackLsCommand.command();
          case "stack ps" -> StackPsCommand.command();
          case "stack services" -> StackServicesCommand.command();
          case "stack logs" -> StackLogsCommand.command();
          case "stack history" -> StackHistoryCommand.command();
          case "stack cancel" -> StackCancelCommand.command();
          case "stack promote" -> StackPromoteCommand.command();
          case "stack rollback" -> StackRollbackCommand.command();
          case "stack rm", "stack remove", "stack down" -> StackRmCommand.command();
          case "stack config" -> StackConfigCommand.command();
          case "compose up" -> ComposeUpCommand.command();
          case "compose run" -> ComposeRunCommand.command();
          case "compose cp" -> ComposeCopyCommand.command();
          case "compose config" -> ComposeProjectCommands.config();
          case "compose down" -> ComposeDownCommand.command();
          case "compose create" -> ComposeCreateCommand.command();
          case "compose rm" -> ComposeRmCommand.command();
          case "compose kill" -> ComposeStopCommands.kill();
          case "compose version" -> ComposeVersionCommand.command();
          case "compose build" -> ComposeProjectCommands.build();
          case "compose pull" -> ComposeProjectCommands.pull();
          case "compose ps" -> ComposeServiceCommands.ps();
          case "compose logs" -> ComposeServiceCommands.logs();
          case "compose eject" -> ComposeTakeoverCommands.eject();
          case "compose exec" -> ComposeExecCommand.command();
          case "compose restart" -> ComposeStartCommands.restart();
          case "compose stop" -> ComposeStopCommands.stop();
          case "compose start" -> ComposeStartCommands.start();
          case "compose ls" -> ComposeServiceCommands.ls();
          case "context create" -> ContextCommands.create();
          case "context import" -> ContextCommands.importCredential();
          case "context use" -> ContextCommands.use();
          case "context ls", "context list" -> ContextCommands.ls();
          case "context rm", "context remove" -> ContextCommands.rm();
          case "system dial-stdio" -> DialStdioCommand.command();
          case "version" -> VersionCommand.command();
          case "completion" -> CompletionCommand.command();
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

  /** Returns the subcommand names of a command group, such as {@code ls} for {@code node}. */
  static List<String> subcommands(String path) {
    return PATHS.stream()
        .filter(known -> known.startsWith(path + " "))
        .map(known -> known.substring(path.length() + 1))
        .toList();
  }

  static Command get(String path) {
    return find(path).orElseThrow(() -> new IllegalStateException("no command " + path));
  }
}
