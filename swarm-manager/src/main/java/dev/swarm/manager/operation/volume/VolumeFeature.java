package dev.swarm.manager.operation.volume;

import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.loop.FeatureContext;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Starts and stops a manager's volume transfers, moves and probes. */
public final class VolumeFeature {
  private final FeatureContext context;
  private final TransferBroker transfers;
  private final MoveRunner moves;
  private final Function<Predicate<Snapshot>, CompletionStage<Snapshot>> when;

  public VolumeFeature(
      FeatureContext context,
      AgentRequests agents,
      Function<Predicate<Snapshot>, CompletionStage<Snapshot>> when) {
    this.context = context;
    this.when = when;
    ControlLoop control = context.control();
    transfers = new TransferBroker(context.logEvents(), context.ids(), control, agents);
    control.listen(transfers);
    moves = new MoveRunner(control, transfers, when, context.clock(), context.blocking());
    control.listen(moves);
    control.listen(new ClusterVolumeRunner(control, agents, context.self(), context.logEvents()));
    control.listen(new LastWriteProbe(control, transfers));
    control.listen(new HostPathProbe(control, HostPathAgents.of(agents), context.logEvents()));
    control.listen(HeldNamesPublisher.of(control, agents, context.logEvents()));
  }

  public VolumesService newService() {
    return new VolumesService(
        context.control(),
        transfers,
        moves,
        when,
        context.ids(),
        context.clock(),
        context.blocking());
  }

  public TransferBroker transfers() {
    return transfers;
  }

  public MoveRunner moves() {
    return moves;
  }

  /** Must precede {@link #close}, which ends the moves' transfers. */
  public void stopMoves() {
    moves.leading(false);
  }

  public void close() {
    transfers.close();
  }
}
