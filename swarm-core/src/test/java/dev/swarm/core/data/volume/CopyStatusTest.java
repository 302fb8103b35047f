package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Node;
import dev.swarm.core.orchestration.move.CopyChoices;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.store.Change;
import dev.swarm.v1.VolumeCopy.Action;
import dev.swarm.v1.VolumeMark;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CopyStatusTest extends MarkedVolumeScenario {
  private void moveToB() {
    move(a, b);
    report(a, SENT);
    report(b, RECEIVED);
  }

  private List<String> destinations() {
    return CopyChoices.destinations(cluster.snapshot(), "data", a, cluster.now()).stream()
        .map(choice -> choice.getText() + (choice.getRefused() ? " refused" : ""))
        .toList();
  }

  @Test
  void cleanMoveLeavesNothingToResolve() {
    moveToB();

    assertEquals(List.of("moved to b"), listed(a).getNotesList());
    assertEquals(List.of(Action.REMOVE), listed(a).getActionsList());
    assertEquals(List.of(Action.MOVE), listed(b).getActionsList());
    assertEquals(List.of(), resolutions());
  }

  @Test
  void newerCopyThatWasNotChosenDoesNotLookMoved() {
    moveToB();
    move(b, a);
    VolumeMark sentBack = VolumeMarks.sent(RECEIVED, 30);
    report(b, sentBack);
    report(a, VolumeMarks.received(sentBack).toBuilder().setGeneration(40).build());
    assertEquals(List.of(), listed(a).getNotesList());

    accept(VolumeControl.resolve("data", b));

    assertEquals(List.of("may have writes that no other copy has"), listed(a).getNotesList());
    assertEquals(List.of(Action.RESOLVE), listed(a).getActionsList());
    assertEquals(List.of("The copy on a"), resolutions());
  }

  @Test
  void sourceOfAMoveIsTheFirstChoiceIfTheDestinationLosesTheData() {
    moveToB();
    report(b, Map.of());

    assertEquals(List.of("The copy on a", "The copy on b, without the latest data"), resolutions());
  }

  @Test
  void runningMoveCanOnlyBeCancelledAndAFailedOneSaysWhy() {
    accept(new VolumeControl("data", a).move(b));
    assertEquals(List.of(Action.CANCEL_MOVE), listed(a).getActionsList());

    failMoveInItsLastPass();
    assertEquals(List.of("the move to b failed: the disk is full"), listed(a).getNotesList());
  }

  @Test
  void copyOnALostNodeOmitsItsFailedMove() {
    accept(new VolumeControl("data", a).move(b));
    failMoveInItsLastPass();

    cluster.state(a, Node.State.DOWN);
    assertEquals(List.of(), listed(a).getNotesList());

    cluster.apply(new Change.RemoveNode(a));
    assertEquals(List.of(), listed(a).getNotesList());
  }

  @Test
  void copyOnADownNodeCanBeForgottenOnlyIfNoTaskWaitsThere() {
    VolumeControl copy = new VolumeControl("data", a);
    cluster.state(a, Node.State.DOWN);
    cluster.run();
    assertEquals(
        Optional.of(
            copy.refusal(
                cluster.snapshot(),
                "remove",
                "task db.1 still waits for that node; to see how to release the task, run 'swarm"
                    + " service ps --no-trunc db'")),
        copy.refusalOfRemoval(cluster.snapshot(), true));

    cluster.apply(new Change.RemoveService(service("db").id()));
    assertEquals(Optional.empty(), copy.refusalOfRemoval(cluster.snapshot(), true));
  }

  @Test
  void currentCopyNamesItsRemovedService() {
    cluster.apply(new Change.RemoveService(service("db").id()));
    assertEquals(List.of("service db was removed"), listed(a).getNotesList());

    cluster.submit(DB);
    assertEquals(List.of(), listed(a).getNotesList());
  }

  @Test
  void refusedDestinationsComeLast() {
    cluster.state(b, Node.State.DOWN);
    assertEquals(List.of("c", "b refused"), destinations());

    cluster.state(b, Node.State.READY);
    report(c, WRITTEN);
    assertEquals(List.of("b", "c refused"), destinations());
  }
}
