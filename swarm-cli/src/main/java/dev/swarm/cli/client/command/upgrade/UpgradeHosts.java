package dev.swarm.cli.client.command.upgrade;

import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.node.SshOptions;
import dev.swarm.cli.connection.SshEndpoint;
import dev.swarm.cli.connection.SshTarget;
import dev.swarm.cli.connection.context.ContextStore;
import dev.swarm.cli.connection.context.SshLogin;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.install.upgrade.UpgradeNode;
import dev.swarm.core.install.upgrade.UpgradePlan;
import docker.swarmkit.v1.Node;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Finds the nodes' hosts, and holds the sessions with them. */
final class UpgradeHosts implements Closeable {
  private final CommandContext context;
  private final SshOptions options;
  private final List<SshTarget> named;
  private final Map<String, UpgradeHost> hosts = new HashMap<>();

  /** The {@code named} hosts come from the command line, and reveal their nodes after the login. */
  UpgradeHosts(CommandContext context, SshOptions options, List<SshTarget> named) {
    this.context = context;
    this.options = options;
    this.named = named;
  }

  void connect(UpgradePlan plan) throws IOException {
    for (SshTarget target : named) {
      UpgradeHost host = add(UpgradeHost.connect(withDefaults(target)));
      if (plan.facts().node(host.nodeId()).isEmpty()) {
        throw new IOException(
            "%s is node %s, which is not in this swarm".formatted(target, host.nodeId()));
      }
    }
    Map<String, SshLogin> stored =
        new ContextStore(context.clientEnvironment().environment()).logins();
    for (UpgradeNode node : plan.order()) {
      if (hosts.containsKey(node.id())) {
        continue;
      }
      try {
        SshLogin login = stored.get(node.id());
        UpgradeHost host =
            add(login == null ? find(node) : UpgradeHost.connect(options.override(login)));
        if (!host.nodeId().equals(node.id())) {
          throw new IOException(host.name() + " is another node, " + host.nodeId());
        }
      } catch (IOException e) {
        throw new IOException(
            "cannot check node %s: %s\nTo log in differently, add its ssh://USER@HOST to the command. To leave it out, add --skip %s."
                .formatted(node.name(), Reason.of(e), node.name()),
            e);
      }
    }
  }

  private UpgradeHost add(UpgradeHost host) throws IOException {
    UpgradeHost duplicate = hosts.put(host.nodeId(), host);
    if (duplicate != null) {
      duplicate.close();
    }
    return host;
  }

  /** Reaches a node for which no context has a login. */
  private UpgradeHost find(UpgradeNode node) throws IOException {
    DaemonPoller poller = new DaemonPoller(context, "the managers");
    boolean servesClient =
        node.isManager() && poller.retry(context::localNode).nodeId().equals(node.id());
    if (servesClient && context.api().endpoint().direct() instanceof SshEndpoint ssh) {
      return UpgradeHost.connect(options.override(new SshLogin(ssh.target(), ssh.identity())));
    }
    if (servesClient
        && !context.api().endpoint().isRemote()
        && "root".equals(System.getProperty("user.name"))) {
      return UpgradeHost.local();
    }
    Node whole = poller.retry(() -> ApiObjects.node(context, node.id()));
    return UpgradeHost.connect(
        withDefaults(options.target(node.name(), whole.getStatus().getAddr())));
  }

  /** The account through which the client reaches the swarm probably exists on every host. */
  private SshLogin withDefaults(SshTarget target) {
    String user = either(target.user(), options.user());
    String identity = options.identity();
    if (context.api().endpoint().direct() instanceof SshEndpoint ssh && !named.contains(target)) {
      user = either(user, ssh.target().user());
      identity = either(identity, ssh.identity());
    }
    return new SshLogin(
        new SshTarget(user, target.host(), target.port().or(options::port)), identity);
  }

  private static String either(String preferred, String fallback) {
    return preferred.isEmpty() ? fallback : preferred;
  }

  UpgradeHost of(UpgradeNode node) {
    return Objects.requireNonNull(hosts.get(node.id()));
  }

  @Override
  public void close() throws IOException {
    for (UpgradeHost host : hosts.values()) {
      host.close();
    }
  }
}
