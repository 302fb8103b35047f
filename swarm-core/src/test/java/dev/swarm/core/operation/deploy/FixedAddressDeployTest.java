package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.BROKEN;
import static dev.swarm.core.operation.deploy.DeployFixture.after;
import static dev.swarm.core.operation.deploy.DeployFixture.spec;
import static dev.swarm.core.stage.ServiceSpecFixtures.fixedAddress;
import static dev.swarm.core.stage.ServiceSpecFixtures.network;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class FixedAddressDeployTest {
  private static final ServiceSpec WEB = network(spec("web", "one"), "back");

  private final DeployFixture stack = new DeployFixture();

  private static ServiceSpec at(String name, int host) {
    return fixedAddress(spec(name, "one"), "back", "10.9.0." + host);
  }

  private static DeployRequest.Builder withNetwork(DeployRequest.Builder request) {
    NetworkSpec.Builder network = request.getSpecBuilder().addNetworksBuilder();
    network.getAnnotationsBuilder().setName("back");
    network.getIpamBuilder().addConfigsBuilder().setSubnet("10.9.0.0/24");
    return request;
  }

  private void deploy(ServiceSpec... services) {
    stack.deploy(withNetwork(stack.request(services)));
  }

  private void assertRunsAt(String name, int host) {
    Task task = stack.cluster.only(stack.cluster.liveTasks(stack.service(name).id()));
    assertEquals(TaskState.RUNNING, task.state());
    assertEquals("10.9.0." + host + "/24", task.networks().getFirst().addresses().getFirst());
  }

  @Test
  void earlierServicesLeaveTheAddressesOfLaterOnesFree() {
    DeployRequest.Builder request = withNetwork(stack.request(WEB));
    int[] hosts = {2, 3, 128, 129, 130, 131, 254};
    for (int host : hosts) {
      request.getSpecBuilder().addServices(after(at("s" + host, host), Goal.RUNNING, "web"));
    }
    stack.deploy(request);
    for (int host : hosts) {
      assertRunsAt("s" + host, host);
    }
  }

  @Test
  void stackThatIsDeployedInPartsLeavesLowAddressesFree() {
    deploy(WEB);
    deploy(WEB, at("dns", 2), at("vpn", 3));
    assertRunsAt("dns", 2);
    assertRunsAt("vpn", 3);
  }

  @Test
  void servicesSwapTheirAddresses() {
    deploy(at("dns", 2), at("vpn", 3));
    deploy(at("dns", 3), at("vpn", 2));
    assertRunsAt("dns", 3);
    assertRunsAt("vpn", 2);

    DeployRequest.Builder ordered = withNetwork(stack.request(at("dns", 2)));
    ordered.getSpecBuilder().addServices(after(at("vpn", 3), Goal.CONVERGED, "dns"));
    stack.deploy(ordered);
    assertRunsAt("dns", 2);
    assertRunsAt("vpn", 3);
  }

  @Test
  void failedDeploySwapsTheAddressesBack() {
    deploy(at("dns", 2), at("vpn", 3));
    DeployRequest.Builder request = withNetwork(stack.guarded(at("dns", 3), at("vpn", 2)));
    request.getSpecBuilder().addServices(after(spec("web", BROKEN), Goal.CONVERGED, "dns", "vpn"));
    stack.start(request);
    stack.finish(Deployment.State.ROLLED_BACK);
    stack.run(Duration.ofSeconds(10));
    assertRunsAt("dns", 2);
    assertRunsAt("vpn", 3);
  }

  @Test
  void renamedServiceTakesOverTheAddress() {
    deploy(at("dns", 2));
    stack.deploy(withNetwork(stack.request(at("unbound", 2))).setPrune(true));
    assertRunsAt("unbound", 2);
  }

  @Test
  void twoServicesWithOneAddressChangeNothing() {
    String refusal =
        stack
            .rejection(withNetwork(stack.request(at("dns", 2), at("vpn", 2))))
            .map(Rejection::message)
            .orElse("accepted");
    assertTrue(refusal.contains("it is the fixed address of service dns"), refusal);
  }
}
