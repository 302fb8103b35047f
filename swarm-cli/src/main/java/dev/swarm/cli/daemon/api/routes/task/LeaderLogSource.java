package dev.swarm.cli.daemon.api.routes.task;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.core.report.log.LogPage;
import dev.swarm.core.report.log.LogPager;
import dev.swarm.core.report.log.MissingLines;
import dev.swarm.node.client.LogMessages;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.SubscribeLogsRequest;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Makes the requests for one page of a log.
 *
 * @param call cancelled when the client disconnects or the server stops
 */
record LeaderLogSource(
    LeaderGrpcClient swarm, LogSelector selector, Context call, Deadline deadline)
    implements LogPager.Source {
  @Override
  public boolean read(LogSubscriptionOptions options, LogPage page) {
    SubscribeLogsRequest request =
        SubscribeLogsRequest.newBuilder().setSelector(selector).setOptions(options).build();
    try (var batches = LogMessages.open(swarm.channels(), request)) {
      call.addListener(_ -> batches.close(), Runnable::run);
      while (!deadline.isExpired()) {
        Optional<List<LogMessage>> batch =
            batches.poll(Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS)));
        if (call.isCancelled()) {
          throw ApiErrorException.unavailable("the log request was interrupted; send it again");
        }
        if (batch.isEmpty()) {
          return !deadline.isExpired();
        }
        batch.get().forEach(page::add);
      }
      return false;
    } catch (SwarmException e) {
      List<MissingLines> missing = MissingLines.inError(String.valueOf(e.getMessage()));
      if (missing.isEmpty()) {
        throw e;
      }
      missing.forEach(page::add);
      return true;
    }
  }
}
