package dev.swarm.core.base.constraint;

import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;

/** The node attributes that placement constraints are matched against. */
public interface Subject {
  String idText();

  String hostname();

  /** Returns the source address of the node's connection, without a port. */
  String address();

  NodeRole role();

  /** Returns the operator's settings for the node, including its labels. */
  NodeSpec spec();

  /** Returns the description that the node reported. */
  NodeDescription description();
}
