package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster's only node has no agent, so every task stays pending. */
class WhatIfRouteTest {
  private static final String WEB =
      """
      {'Name':'web','TaskTemplate':{'Networks':[{'Target':'back'}],'ContainerSpec':{'Image':'web',
        'Configs':[{'ConfigID':'%s','ConfigName':'site',
                    'File':{'Name':'/site','UID':'0','GID':'0','Mode':292}}]}}}
      """;
  private static final String INVALID =
      "{'Name':'bad','TaskTemplate':{'ContainerSpec':{'Image':'Not An Image'}}}";
  private static final String NETWORK = "{'Name':'back','Driver':'overlay'}";

  @TempDir Path directory;
  private InProcessLeader leader;
  private EngineApiServer server;
  private RawHttpClient client;

  @BeforeEach
  void start() throws IOException {
    leader = new InProcessLeader(directory.toString());
    client = new RawHttpClient(directory.resolve("api.sock"));
    server = leader.serveApi(client.socket(), new FakeNode(), 47);
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    leader.close();
  }

  private JsonNode post(String path, String body) throws IOException {
    RawHttpClient.Reply reply = client.post(path, body.replace('\'', '"'));
    assertTrue(reply.status() < 300, reply::text);
    return reply.json();
  }

  @Test
  void previewOfAStopShowsNeitherItsLabelNorItsConstraint() throws IOException {
    post(
        "/services/create",
        """
        {'Name':'shop_agent','Labels':{'com.docker.stack.namespace':'shop'},'Mode':{'Global':{}},
         'TaskTemplate':{'ContainerSpec':{'Image':'agent'}}}
        """);

    JsonNode preview = post("/preview/stacks/shop/stop", "");

    assertEquals(
        "[{'Name':'shop_agent','Action':'stopped','Fields':[]}]".replace('\'', '"'),
        preview.path("Services").toString());
    assertTrue(preview.path("Effects").isArray(), preview::toString);
  }

  @Test
  void proposedServiceMayUseProposedObjectsAndNothingIsCreated() throws IOException {
    JsonNode prediction =
        post(
            "/swarm/whatif",
            "{'Networks':[%s],'Configs':['site'],'Services':[%s,%s]}"
                .formatted(NETWORK, WEB.formatted(""), INVALID));

    assertFalse(prediction.path("Fits").asBoolean(true));
    assertEquals(List.of("bad"), prediction.path("Errors").findValuesAsText("Name"));
    assertEquals(List.of("start"), prediction.path("Changes").findValuesAsText("Action"));
    assertTrue(prediction.at("/Pending/0/Reason").asText().startsWith("no suitable node"));
    assertEquals(0, client.get("/services").json().size());
    assertEquals(0, client.get("/configs").json().size());
    assertEquals(404, client.get("/networks/back").status());
  }

  @Test
  void sameSpecChangesNothingAndNewConfigVersionReplacesTheTask() throws IOException {
    post("/networks/create", NETWORK);
    String config = post("/configs/create", "{'Name':'site','Data':'eA=='}").path("ID").asText();
    String web = WEB.formatted(config);
    post("/services/create", web);
    while (client.get("/tasks").json().isEmpty()) {
      Thread.onSpinWait();
    }

    JsonNode same = post("/swarm/whatif", "{'Services':[%s]}".formatted(web));
    JsonNode edited = post("/swarm/whatif", "{'Configs':['site'],'Services':[%s]}".formatted(web));
    JsonNode removed = post("/swarm/whatif", "{'RemoveServices':['web']}");

    assertEquals("[]", same.path("Changes").toString());
    assertEquals("restart", edited.at("/Changes/0/Action").asText(), edited::toString);
    assertEquals(client.get("/tasks").json().at("/0/ID"), edited.at("/Changes/0/TaskID"));
    assertEquals("stop", removed.at("/Changes/0/Action").asText());
    assertTrue(removed.path("Fits").asBoolean());
  }
}
