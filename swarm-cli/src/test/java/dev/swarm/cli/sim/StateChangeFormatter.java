package dev.swarm.cli.sim;

import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.StoredEvent;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.HistoryEvent;
import java.util.TreeMap;

final class StateChangeFormatter {
  private StateChangeFormatter() {}

  static String of(Change change) {
    return switch (change) {
      case Change.CreateTask c ->
          "create %s in %s.%s on '%s', desired %s%s"
              .formatted(
                  c.id(),
                  c.service(),
                  c.slot(),
                  c.node(),
                  c.desired(),
                  c.attempt().restart() ? ", restart" : "");
      case Change.AssignTask a -> "assign %s to %s".formatted(a.id(), a.node());
      case Change.AdvanceTask a ->
          "advance %s%s%s"
              .formatted(
                  a.id(),
                  a.desired() == dev.swarm.core.model.TaskState.NEW
                      ? ""
                      : ", desired " + a.desired(),
                  a.status()
                      .map(s -> ", is " + s.state() + " '" + s.message() + "' " + s.err())
                      .orElse(""));
      case Change.PutMove m -> "move in %s.%s: %s".formatted(m.service(), m.slot(), m.move());
      case Change.RemoveTask r -> "remove " + r.id();
      case Change.PutNode p ->
          "node %s: %s %s %s labels %s"
              .formatted(
                  p.node().id(),
                  p.node().status().state(),
                  p.node().status().message(),
                  p.node().spec().getAvailability(),
                  p.node().spec().getAnnotations().getLabelsMap());
      case Change.PutService p ->
          "service %s: replicas %s version %d image %s update %s"
              .formatted(
                  p.service().id(),
                  p.service().mode(),
                  p.service().specVersion(),
                  p.service().spec().getTask().getContainer().getImage(),
                  p.service()
                      .updateStatus()
                      .map(u -> u.getState() + " " + u.getMessage())
                      .orElse("-"));
      case Change.RemoveService r -> "remove service " + r.id();
      case Change.Put<?> p when p.object() instanceof NodeVolume v ->
          "volume %s: %s %s %s, left on '%s', %s"
              .formatted(
                  v.id(),
                  v.state(),
                  v.services(),
                  new TreeMap<>(v.departures()),
                  v.dataLeftOn(),
                  v.mark().toString().replace('\n', ' '));
      case Change.Put<?> p when p.object() instanceof ClusterVolume v ->
          "cluster volume %s %s: %s"
              .formatted(
                  v.name(),
                  v.spec().getAvailability(),
                  v.state().toBuilder()
                      .clearId()
                      .clearSpec()
                      .clearInfo()
                      .toString()
                      .replaceAll("\\s+", " "));
      case Change.Put<?> p when p.object() instanceof StoredEvent(Meta _, HistoryEvent event) ->
          "event " + event.getKind() + " " + event.getObject() + " " + event.getMessage();
      case Change.Put<?> p
          when p.kind() != StoredKinds.DEPLOYS && p.kind() != StoredKinds.DEPLOY_PARTS ->
          "put " + p.object();
      default -> change.getClass().getSimpleName();
    };
  }
}
