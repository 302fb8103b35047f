package dev.swarm.cli.sim;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that each IP address of a network belongs to only one task, service or node. */
final class UniqueAddressInvariant implements InvariantChecker.Invariant {
  private final Simulation simulation;

  UniqueAddressInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  private record NetworkAddress(String network, String address) {}

  @Override
  public void check(Snapshot before, Snapshot after) {
    Map<NetworkAddress, String> owners = new HashMap<>();
    for (Task task : after.tasks().values()) {
      if (!task.state().isTerminal()) {
        claimAddresses(task.networks(), "task " + task.id(), owners);
      }
    }
    for (Node node : after.nodes().values()) {
      claimAddresses(node.networks(), "node " + node.id(), owners);
    }
    for (Service service : after.services().values()) {
      service
          .endpoint()
          .getVirtualIpsList()
          .forEach(ip ->
              claimAddresses(
                  List.of(new Attachment(ip.getNetworkId(), List.of(ip.getAddr()))),
                  "service " + service.id(),
                  owners));
    }
  }

  private void claimAddresses(
      List<Attachment> attachments, String owner, Map<NetworkAddress, String> owners) {
    for (Attachment attachment : attachments) {
      for (String address : attachment.addresses()) {
        String other = owners.put(new NetworkAddress(attachment.network(), address), owner);
        if (other != null) {
          simulation.reportViolation("%s and %s have address %s".formatted(other, owner, address));
        }
      }
    }
  }
}
