package dev.swarm.worker.network;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.NetworkView;
import dev.swarm.core.network.UpdateReader;
import dev.swarm.core.network.UpdateWriter;
import dev.swarm.core.network.ViewChange;
import dev.swarm.v1.NetworkUpdate;
import dev.swarm.v1.NetworksRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The networks of this node on disk, for the next life of this process. They outlive the process,
 * not the machine's power, with which all that they describe goes too: so nothing is forced. Safe
 * for use by many threads.
 */
final class NetworksFile {
  private static final Logger LOG = LoggerFactory.getLogger(NetworksFile.class);
  private static final Remembered NOTHING =
      new Remembered(new NodeId(""), SystemDataPlane.VXLAN_PORT, NetworkView.EMPTY);

  private final Path file;
  private Remembered latest;
  private Remembered written;

  NetworksFile(Path file) {
    this.file = file;
    latest = read(file);
    written = latest;
  }

  /**
   * What is known of this node's networks.
   *
   * @param vxlanPort of UDP, for frames between nodes
   */
  record Remembered(NodeId node, int vxlanPort, NetworkView view) {}

  /** What was remembered last; nothing if there was nothing that could be read. */
  synchronized Remembered latest() {
    return latest;
  }

  private static Remembered read(Path file) {
    if (!Files.exists(file)) {
      return NOTHING;
    }
    try {
      NetworksRecord record = NetworksRecord.parseFrom(Files.readAllBytes(file));
      UpdateReader reader = new UpdateReader();
      NetworkView view = NetworkView.EMPTY;
      for (NetworkUpdate update : record.getStateList()) {
        view = reader.take(update).map(view::apply).orElse(view);
      }
      return new Remembered(new NodeId(record.getNodeId()), record.getVxlanPort(), view);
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
   * To be remembered from now on. Large networks change often, so it need not be written at once,
   * unless there is another network or one less: the next life of this process would delete what it
   * does not know of.
   *
   * @return whether it is still to be written
   */
  synchronized boolean remember(Remembered now) {
    Remembered before = latest;
    latest = now;
    if (!before.node().equals(now.node())
        || before.vxlanPort() != now.vxlanPort()
        || !before.view().networks().keySet().equals(now.view().networks().keySet())) {
      write();
    }
    return latest.view() != written.view();
  }

  /** Writes what was remembered and is not written yet. */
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
