package dev.swarm.cli.daemon.api.routes.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import org.junit.jupiter.api.Test;

class ContainerAliasRewriterTest {
  @Test
  void containerInspectShowsNetworkAliasesStoredInDriverOptions() {
    ObjectNode container = Json.object();
    ObjectNode endpoint = container.withObject("/NetworkSettings/Networks/mesh");
    endpoint.putNull("DriverOpts").putArray("Aliases").add("db").add("a,b");

    ContainerAliasRewriter.hide(endpoint);
    assertFalse(endpoint.has("Aliases"));
    endpoint.putArray("DNSNames").add("name").add("0123456789ab");
    NetworkIdTranslator.NONE.translate(container);

    assertEquals(
        "{'DriverOpts':null,'DNSNames':['name','db','a,b','0123456789ab'],'Aliases':['db','a,b']}",
        endpoint.toString().replace('"', '\''));
  }
}
