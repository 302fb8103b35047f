package dev.swarm.worker.network;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.UpdateReader;
import dev.swarm.core.network.view.UpdateWriter;
import dev.swarm.core.network.view.ViewChange;
import dev.swarm.v1.NetworksRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves this node's network state for the next daemon start. It does not use fsync, because a power
 * loss also clears the kernel state that the file describes. Thread-safe.
 */
final class NetworkStateFile {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkStateFile.class);
  private static final SavedState NOTHING =
      new SavedState(new NodeId(""), SystemDataPlane.VXLAN_PORT, NetworkView.EMPTY);

  private final Path file;
  private SavedState latest;
  private SavedState written;

  NetworkStateFile(Path file) {
    this.file = file;
    latest = read(file);
    written = latest;
  }

  record SavedState(NodeId node, int vxlanPort, NetworkView view) {}

  /** Returns the last recorded network state; it is empty if the file was missing or unreadable. */
  synchronized SavedState latest() {
    return latest;
  }

  private static SavedState read(Path file) {
    if (!Files.exists(file)) {
      return NOTHING;
    }
    try {
      NetworksRecord record = NetworksRecord.parseFrom(Files.readAllBytes(file));
      NetworkView view = UpdateReader.view(record.getStateList());
      return new SavedState(new NodeId(record.getNodeId()), record.getVxlanPort(), view);
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn(
          "cannot load this node's saved network state; waiting for the managers to send the"
              + " current state: {}",
          e.getMessage());
      return NOTHING;
    }
  }

  synchronized void delete() {
    written = latest;
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn(
          "cannot delete the saved network state of the cluster that this node left: {}",
          e.getMessage());
    }
  }

  /**
   * Records a new state. Writes immediately only if the node ID, VXLAN port or set of networks
   * changed, because a restarted daemon deletes networks that are not in the file.
   *
   * @return whether a write is still pending
   */
  synchronized boolean remember(SavedState now) {
    SavedState before = latest;
    latest = now;
    if (!before.node().equals(now.node())
        || before.vxlanPort() != now.vxlanPort()
        || !before.view().networks().keySet().equals(now.view().networks().keySet())) {
      write();
    }
    return latest.view() != written.view();
  }

  synchronized void write() {
    if (latest.equals(written)) {
      return;
    }
    written = latest;
    NetworksRecord record =
        NetworksRecord.newBuilder()
            .setNodeId(latest.node().value())
            .setVxlanPort(latest.vxlanPort())
            .addAllState(UpdateWriter.write(ViewChange.between(NetworkView.EMPTY, latest.view())))
            .build();
    Path unfinished = file.resolveSibling(file.getFileName() + "~");
    try {
      Files.write(unfinished, record.toByteArray());
      Files.move(
          unfinished, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      LOG.warn("cannot save this node's network state: {}", e.getMessage());
    }
  }
}
