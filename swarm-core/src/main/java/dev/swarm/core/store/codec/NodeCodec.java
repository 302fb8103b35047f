package dev.swarm.core.store.codec;

import dev.swarm.core.model.Drain;
import dev.swarm.core.model.IssuedCertificates;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.log.v1.DrainRecord;
import dev.swarm.log.v1.ManagerCertificate;
import dev.swarm.log.v1.NodeRecord;
import java.time.Instant;

/** Converts nodes to and from their Raft log records. */
final class NodeCodec {
  private NodeCodec() {}

  static NodeRecord encode(Node node) {
    NodeRecord.Builder record =
        NodeRecord.newBuilder()
            .setNode(ToWire.node(node))
            .setStateSinceEpochMillis(node.status().since().toEpochMilli())
            .setHoldUntilEpochMillis(node.status().holdUntil().toEpochMilli())
            .setCertificatesUntilEpochMillis(node.issued().until().toEpochMilli());
    for (IssuedCertificates.ManagerCertificate one : node.issued().asManager()) {
      record.addManagerCertificates(
          ManagerCertificate.newBuilder()
              .setSerial(one.serial())
              .setUntilEpochMillis(one.until().toEpochMilli())
              .setDemoted(one.demoted()));
    }
    node.drain().ifPresent(drain -> record.setDrain(encode(drain)));
    return record.build();
  }

  private static DrainRecord encode(Drain drain) {
    return DrainRecord.newBuilder()
        .setStartedEpochMillis(drain.startedAt().toEpochMilli())
        .setDeadlineEpochMillis(drain.deadline().toEpochMilli())
        .setPaced(drain.paced())
        .setStopUnplaceable(drain.stopUnplaceable())
        .setKeepVolumes(drain.keepVolumes())
        .setMoveVolumes(drain.moveVolumes())
        .build();
  }

  private static Drain decode(DrainRecord record) {
    return new Drain(
        Instant.ofEpochMilli(record.getStartedEpochMillis()),
        Instant.ofEpochMilli(record.getDeadlineEpochMillis()),
        record.getPaced(),
        record.getStopUnplaceable(),
        record.getKeepVolumes(),
        record.getMoveVolumes());
  }

  static Node decode(NodeRecord record) {
    Node node =
        FromWire.node(record.getNode(), Instant.ofEpochMilli(record.getStateSinceEpochMillis()));
    if (record.hasDrain()) {
      node = node.withDrain(decode(record.getDrain()));
    }
    Instant holdUntil = Instant.ofEpochMilli(record.getHoldUntilEpochMillis());
    return node.withStatus(node.status().withHoldUntil(holdUntil))
        .withIssued(
            new IssuedCertificates(
                Instant.ofEpochMilli(record.getCertificatesUntilEpochMillis()),
                record.getManagerCertificatesList().stream()
                    .map(one ->
                        new IssuedCertificates.ManagerCertificate(
                            one.getSerial(),
                            Instant.ofEpochMilli(one.getUntilEpochMillis()),
                            one.getDemoted()))
                    .toList()));
  }
}
