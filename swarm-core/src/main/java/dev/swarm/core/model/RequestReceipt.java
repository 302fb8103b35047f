package dev.swarm.core.model;

/**
 * The record that a client's request has been applied.
 *
 * @param id chosen by the client, and equal for all attempts of the request
 */
public record RequestReceipt(String id, Meta meta) {
  public RequestReceipt withMeta(Meta changed) {
    return new RequestReceipt(id, changed);
  }
}
