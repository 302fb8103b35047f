package dev.swarm.manager.dispatcher.secret;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.Secret;
import docker.swarmkit.v1.EndpointSpec;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Task;
import java.util.Map;
import java.util.TreeMap;

/** Builds the request that Docker sends to a secret provider. Empty values are omitted. */
final class SecretRequest {
  private SecretRequest() {}

  static ObjectNode of(Secret secret, Task task) {
    String service = task.getServiceAnnotations().getName();
    String slot = task.getSlot() == 0 ? task.getNodeId() : Long.toString(task.getSlot());
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    put(request, "SecretName", secret.originalName());
    put(request, "SecretLabels", secret.annotations().getLabelsMap());
    put(request, "ServiceHostname", task.getSpec().getContainer().getHostname());
    put(request, "ServiceID", task.getServiceId());
    put(request, "ServiceName", service);
    put(request, "ServiceLabels", task.getServiceAnnotations().getLabelsMap());
    put(request, "TaskID", task.getId());
    put(request, "TaskName", String.join(".", service, slot, task.getId()));
    put(request, "TaskImage", task.getSpec().getContainer().getImage());
    put(request, "NodeID", task.getNodeId());
    if (task.getEndpoint().hasSpec()) {
      addEndpoint(request.putObject("ServiceEndpointSpec"), task.getEndpoint().getSpec());
    }
    return request;
  }

  private static void addEndpoint(ObjectNode json, EndpointSpec endpoint) {
    put(json, "Mode", endpoint.getModeValue());
    for (PortConfig port : endpoint.getPortsList()) {
      ObjectNode entry = json.withArray("Ports").addObject();
      put(entry, "Name", port.getName());
      put(entry, "Protocol", port.getProtocolValue());
      put(entry, "TargetPort", port.getTargetPort());
      put(entry, "PublishedPort", port.getPublishedPort());
      put(entry, "PublishMode", port.getPublishModeValue());
    }
  }

  private static void put(ObjectNode json, String name, String value) {
    if (!value.isEmpty()) {
      json.put(name, value);
    }
  }

  private static void put(ObjectNode json, String name, int value) {
    if (value != 0) {
      json.put(name, value);
    }
  }

  private static void put(ObjectNode json, String name, Map<String, String> labels) {
    if (!labels.isEmpty()) {
      new TreeMap<>(labels).forEach(json.putObject(name)::put);
    }
  }
}
