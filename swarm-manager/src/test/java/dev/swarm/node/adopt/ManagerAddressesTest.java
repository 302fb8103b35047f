package dev.swarm.node.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.manager.adopt.docker.DockerDirectory.Settings;
import dev.swarm.worker.identity.NodeDirectory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManagerAddressesTest {
  @Test
  void listenAndDataPathAddressesAreDockersOrFollowTheAdvertisedOne() {
    assertEquals(
        new NodeDirectory.State("192.0.2.1:2400", "192.0.2.1:2400", "192.0.2.9", List.of()),
        ManagerAddresses.of(
                "192.0.2.1:2400", new Settings("", "", "192.0.2.1:2400", "", "192.0.2.9", 0))
            .state());
    assertEquals(
        new NodeDirectory.State("0.0.0.0:2400", "192.0.2.1:2400", "192.0.2.1", List.of()),
        ManagerAddresses.of("192.0.2.1:2400", new Settings("", "", "", "", "", 0)).state());
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, 192.0.2.1:2377, false, true",
    "192.0.2.1, 192.0.2.1:2377, true, false",
    "'', 192.0.2.1:2377, true, true",
    "'', 192.0.2.1:2377, false, false",
    "'', '', true, false"
  })
  void foreignAddressIsAcceptedOnlyIfDockerRanBehindNat(
      String localAddr, String advertiseAddr, boolean sameHostname, boolean accepted) {
    var settings = new Settings(localAddr, "", "", advertiseAddr, "", 0);

    assertEquals(
        accepted, ManagerAddresses.of("192.0.2.1:2377", settings).foreign(sameHostname).isEmpty());
  }
}
