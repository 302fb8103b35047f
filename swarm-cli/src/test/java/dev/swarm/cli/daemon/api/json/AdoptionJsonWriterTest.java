package dev.swarm.cli.daemon.api.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.loop.adopt.AdoptionReport;
import dev.swarm.core.loop.adopt.AdoptionReport.Finding;
import dev.swarm.core.loop.adopt.AdoptionReport.Step;
import dev.swarm.core.loop.adopt.LostChange;
import dev.swarm.core.loop.adopt.RevertPreview;
import dev.swarm.node.adopt.AdoptionPreview;
import dev.swarm.node.adopt.AdoptionStatus;
import dev.swarm.worker.api.LocalNodeStatus;
import docker.swarmkit.v1.NodeRole;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Pins the field names, which a renamed record component would change. */
class AdoptionJsonWriterTest {
  private static final Path FROM = Path.of("/a");
  private static final Path ASIDE = Path.of("/b");
  private static final String SOURCE =
      "'From':'/a','SetAside':'/b','Role':'manager','ClusterID':'c','NodeID':'n','Addr':'h:1',";

  private static void assertJson(String expected, JsonNode actual) {
    assertEquals(expected.replace("\n", "").replace('\'', '"'), actual.toString());
  }

  private static JsonNode preview(Optional<AdoptionReport> report) {
    return AdoptionJsonWriter.preview(
        new AdoptionPreview(
            FROM, ASIDE, NodeRole.MANAGER, "c", "n", "h:1", true, List.of("o"), report));
  }

  @Test
  void statusHasASourceOnlyIfThereIsAnAdoption() {
    var none =
        new AdoptionStatus(
            AdoptionStatus.Phase.NONE, Optional.empty(), List.of(), false, Optional.empty(), "");
    assertJson(
        "{'Phase':'none','LocalNodeState':'inactive','Nodes':[],'AwaitsEngine':false,'Advice':''}",
        AdoptionJsonWriter.status(none, LocalNodeStatus.State.INACTIVE));
    var source =
        new AdoptionStatus.Source(FROM, ASIDE, NodeRole.MANAGER, "c", "n", "h:1", Instant.EPOCH);
    var nodes = List.of(new AdoptionStatus.AwaitedNode("w", "one", true));
    var waiting =
        new AdoptionStatus(
            AdoptionStatus.Phase.WAITING,
            Optional.of(source),
            nodes,
            true,
            Optional.of(Instant.EPOCH),
            "a");
    assertJson(
        """
        {'Phase':'waiting','LocalNodeState':'active',%s'StartedAt':'1970-01-01T00:00:00Z',
        'Nodes':[{'ID':'w','Hostname':'one','Reconnected':true}],'AwaitsEngine':true,
        'HoldEndsAt':'1970-01-01T00:00:00Z','Advice':'a'}
        """
            .formatted(SOURCE),
        AdoptionJsonWriter.status(waiting, LocalNodeStatus.State.ACTIVE));
  }

  @Test
  void previewHasTheReportOnlyIfThereIsOne() {
    String start =
        "{" + SOURCE + "'DockerRunning':true,'Supported':true,'Ready':false,'Obstacles':['o']";
    assertJson(start + "}", preview(Optional.empty()));
    List<Step> steps = List.of(new Step("h", "t", List.of("c")));
    var report =
        new AdoptionReport(
            "c",
            "n",
            "m",
            "h:1",
            true,
            List.of(new AdoptionReport.Manager("n", "m", "h:1", "29")),
            List.of(new AdoptionReport.AffectedService("s", true, false, "m", steps)),
            new AdoptionReport.Imported(1, 2, 3, 4, 5, 6, 7),
            List.of(new AdoptionReport.Restart("i", "t", "s", "n", "r")),
            List.of(),
            List.of(new Finding("c", "s", "m", "r")),
            List.of(new AdoptionReport.Procedure("p", "t", "s", List.of())));
    assertJson(
        start
            + """
            ,'Hostname':'m','Autolock':true,
            'Managers':[{'NodeID':'n','Hostname':'m','Addr':'h:1','EngineVersion':'29'}],
            'Affected':[{'Service':'s','Evicted':true,'CutOff':false,'Message':'m',
            'Steps':[{'Host':'h','Text':'t','Commands':['c']}]}],
            'Imported':{'Nodes':1,'Services':2,'Tasks':3,'RunningTasks':4,'Networks':5,'Secrets':6,'Configs':7},
            'Restarts':[{'TaskID':'i','Task':'t','Service':'s','Node':'n','Reason':'r'}],'Blockers':[],
            'Warnings':[{'Code':'c','Subject':'s','Message':'m','Remedy':'r'}],
            'Procedures':[{'ID':'p','Title':'t','Summary':'s','Steps':[]}]}
            """,
        preview(Optional.of(report)));
  }

  @Test
  void revertPreviewKeepsItsFields() {
    var changes = List.of(new LostChange(LostChange.Kind.TASK, "web", "e"));
    var preview =
        new RevertPreview(
            "n", false, "/a", true, changes, List.of("w"), List.of("r"), List.of("s"));
    assertJson(
        """
        {'NodeID':'n','Role':'worker','From':'/a','Allowed':false,'Compared':true,
        'Changes':[{'Kind':'task','Name':'web','Effect':'e'}],
        'Warnings':['w'],'Refusals':['r'],'NextSteps':['s']}
        """,
        AdoptionJsonWriter.revertPreview(preview));
  }
}
