package dev.swarm.node;

import dev.swarm.v1.DeploysGrpc;
import dev.swarm.v1.ImagesGrpc;
import dev.swarm.v1.NodeUpdatesGrpc;
import dev.swarm.v1.VolumesGrpc;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.DispatcherGrpc;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultChannelId;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a manager's libraries on a second thread while the first creates the cluster's keys. A cold
 * init spends nearly all of its time loading classes.
 */
final class ManagerPreloader {
  private static final Logger LOG = LoggerFactory.getLogger(ManagerPreloader.class);
  private static final AtomicBoolean STARTED = new AtomicBoolean();

  private ManagerPreloader() {}

  static void start(ThreadFactory threads) {
    if (Runtime.getRuntime().availableProcessors() > 1 && !STARTED.getAndSet(true)) {
      threads.newThread(ManagerPreloader::load).start();
    }
  }

  /** In the order in which a starting manager needs them. */
  private static void load() {
    try {
      var _ = ByteBufAllocator.DEFAULT.isDirectBufferPooled();
      var _ = DefaultChannelId.newInstance();
      var _ = InProcessChannelBuilder.forName("preload");
      var _ = DispatcherGrpc.getServiceDescriptor();
      var _ = NodeUpdatesGrpc.getServiceDescriptor();
      var _ = ControlGrpc.getServiceDescriptor();
      var _ = VolumesGrpc.getServiceDescriptor();
      var _ = ImagesGrpc.getServiceDescriptor();
      var _ = DeploysGrpc.getServiceDescriptor();
    } catch (RuntimeException | LinkageError e) {
      LOG.debug("preloading failed; the manager's own start reports the cause", e);
    }
  }
}
