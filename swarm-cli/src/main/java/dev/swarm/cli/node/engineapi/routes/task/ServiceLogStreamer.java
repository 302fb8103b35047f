package dev.swarm.cli.node.engineapi.routes.task;

import dev.swarm.cli.node.engineapi.http.ClientDisconnectDetector;
import dev.swarm.cli.node.engineapi.http.GrpcToHttpErrorMapper;
import docker.swarmkit.v1.LogsGrpc.LogsBlockingStub;
import docker.swarmkit.v1.SubscribeLogsMessage;
import docker.swarmkit.v1.SubscribeLogsRequest;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import org.eclipse.jetty.server.Request;

/**
 * Streams service logs from the leader to one client, until they end, the client disconnects or the
 * leader fails.
 *
 * @param serving cancelled when the server stops
 */
record ServiceLogStreamer(LogsBlockingStub logs, SubscribeLogsRequest request, Context serving) {
  /**
   * Writes each message as it arrives.
   *
   * @throws IOException if the client disconnected
   */
  void copy(Request client, ServiceLogEncoder frames, OutputStream out) throws IOException {
    Context.CancellableContext call = serving.withCancellation();
    ClientDisconnectDetector watch = new ClientDisconnectDetector(client, () -> call.cancel(null));
    watch.start();
    try {
      Context previous = call.attach();
      try {
        copyAttached(frames, out);
      } finally {
        call.detach(previous);
      }
    } finally {
      watch.stop();
      call.cancel(null);
    }
  }

  private void copyAttached(ServiceLogEncoder frames, OutputStream out) throws IOException {
    try {
      Iterator<SubscribeLogsMessage> messages = logs.subscribeLogs(request);
      while (messages.hasNext()) {
        out.write(frames.frames(messages.next().getMessagesList()));
      }
    } catch (StatusRuntimeException e) {
      // A followed stream has no other end than this daemon's or the client's.
      if (!(request.getOptions().getFollow() && Context.current().isCancelled())) {
        // The HTTP status was already sent, so report the error in the stream.
        out.write(frames.error(GrpcToHttpErrorMapper.rejection(e).message()));
      }
    }
  }
}
