package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.WhatIfGrpc;
import dev.swarm.v1.WhatIfRequest;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.ServiceSpec;

/**
 * Asks what would happen after a failure or a change, like {@code swarm whatif}. Nothing is
 * changed. A query is immutable, and its events happen together. Nodes and services are given by
 * name or ID.
 *
 * {@snippet :
 * Prediction prediction = swarm.whatIf().scale("web", 10).lose("host-2").predict();
 * if (!prediction.getFits()) {
 *   prediction.getPendingList().forEach(task -> System.out.println(task.getReason()));
 * }
 * }
 */
@PublicApi
public final class WhatIfQuery {
  private final RetryingManagerConnection connection;
  private final WhatIfRequest request;

  WhatIfQuery(RetryingManagerConnection connection) {
    this(connection, WhatIfRequest.getDefaultInstance());
  }

  private WhatIfQuery(RetryingManagerConnection connection, WhatIfRequest request) {
    this.connection = connection;
    this.request = request;
  }

  /**
   * Adds the permanent failure of a node. The prediction does not fit if a replica's local volume
   * is on that node; see {@code VolumeLeft.getLost}.
   */
  public WhatIfQuery lose(String node) {
    Arguments.notNull("node", node);
    return with(WhatIfRequest.newBuilder().addLose(node).build());
  }

  /**
   * Also predicts the failure of each node, one at a time; see {@code Prediction.getLossesList}.
   */
  public WhatIfQuery loseAny() {
    return with(WhatIfRequest.newBuilder().setLoseAny(true).build());
  }

  /** Adds the drain of a node. */
  public WhatIfQuery drain(String node) {
    Arguments.notNull("node", node);
    return with(WhatIfRequest.newBuilder().addDrain(node).build());
  }

  /**
   * Adds a change of a service's number of replicas.
   *
   * @throws IllegalArgumentException if {@code replicas} is negative
   */
  public WhatIfQuery scale(String service, int replicas) {
    Arguments.notNull("service", service);
    if (replicas < 0) {
      throw new IllegalArgumentException("the replicas must not be negative, but are " + replicas);
    }
    return with(WhatIfRequest.newBuilder().putScale(service, replicas).build());
  }

  /** Adds the creation of a service, or the update of the service with the spec's name. */
  public WhatIfQuery deploy(ServiceSpec spec) {
    Arguments.notNull("spec", spec);
    return with(WhatIfRequest.newBuilder().addServices(spec).build());
  }

  /** Adds the removal of a service. */
  public WhatIfQuery remove(String service) {
    Arguments.notNull("service", service);
    return with(WhatIfRequest.newBuilder().addRemoveServices(service).build());
  }

  /** Adds all events of a request, such as new networks, secrets and configs. */
  public WhatIfQuery with(WhatIfRequest events) {
    Arguments.notNull("events", events);
    return new WhatIfQuery(connection, request.toBuilder().mergeFrom(events).build());
  }

  /**
   * Runs the simulation on the leader. A spec that the manager would reject is listed in the
   * result's errors, and a risk to data in its warnings.
   *
   * @throws NotFoundException if a node, or a service to scale or remove, does not exist
   * @throws InvalidRequestException if the query is empty or scales a global service
   */
  public Prediction predict() {
    // A simulation may take longer than the connection's timeout for a first attempt.
    var deadline = connection.deadline();
    return connection.callService(
        WhatIfGrpc::newBlockingStub, stub -> stub.withDeadline(deadline).predict(request));
  }
}
