package dev.swarm.cli.daemon.api.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.base.template.TaskContext;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the extra output of {@code docker network inspect --verbose}: the network's services,
 * their tasks, and its nodes.
 */
public final class VerboseNetworkInspectBuilder {
  private final Network network;
  private final Map<String, Service> services = new HashMap<>();
  private final Map<String, Node> nodes = new HashMap<>();

  private VerboseNetworkInspectBuilder(Network network, List<Service> services, List<Node> nodes) {
    this.network = network;
    services.forEach(service -> this.services.put(service.getId(), service));
    nodes.forEach(node -> this.nodes.put(node.getId(), node));
  }

  public static void add(
      ObjectNode out, Network network, List<Service> services, List<Task> tasks, List<Node> nodes) {
    VerboseNetworkInspectBuilder users = new VerboseNetworkInspectBuilder(network, services, nodes);
    users.peers(out.putArray("Peers"));
    users.services(out.putObject("Services"), tasks);
  }

  private void peers(ArrayNode out) {
    nodes.values().stream()
        .filter(node -> node.getAttachmentsList().stream().anyMatch(this::isHere))
        .sorted(
            Comparator.comparing(VerboseNetworkInspectBuilder::hostname).thenComparing(Node::getId))
        .forEach(node -> out.addObject().put("Name", hostname(node)).put("IP", address(node)));
  }

  private void services(ObjectNode out, List<Task> tasks) {
    services.values().stream()
        .sorted(Comparator.comparing(VerboseNetworkInspectBuilder::name))
        .forEach(service ->
            virtualIp(service).ifPresent(ip -> service(out, name(service), ip, service)));
    tasks.stream()
        .filter(task -> task.getStatus().getStateValue() >= TaskState.ASSIGNED_VALUE)
        .filter(task -> task.getStatus().getStateValue() <= TaskState.RUNNING_VALUE)
        .sorted(Comparator.comparingLong(Task::getSlot).thenComparing(Task::getId))
        .forEach(task ->
            task.getNetworksList().stream()
                .filter(this::isHere)
                .forEach(attachment -> task(out, task, attachment)));
  }

  private ObjectNode service(ObjectNode out, String name, String virtualIp, Service service) {
    ObjectNode entry = out.putObject(name);
    entry.put("VIP", virtualIp);
    ArrayNode ports = entry.putArray("Ports");
    if (network.getSpec().getIngress()) {
      service.getEndpoint().getPortsList().stream()
          .filter(port -> port.getPublishMode() == PortConfig.PublishMode.INGRESS)
          .forEach(port ->
              ports.add(
                  "Target: %d, Publish: %d"
                      .formatted(port.getTargetPort(), port.getPublishedPort())));
    }
    entry.put("LocalLBIndex", 0);
    entry.putArray("Tasks");
    return entry;
  }

  private void task(ObjectNode out, Task task, NetworkAttachment attachment) {
    // A standalone container has no service.
    Service service = services.getOrDefault(task.getServiceId(), Service.getDefaultInstance());
    ObjectNode entry =
        out.get(name(service)) instanceof ObjectNode known
            ? known
            : service(out, name(service), "", service);
    Node node = nodes.getOrDefault(task.getNodeId(), Node.getDefaultInstance());
    ObjectNode user = entry.withArray("Tasks").addObject();
    user.put(
        "Name",
        task.getSpec().hasAttachment()
            ? task.getSpec().getAttachment().getContainerId()
            : TaskContext.nameOf(task));
    user.put("EndpointID", task.getId());
    user.put(
        "EndpointIP",
        attachment.getAddressesList().stream()
            .findFirst()
            .map(VerboseNetworkInspectBuilder::bare)
            .orElse(""));
    user.putObject("Info").put("Host IP", address(node)).put("Node", hostname(node));
  }

  private boolean isHere(NetworkAttachment attachment) {
    return attachment.getNetwork().getId().equals(network.getId());
  }

  private Optional<String> virtualIp(Service service) {
    return service.getEndpoint().getVirtualIpsList().stream()
        .filter(ip -> ip.getNetworkId().equals(network.getId()))
        .map(Endpoint.VirtualIP::getAddr)
        .map(VerboseNetworkInspectBuilder::bare)
        .findFirst();
  }

  private static String bare(String address) {
    int slash = address.indexOf('/');
    return slash < 0 ? address : address.substring(0, slash);
  }

  private static String name(Service service) {
    return service.getSpec().getAnnotations().getName();
  }

  private static String hostname(Node node) {
    return node.getDescription().getHostname();
  }

  private static String address(Node node) {
    String dataPath = node.getDescription().getDataPathAddr();
    return dataPath.isEmpty() ? node.getStatus().getAddr() : dataPath;
  }
}
