package dev.swarm.core.network.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.ServiceId;
import dev.swarm.v1.NetworkUpdate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HostAddressPortEncodingTest {
  @Test
  void portBoundToOneAddressRoundTripsWithoutUsingTheRegularPortsField() {
    PublishedPort port =
        new PublishedPort(PublishedPort.Transport.TCP, 5432, 5432, Ipv4.parse("127.0.0.1"));
    NetworkService service =
        new NetworkService(new ServiceId("db"), "db", Optional.empty(), List.of(port));
    NetworkChange added =
        new NetworkChange(
            Optional.empty(),
            new TreeMap<>(),
            new TreeMap<>(Map.of(service.id(), Optional.of(service))),
            new TreeMap<>());
    ViewChange change =
        new ViewChange(1, new TreeMap<>(Map.of("n", new ViewChange.Changed(added))));

    List<NetworkUpdate> written = UpdateWriter.write(change);

    assertEquals(0, written.getFirst().getPieces(0).getServices(0).getPortsCount());
    assertEquals(
        Optional.of(change), new UpdateReader().take(written.getFirst(), NetworkView.EMPTY));
  }
}
