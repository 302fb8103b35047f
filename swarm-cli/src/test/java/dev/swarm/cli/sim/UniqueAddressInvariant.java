package dev.swarm.cli.sim;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.store.Addresses;
import dev.swarm.core.store.Snapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that each IP address of a network belongs to only one task, service or node. Only tasks
 * may share a fixed address, and {@code FixedAddressCheck} checks that one of them runs at a time.
 */
final class UniqueAddressInvariant implements InvariantChecker.Invariant {
  private final Simulation simulation;

  UniqueAddressInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  private record NetworkAddress(String network, String address) {}

  @Override
  public void check(Snapshot before, Snapshot after) {
    Map<NetworkAddress, String> owners = new HashMap<>();
    List<Task> live = after.tasks().stream().filter(task -> !task.state().isTerminal()).toList();
    for (Task task : live) {
      claimAddresses(attachments(task, /* fixed= */ false), "task " + task.id(), owners);
    }
    for (Task task : live) {
      for (Attachment attachment : attachments(task, /* fixed= */ true)) {
        owners.put(
            new NetworkAddress(attachment.network(), attachment.addresses().getFirst()),
            "task " + task.id());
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

  private static List<Attachment> attachments(Task task, boolean fixed) {
    List<String> addresses =
        FixedAddress.allOf(task.template().spec()).stream().map(FixedAddress::address).toList();
    return task.networks().stream()
        .filter(attachment ->
            attachment.addresses().stream().map(Addresses::bare).anyMatch(addresses::contains)
                == fixed)
        .toList();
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
