package dev.swarm.core.model;

import com.google.protobuf.ByteString;
import dev.swarm.core.Sha256;
import dev.swarm.v1.ImageBlob;
import dev.swarm.v1.ImageContent;
import java.util.HexFormat;
import java.util.stream.Stream;

/**
 * One version of an image that the managers store. Its blobs are files outside the Raft log.
 *
 * @param stack the stack whose services may use the image; empty for all services
 * @param name such as {@code pushed.swarm/web:1.2}
 * @param current whether this is the name's newest push
 * @param unusedSinceMillis since when nothing has needed the image; 0 while it is needed
 */
public record PushedImage(
    String stack,
    String name,
    Meta meta,
    ImageContent content,
    boolean current,
    long unusedSinceMillis) {
  public String id() {
    return stack + " " + reference();
  }

  public String digest() {
    return publicDigest(content.getManifest().getDigest());
  }

  public String reference() {
    return name + "@" + digest();
  }

  public boolean isUsableIn(String otherStack) {
    return stack.isEmpty() || stack.equals(otherStack);
  }

  public PushedImage withMeta(Meta newMeta) {
    return new PushedImage(stack, name, newMeta, content, current, unusedSinceMillis);
  }

  public PushedImage withUse(boolean isCurrent, long unusedSince) {
    return new PushedImage(stack, name, meta, content, isCurrent, unusedSince);
  }

  /** Returns the layers, the config and the manifest. */
  public static Stream<ImageBlob> blobs(ImageContent content) {
    return Stream.concat(
        content.getLayersList().stream(), Stream.of(content.getConfig(), content.getManifest()));
  }

  public static String digestOf(ByteString content) {
    return "sha256:" + HexFormat.of().formatHex(Sha256.of(content.toByteArray()));
  }

  /**
   * Returns the digest in a pushed image's reference, which every viewer sees. An engine gives
   * content that it has to any image that names the content's digest, so the manifest's digest must
   * stay secret.
   */
  public static String publicDigest(String manifestDigest) {
    return digestOf(ByteString.copyFromUtf8(manifestDigest));
  }
}
