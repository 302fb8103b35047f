package dev.swarm.core.model.wire;

/** The maximum sizes of gRPC messages and headers that nodes accept. */
public final class MessageLimits {
  /** The largest request that a manager accepts from any caller. */
  public static final int CALLED_BYTES_MAX = 4 << 20;

  /** The largest response accepted from a manager. It must fit all of a node's task assignments. */
  public static final int ANSWERED_BYTES_MAX = 256 << 20;

  /** The maximum total size of the headers in a manager's response. */
  public static final int HEADER_BYTES_MAX = 64 << 10;

  private MessageLimits() {}
}
