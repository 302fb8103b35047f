package dev.swarm.cli.client.command.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.http.Json;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublishedPortParserTest {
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
    ObjectNode port = PublishedPortParser.parse(text).getFirst();
    assertEquals(address, port.path("HostIP").asText());
    assertEquals(published, port.path("PublishedPort").asInt());
    assertEquals(80, port.path("TargetPort").asInt());
  }

  @Test
  void newPortGetsWildcardAddressOnlyIfServiceHasAHostAddress() {
    ObjectNode current = Json.object();
    List<ObjectNode> added = PublishedPortParser.parse("81:80");
    PublishedPortParser.markAllAddresses(added, current);
    assertEquals("", added.getFirst().path("HostIP").asText());

    current
        .putObject("EndpointSpec")
        .putArray("Ports")
        .addAll(PublishedPortParser.parse("127.0.0.1:81:80"));
    PublishedPortParser.markAllAddresses(added, current);
    assertEquals("0.0.0.0", added.getFirst().path("HostIP").asText());
  }
}
