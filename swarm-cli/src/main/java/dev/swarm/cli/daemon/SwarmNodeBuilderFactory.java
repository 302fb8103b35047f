package dev.swarm.cli.daemon;

import dev.swarm.cli.daemon.options.DaemonOptions;
import dev.swarm.cli.daemon.options.ProcessRuntimeOptions;
import dev.swarm.host.SystemClock;
import dev.swarm.node.SwarmNode;
import dev.swarm.worker.api.EngineFactory;
import dev.swarm.worker.api.SwarmVersion;
import dev.swarm.worker.driver.docker.DockerEngine;
import dev.swarm.worker.driver.process.ProcessEngine;
import dev.swarm.worker.driver.process.ProcessSettings;
import dev.swarm.worker.runtime.DockerRuntime;
import dev.swarm.worker.runtime.host.EnginePlugin;
import java.util.Optional;

/** Creates a {@link SwarmNode} builder from the daemon's options. */
final class SwarmNodeBuilderFactory {
  private SwarmNodeBuilderFactory() {}

  static SwarmNode.Builder builder(DaemonOptions options, Optional<EnginePlugin> inherited) {
    SwarmNode.Builder node =
        SwarmNode.builder(options.dataDir())
            .exec(options.allowsExec())
            .listen(options.listenAddr())
            .advertise(options.defaultAdvertiseAddr())
            .keepAddresses()
            .docker(docker(options, inherited));
    if (!options.hostname().isEmpty()) {
      node.hostname(options.hostname()); // otherwise the node follows the machine's host name
    }
    options.processes().map(SwarmNodeBuilderFactory::processEngine).ifPresent(node::engineFactory);
    options.metrics().ifPresent(served -> node.measures(served.nodeMetrics().manager()));
    CertificateTestHooks.certificateValidity().ifPresent(node::certificateValidity);
    return node;
  }

  private static DockerRuntime docker(DaemonOptions options, Optional<EnginePlugin> inherited) {
    DockerRuntime.Builder docker =
        options
            .engine()
            .map(DockerRuntime::builder)
            .orElseGet(DockerRuntime::withoutEngine)
            .allowPrivileges(options.privileges())
            .gossip(options.gossips())
            .publishIpv6(options.publishesIpv6())
            .preferLocalImages("1".equals(System.getenv(DockerEngine.PREFER_OFFLINE_IMAGE)));
    inherited.ifPresent(docker::inheritedPlugin);
    DnsStandInCommand.commandLine().ifPresent(docker::dnsStandIn);
    options.enginePlugins().ifPresent(docker::overlayNetworks);
    options.registryConfig().ifPresent(docker::registryConfig);
    options.metrics().ifPresent(served -> docker.imagePulls(served.nodeMetrics().pulls()));
    options.metrics().ifPresent(served -> docker.proxyRequests(served.nodeMetrics().proxy()));
    options
        .taskSocket()
        .ifPresent(socket -> docker.decorator(ApiServers.redirector(options, socket)));
    return docker.build();
  }

  private static EngineFactory processEngine(ProcessRuntimeOptions setup) {
    return (_, stateDirectory) ->
        new ProcessEngine(
            new ProcessSettings(
                stateDirectory.resolve("processes"),
                setup.users(),
                setup.programs(),
                SwarmVersion.CURRENT,
                ProcessSettings.LOG_BYTES_DEFAULT),
            new SystemClock());
  }
}
