package com.example;

import dev.swarm.node.client.ObjectCache;
import dev.swarm.node.client.Reconciler;
import dev.swarm.node.client.Requeue;
import dev.swarm.node.client.SwarmClient;
import docker.swarmkit.v1.Service;
import java.time.Duration;
import java.util.function.ToIntFunction;

/** Runs one replica for each 100 messages in the queue that the label "queue" names. */
public class Autoscaler implements Reconciler<Service> {
  private final SwarmClient swarm;
  private final ToIntFunction<String> queueLength;

  public Autoscaler(SwarmClient swarm, ToIntFunction<String> queueLength) {
    this.swarm = swarm;
    this.queueLength = queueLength;
  }

  @Override
  public Requeue reconcile(String id, ObjectCache<Service> services) {
    var spec = services.find(id).map(Service::getSpec).orElse(null);
    if (spec == null) {
      return Requeue.NEVER; // the service or its label was removed
    }
    int waiting = queueLength.applyAsInt(spec.getAnnotations().getLabelsOrThrow("queue"));
    int replicas = Math.clamp(Math.ceilDiv(waiting, 100), 1, 10);
    swarm.services().scale(id, replicas);
    return Requeue.after(Duration.ofSeconds(30));
  }
}
