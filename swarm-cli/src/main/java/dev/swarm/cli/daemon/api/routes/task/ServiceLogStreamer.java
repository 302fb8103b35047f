package dev.swarm.cli.daemon.api.routes.task;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ClientDisconnectDetector;
import dev.swarm.cli.daemon.api.http.SwarmExceptionMapper;
import dev.swarm.node.client.Feed;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.LogMessage;
import io.grpc.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import org.eclipse.jetty.server.Request;

/**
 * Streams service logs to one client, until they end or fail, the client disconnects or the server
 * stops.
 *
 * @param serving cancelled when the server stops
 */
record ServiceLogStreamer(Feed<List<LogMessage>> batches, boolean follows, Context serving) {
  /**
   * Writes each batch as it arrives, and then closes {@code out}.
   *
   * @throws IOException if the client disconnected, or the response must be aborted
   */
  void copy(Request client, LogEncoder frames, OutputStream out) throws IOException {
    Optional<String> failure = copyLines(client, frames, out);
    if (failure.isPresent()) {
      // The HTTP status was already sent, so report the error in the stream.
      out.write(frames.error(failure.get()));
      if (!frames.marksErrors() && (follows || serving.isCancelled())) {
        // A raw stream has no error frame, so only an aborted response makes the client fail.
        throw new IOException(failure.get());
      }
    }
    out.close();
  }

  /** Returns why the logs ended early, if they did. */
  private Optional<String> copyLines(Request client, LogEncoder frames, OutputStream out)
      throws IOException {
    Context.CancellableContext call = serving.withCancellation();
    call.addListener(_ -> batches.close(), Runnable::run);
    ClientDisconnectDetector watch = new ClientDisconnectDetector(client, () -> call.cancel(null));
    watch.start();
    try (call) {
      for (List<LogMessage> batch : batches) {
        out.write(frames.frames(batch));
      }
      if (serving.isCancelled()) {
        return Optional.of("the daemon is stopping; request the logs again when it runs");
      }
      if (call.isCancelled()) {
        throw new IOException("the client closed its log stream");
      }
      return Optional.empty();
    } catch (SwarmException e) {
      return Optional.of(SwarmExceptionMapper.rejection(e).message());
    } catch (ApiErrorException e) { // this node is no longer a manager
      return Optional.of(e.message());
    } finally {
      watch.stop();
    }
  }
}
