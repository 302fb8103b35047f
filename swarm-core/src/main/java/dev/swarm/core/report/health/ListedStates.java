package dev.swarm.core.report.health;

import dev.swarm.v1.GetStatesRequest;
import dev.swarm.v1.ObjectState;
import dev.swarm.v1.StateReport;
import java.util.List;

/** Reduces a state report to what a list of services, stacks or nodes shows. */
public final class ListedStates {
  private ListedStates() {}

  public static StateReport of(StateReport whole, GetStatesRequest.Kind kind) {
    StateReport.Builder part = StateReport.newBuilder().setIncomplete(whole.getIncomplete());
    return switch (kind) {
      case SERVICES -> part.addAllServices(listed(whole.getServicesList())).build();
      case STACKS -> part.addAllStacks(listed(whole.getStacksList())).build();
      case NODES -> part.addAllNodes(listed(whole.getNodesList())).build();
      case ALL, UNRECOGNIZED -> whole;
    };
  }

  private static List<ObjectState> listed(List<ObjectState> objects) {
    return objects.stream().map(ListedStates::listed).toList();
  }

  private static ObjectState listed(ObjectState object) {
    return ObjectState.newBuilder()
        .setId(object.getId())
        .setState(object.getState())
        .addAllRunningImages(object.getRunningImagesList())
        .build();
  }
}
