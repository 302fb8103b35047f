package dev.swarm.cli.json;

import dev.swarm.v1.StateReport;

/** JSON mappings for the states of services, stacks and nodes. */
public final class StateJsonMappings {
  public static final ProtobufJsonMapping REPORT =
      ProtobufJsonMapping.conventional(StateReport.getDefaultInstance(), AlertJsonMappings.PROBLEM);

  private StateJsonMappings() {}
}
