package dev.swarm.worker.lifecycle;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.v1.EndedTasks;
import dev.swarm.v1.NodeUpdatesGrpc;
import dev.swarm.v1.TakeBreakRequest;
import dev.swarm.worker.identity.DispatcherChannels;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports to the managers that a stopped node's in-process tasks have ended, so that they replace
 * the tasks immediately. Uses its own connection, because an engine can outlive its node.
 */
record TaskHandover(NodeIdentity identity, List<String> managers, Clock clock) {
  private static final Logger LOG = LoggerFactory.getLogger(TaskHandover.class);
  private static final int CALL_SECONDS_MAX = 4;

  void report(EndedTasks ended) {
    TakeBreakRequest request = TakeBreakRequest.newBuilder().setEnded(ended).build();
    DispatcherChannels channels = new DispatcherChannels(Runnable::run, clock);
    try {
      for (String manager : managers) {
        ManagedChannel channel =
            channels.open(HostPort.manager(manager), new IdentityHolder(identity, clock));
        try {
          var _ =
              NodeUpdatesGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
                  .takeBreak(request);
          return;
        } catch (StatusRuntimeException e) {
          LOG.info(
              "cannot hand over this node's tasks through the manager at {}: {}",
              manager,
              Reason.of(e));
        } finally {
          channel.shutdownNow();
        }
      }
    } finally {
      channels.close();
    }
  }
}
