package dev.swarm.manager.raft;

import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * An encrypted entry that is proposed to the Raft log. It records whether it was appended, because
 * only an appended entry can still be committed after its proposal has failed.
 */
final class ProposedEntryMessage implements Message {
  private final ByteString sealed;
  private volatile boolean appended;

  ProposedEntryMessage(ByteString sealed) {
    this.sealed = sealed;
  }

  @Override
  public ByteString getContent() {
    return sealed;
  }

  void markAppended() {
    appended = true;
  }

  boolean isAppended() {
    return appended;
  }
}
