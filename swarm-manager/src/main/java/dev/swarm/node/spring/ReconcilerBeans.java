package dev.swarm.node.spring;

import com.google.protobuf.Message;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.FencedReconciler;
import dev.swarm.node.client.Reconciler;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.node.client.SwarmObjects;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.ResolvableType;

/** Runs each reconciler bean on the kind of object that its type argument names. */
final class ReconcilerBeans {
  private final ListableBeanFactory beans;

  ReconcilerBeans(ListableBeanFactory beans) {
    this.beans = beans;
  }

  void startOn(SwarmNode node) {
    Set<String> waiting = new TreeSet<>(List.of(beans.getBeanNamesForType(Reconciler.class)));
    waiting.addAll(List.of(beans.getBeanNamesForType(FencedReconciler.class)));
    SwarmClient swarm = node.client();
    start(node, Service.class, swarm.services(), waiting);
    start(node, Task.class, swarm.tasks(), waiting);
    start(node, Node.class, swarm.nodes(), waiting);
    start(node, Network.class, swarm.networks(), waiting);
    start(node, Secret.class, swarm.secrets(), waiting);
    start(node, Config.class, swarm.configs(), waiting);
    if (!waiting.isEmpty()) {
      throw new IllegalStateException(
          ("cannot start the reconciler beans %s: declare each with the type argument Service,"
                  + " Task, Node, Network, Secret or Config, as in Reconciler<Service>")
              .formatted(waiting));
    }
  }

  @SuppressWarnings("unchecked") // names() has checked the type argument
  private <T extends Message> void start(
      SwarmNode node, Class<T> kind, SwarmObjects<T> objects, Set<String> waiting) {
    for (String name : names(FencedReconciler.class, kind)) {
      if (waiting.remove(name)) {
        node.reconcile(objects, labels(name), (FencedReconciler<T>) beans.getBean(name));
      }
    }
    for (String name : names(Reconciler.class, kind)) {
      if (waiting.remove(name)) {
        node.reconcile(objects, labels(name), (Reconciler<T>) beans.getBean(name));
      }
    }
  }

  private String[] names(Class<?> type, Class<?> kind) {
    return beans.getBeanNamesForType(ResolvableType.forClassWithGenerics(type, kind));
  }

  private Map<String, String> labels(String bean) {
    ReconcileLabels annotation = beans.findAnnotationOnBean(bean, ReconcileLabels.class);
    Map<String, String> labels = new HashMap<>();
    if (annotation != null) {
      for (String label : annotation.value()) {
        String[] parts = label.split("=", 2);
        labels.put(parts[0], parts.length == 2 ? parts[1] : "");
      }
    }
    return labels;
  }
}
