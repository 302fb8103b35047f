package dev.swarm.manager.raft;

import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * An encrypted entry that is proposed to the Raft log. It records whether it was appended, because
 * only an appended entry can still be committed after its proposal has failed.
 */
final class ProposedEntryMessage implements Message {
  private final byte[] plaintext;
  private final ByteString encrypted;
  private volatile boolean appended;

  ProposedEntryMessage(byte[] plaintext, ByteString encrypted) {
    this.plaintext = plaintext;
    this.encrypted = encrypted;
  }

  @Override
  public ByteString getContent() {
    return encrypted;
  }

  /** Returns the entry before encryption, so that the leader need not decrypt its own entry. */
  byte[] plaintext() {
    return plaintext;
  }

  void markAppended() {
    appended = true;
  }

  boolean isAppended() {
    return appended;
  }
}
