package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.log.v1.VolumeRecord;
import dev.swarm.log.v1.VolumeWriterRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Converts volumes and their writers to and from their Raft log records. */
final class VolumeCodec {
  private VolumeCodec() {}

  static VolumeRecord encode(NodeVolume copy) {
    VolumeRecord.Builder record = VolumeRecord.newBuilder();
    if (copy.mark().getDataId() != 0) {
      record.setMark(copy.mark());
    }
    new TreeMap<>(copy.departures())
        .forEach((service, how) -> {
          switch (how) {
            case WITHOUT_DATA -> record.addLeavingServices(service);
            case WITH_DATA -> record.addMovingServices(service);
          }
        });
    return record
        .setName(copy.name())
        .setNodeId(copy.node().value())
        .setVersion(copy.meta().version())
        .setCreatedEpochMillis(copy.meta().createdAtMillis())
        .setUpdatedEpochMillis(copy.meta().updatedAtMillis())
        .setState(VolumeRecord.State.valueOf(copy.state().name()))
        .addAllServices(copy.services())
        .setDataLeftOn(copy.dataLeftOn().value())
        .setOutdated(copy.outdated())
        .setGathers(copy.gathers())
        .build();
  }

  static NodeVolume decode(VolumeRecord record) {
    Map<String, NodeVolume.Departure> departures = new HashMap<>();
    record
        .getLeavingServicesList()
        .forEach(name -> departures.put(name, NodeVolume.Departure.WITHOUT_DATA));
    record
        .getMovingServicesList()
        .forEach(name -> departures.put(name, NodeVolume.Departure.WITH_DATA));
    return new NodeVolume(
        record.getName(),
        new NodeId(record.getNodeId()),
        new Meta(
            record.getVersion(), record.getCreatedEpochMillis(), record.getUpdatedEpochMillis()),
        NodeVolume.State.valueOf(record.getState().name()),
        record.getServicesList().stream().toList(),
        new NodeId(record.getDataLeftOn()),
        record.getOutdated(),
        record.getMark(),
        Map.copyOf(departures),
        record.getGathers());
  }

  static VolumeWriterRecord encode(VolumeWriter writer) {
    return VolumeWriterRecord.newBuilder()
        .setService(writer.service())
        .setReplica(writer.replica())
        .setSource(writer.source())
        .setVersion(writer.meta().version())
        .setCreatedEpochMillis(writer.meta().createdAtMillis())
        .setUpdatedEpochMillis(writer.meta().updatedAtMillis())
        .setVolume(writer.volume())
        .setNodeId(writer.node().value())
        .addAllFormerNodeIds(writer.formerNodes().stream().map(NodeId::value).toList())
        .setRedirected(writer.redirected())
        .setNodeHostname(writer.hostname())
        .setNodeAddress(writer.address())
        .build();
  }

  static VolumeWriter decode(VolumeWriterRecord record) {
    return new VolumeWriter(
        record.getService(),
        record.getReplica(),
        record.getSource(),
        new Meta(
            record.getVersion(), record.getCreatedEpochMillis(), record.getUpdatedEpochMillis()),
        record.getVolume(),
        new NodeId(record.getNodeId()),
        record.getFormerNodeIdsList().stream().map(NodeId::new).toList(),
        record.getRedirected(),
        record.getNodeHostname(),
        record.getNodeAddress());
  }
}
