package dev.swarm.cli.e2e.fleet;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.e2e.fleet.agents.SimulatedProxy;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.TestCa;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Compose projects that each have a network, and a service with a domain and two host paths. The
 * Engine API creates them, because a command for each would take most of the benchmark's time.
 */
final class FleetProjects {
  private static final String DOMAINS = "*.fleet.test";

  /** Long enough for the leader to see that the domain has no running task. */
  private static final Duration RESTART_DELAY = Duration.ofMillis(300);

  private FleetProjects() {}

  /** Returns the ID of the project's service. */
  static String create(ManagerApi api, int index, String revision) throws IOException {
    String project = "project" + index;
    api.createOverlay(project + "_default");
    ObjectNode spec = JsonNodeFactory.instance.objectNode().put("Name", project + "_web");
    spec.putObject("Labels")
        .put(StackLabel.KEY, project)
        .put(ProjectLabels.PROJECT, project)
        .put(DomainRoute.LABEL, DOMAINS.replace("*", project) + ":8000");
    ObjectNode task = spec.putObject("TaskTemplate");
    task.putArray("Networks").addObject().put("Target", project + "_default");
    task.putObject("RestartPolicy").put("Delay", RESTART_DELAY.toNanos());
    ObjectNode container = task.putObject("ContainerSpec").put("Image", "busybox:1");
    container.putArray("Env").add(revision);
    for (String directory : new String[] {"data", "config"}) {
      container
          .withArray("Mounts")
          .addObject()
          .put("Type", "bind")
          .put("Source", "/srv/" + project + "/" + directory)
          .put("Target", "/" + directory)
          .put("ReadOnly", directory.equals("config"));
    }
    return api.createService(spec);
  }

  /** Enables the proxy with a wildcard certificate, so that the leader needs no CA. */
  static void enableProxy(Host manager, AgentFleet agents) throws IOException {
    Path chain = manager.disk().resolve("chain.pem");
    Path key = manager.disk().resolve("key.pem");
    Path keyStore = manager.disk().resolve("proxy.p12");
    TestCa.selfSign(manager, "DNS:" + DOMAINS, chain, key);
    String export =
        "openssl pkcs12 -export -in %s -inkey %s -out %s -passout pass:%s"
            .formatted(chain, key, keyStore, SimulatedProxy.KEY_STORE_PASSWORD);
    manager.run(export.split(" ")).ok();
    agents.answerDomainChecks(keyStore);
    manager.swarm("secret", "create", "chain", chain.toString()).ok();
    manager.swarm("secret", "create", "key", key.toString()).ok();
    manager.swarm("proxy", "enable", "--acme-directory=https://127.0.0.1:1/").ok();
    manager.swarm("proxy", "certificate", DOMAINS, "chain", "key").ok();
  }

  static long servingDomains(Host manager) {
    return manager.swarm("proxy", "ls").ok().lines().filter(row -> row.contains("Serving")).count();
  }
}
