package dev.swarm.core.network.gossip;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import docker.libnetwork.v1.ServiceRow;

/**
 * A key-value entry in NetworkDB, Docker's gossiped database, that describes an overlay endpoint.
 * This record does not include the node that owns the entry or the entry's Lamport time.
 *
 * @param table the table's name
 * @param key the entry's key, stable for the life of the endpoint
 */
public record TableRow(String table, String key, ByteString value) {
  /** The table of DNS names and service backends. */
  public static final String SERVICES = "endpoint_table";

  /** The table that maps overlay addresses to hosts. */
  public static final String PEERS = "overlay_peer_table";

  /**
   * Whether this entry has the {@code ServiceDisabled} flag, which stops new connections to a task.
   * Docker Engine up to version 28 honors the flag only in an update event, and mishandles all
   * other updates.
   */
  boolean isDisabled() {
    if (!table.equals(SERVICES)) {
      return false;
    }
    try {
      return ServiceRow.parseFrom(value).getServiceDisabled();
    } catch (InvalidProtocolBufferException e) {
      return false; // another member's entry, which is relayed unchanged
    }
  }
}
