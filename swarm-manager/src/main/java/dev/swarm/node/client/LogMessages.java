package dev.swarm.node.client;

import dev.swarm.host.SystemClock;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogsGrpc;
import docker.swarmkit.v1.SubscribeLogsRequest;
import io.grpc.Channel;
import java.util.List;
import java.util.function.Supplier;

/** Reads service logs for the daemon, which needs more of a message than a {@link LogLine} has. */
public final class LogMessages {
  private LogMessages() {}

  /** Returns the leader's batches of messages. Only a followed log resumes after a failure. */
  public static Feed<List<LogMessage>> open(
      Supplier<Channel> manager, SubscribeLogsRequest request) {
    return new ResumingFeed<>(
        new RetryingManagerConnection(manager, SwarmClient.DEFAULT_TIMEOUT),
        LogsGrpc.getSubscribeLogsMethod(),
        LogLineSource.ofBatches(request, new SystemClock().now()));
  }
}
