package dev.swarm.core.model.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import docker.swarmkit.v1.PortConfig;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PortSyntaxTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "127.0.0.1:5432:80 127.0.0.1 5432",
        "127.0.0.1::80/udp 127.0.0.1 0",
        "[::1]:81:80 ::1 81",
        "0.0.0.0:81:80 '' 81",
        "[::]:81:80 '' 81",
        ":80 '' 0",
        "host_ip=192.0.2.1,published=81,target=80,mode=host 192.0.2.1 81"
      })
  void hostAddressIsParsedFromShortAndLongSyntax(String text, String address, int published) {
    PortConfig port = PortSyntax.parse(text).getFirst();
    assertEquals(address, port.getHostIp());
    assertEquals(published, port.getPublishedPort());
    assertEquals(80, port.getTargetPort());
  }
}
