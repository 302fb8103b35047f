package dev.swarm.cli.client.render;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.core.base.template.TemplateError;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ObjectFormattingTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

  private static JsonNode json(String text) {
    try {
      return Json.parse(text.replace('\'', '"'));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static final JsonNode NODES =
      json(
          """
          [{'ID':'w10','Spec':{'Availability':'active'},'Description':{'Hostname':'worker10','Engine':{'EngineVersion':'20.10.24'}},
            'Status':{'State':'down'}},
           {'ID':'w2','Spec':{'Availability':'drain'},'Description':{'Hostname':'worker2','Engine':{'EngineVersion':''}},
            'Status':{'State':'ready'}},
           {'ID':'m0','Spec':{'Availability':'pause'},'Description':{'Hostname':'manager0','Engine':{'EngineVersion':'swarm-0.1'}},
            'Status':{'State':'ready'},'ManagerStatus':{'Leader':true,'Reachability':'reachable'}},
           {'ID':'m1','Spec':{'Availability':'active'},'Description':{'Hostname':'manager1'},
            'Status':{'State':'ready'},'ManagerStatus':{'Reachability':'unreachable'}}]
          """);

  @Test
  void stateFollowsDockersColumnsAndNamesTheImageThatRuns() {
    JsonNode services =
        json(
            "[{'ID':'s','Spec':{'Name':'web','TaskTemplate':{'ContainerSpec':{'Image':'web:2'}}}}]");
    StateColumn states =
        new StateColumn(json("[{'ID':'s','State':'degraded','RunningImages':['web:1']}]"));
    assertEquals(
        """
        ID        NAME      MODE      REPLICAS   IMAGE     PORTS     STATE
        s         web                 0/0        web:2               degraded (runs web:1)
        """,
        ServiceTableFormatter.render(services, states, ""));
  }

  @Test
  void nodeTableIsSortedByHostnameAndMarksThisNode() {
    assertEquals(
        """
        ID        HOSTNAME   STATUS    AVAILABILITY   MANAGER STATUS   ENGINE VERSION
        m0 *      manager0   Ready     Pause          Leader           swarm-0.1
        m1        manager1   Ready     Active         Unreachable      ~
        w2        worker2    Ready     Drain                           ~
        w10       worker10   Down      Active                          20.10.24
        """
            .replace("~", ""),
        NodeTableFormatter.render(NODES, json("{'NodeID':'m0'}"), StateColumn.NONE, ""));
  }

  @Test
  void nodeTableSupportsTemplatesAndJson() {
    JsonNode info = json("{'NodeID':'m0'}");
    assertEquals(
        "m0\nm1\nw2\nw10\n", NodeTableFormatter.render(NODES, info, StateColumn.NONE, "{{.ID}}"));
    assertEquals(
        "HOSTNAME   AVAILABILITY\n"
            + "manager0   PAUSE\n"
            + "manager1   ACTIVE\n"
            + "worker2    DRAIN\n"
            + "worker10   ACTIVE\n",
        NodeTableFormatter.render(
            NODES, info, StateColumn.NONE, "table {{.Hostname}}\\t{{upper .Availability}}"));
    String first =
        NodeTableFormatter.render(NODES, info, StateColumn.NONE, "json")
            .lines()
            .findFirst()
            .orElse("");
    assertEquals(
        "{\"Availability\":\"Pause\",\"EngineVersion\":\"swarm-0.1\",\"Hostname\":\"manager0\",\"ID\":\"m0\","
            + "\"ManagerStatus\":\"Leader\",\"Self\":true,\"State\":\"unknown\",\"Status\":\"Ready\",\"TLSStatus\":\"Unknown\"}",
        first);
    assertThrows(
        TemplateError.class,
        () -> NodeTableFormatter.render(NODES, info, StateColumn.NONE, "{{.Foo}}"));
  }

  @Test
  void emptyListPrintsOnlyTheHeader() {
    assertEquals(
        "ID        NAME      MODE      REPLICAS   IMAGE     PORTS\n",
        ServiceTableFormatter.render(Json.array(), StateColumn.NONE, ""));
  }

  @Test
  void serviceTableShowsModeReplicasImageAndPorts() {
    JsonNode services =
        json(
            """
            [{'ID':'abcdefghijklmnopqrstuvwxy','Spec':{'Name':'webserver','TaskTemplate':{'ContainerSpec':{'Image':'docker.io/library/nginx:1.25@sha256:0123'}},
               'Mode':{'Replicated':{'Replicas':2}}},'ServiceStatus':{'RunningTasks':1,'DesiredTasks':2},
               'Endpoint':{'Ports':[{'Protocol':'tcp','TargetPort':81,'PublishedPort':81,'PublishMode':'ingress'},
                 {'Protocol':'tcp','TargetPort':80,'PublishedPort':80,'PublishMode':'ingress'},
                 {'Protocol':'udp','TargetPort':53,'PublishedPort':5353,'PublishMode':'ingress'},
                 {'Protocol':'tcp','TargetPort':9,'PublishedPort':9,'PublishMode':'host'}]}},
             {'ID':'g','Spec':{'Name':'agent','TaskTemplate':{'Runtime':'process','ProcessSpec':{'Command':['/bin/agent','-v']}},'Mode':{'Global':{}}},
               'ServiceStatus':{'RunningTasks':3,'DesiredTasks':3}},
             {'ID':'j','Spec':{'Name':'batch','TaskTemplate':{'ContainerSpec':{'Image':'reg.example:5000/a/b'},'Placement':{'MaxReplicas':2}},
               'Mode':{'ReplicatedJob':{'MaxConcurrent':2,'TotalCompletions':5}}},'ServiceStatus':{'RunningTasks':2,'DesiredTasks':2,'CompletedTasks':1}}]
            """);
    assertEquals(
        """
        ID             NAME        MODE             REPLICAS              IMAGE                  PORTS
        g              agent       global           3/3                   /bin/agent             ~
        j              batch       replicated job   2/2 (1/5 completed)   reg.example:5000/a/b   ~
        abcdefghijkl   webserver   replicated       1/2                   nginx:1.25             *:80-81->80-81/tcp, *:5353->53/udp
        """
            .replace("~", ""),
        ServiceTableFormatter.render(services, StateColumn.NONE, ""));
  }

  private static final JsonNode TASKS =
      json(
          """
          [{'ID':'old','ServiceID':'s','Slot':1,'NodeID':'n1','CreatedAt':'2026-03-01T11:00:00Z','DesiredState':'shutdown',
            'Spec':{'ContainerSpec':{'Image':'busybox:latest@sha256:1'}},
            'Status':{'State':'failed','Timestamp':'2026-03-01T11:59:28.5Z','Err':'task: non-zero exit (1): it did not\\nlike the weather'}},
           {'ID':'new','ServiceID':'s','Slot':1,'NodeID':'n2','CreatedAt':'2026-03-01T11:59:00.123456789Z','DesiredState':'running',
            'Spec':{'ContainerSpec':{'Image':'busybox:latest'}},
            'Status':{'State':'preparing','Timestamp':'2026-03-01T11:58:50Z','PortStatus':{'Ports':[{'Protocol':'tcp','TargetPort':80,'PublishedPort':8080}]}}},
           {'ID':'ten','ServiceID':'s','Slot':10,'NodeID':'','CreatedAt':'2026-03-01T11:00:00Z','DesiredState':'running',
            'Spec':{'ContainerSpec':{'Image':'busybox:latest'}},
            'Status':{'State':'pending','Timestamp':'2026-03-01T11:00:00Z','Err':'no suitable node'}}]
          """);

  private static TaskTableFormatter.Options options(String format, boolean full) {
    Map<String, String> nodes = Map.of("n1", "worker0", "n2", "worker1", "", "");
    return new TaskTableFormatter.Options(
        format, full, id -> "web", id -> nodes.getOrDefault(id, id), NOW);
  }

  @Test
  void taskTableDoesNotCutOffAMemoryKill() {
    JsonNode tasks =
        json(
            """
            [{'ID':'t','CreatedAt':'2026-03-01T11:00:00Z','Status':{'Timestamp':'2026-03-01T11:00:00Z',
              'Err':'task: non-zero exit (137): OOM-killed (memory limit 1024 MiB)'}}]
            """);
    assertEquals(
        "\"OOM-killed (memory limit 1024 MiB)\"\n",
        TaskTableFormatter.render(tasks, options("{{.Error}}", false)));
  }

  @Test
  void taskTableIndentsOlderTasksOfTheSameReplica() {
    assertEquals(
        """
        ID        NAME        IMAGE            NODE      DESIRED STATE   CURRENT STATE                  ERROR                              PORTS
        new       web.1       busybox:latest   worker1   Running         Preparing about a minute ago                                      *:8080->80/tcp
        old        \\_ web.1   busybox:latest   worker0   Shutdown        Failed 31 seconds ago          "task: non-zero exit (1): it d…"   ~
        ten       web.10      busybox:latest             Running         Pending about an hour ago      "no suitable node"                 ~
        """
            .replace("~", ""),
        TaskTableFormatter.render(TASKS, options("", false)));
  }

  @Test
  void shutdownReasonAppearsOnlyInUntruncatedDefaultTable() {
    Iterable<JsonNode> tasks =
        json(
            """
            [{'ID':'old','ServiceID':'s1','Slot':1,'NodeID':'n1','DesiredState':'shutdown','Reason':'node drained: worker0',
              'Status':{'State':'shutdown','Timestamp':'2026-03-01T11:59:29Z'}},
             {'ID':'new','ServiceID':'s1','Slot':1,'NodeID':'n2','DesiredState':'running','Reason':'in place of another: node drained: worker0',
              'Status':{'State':'running','Timestamp':'2026-03-01T11:59:29Z'}}]
            """);
    assertEquals(
        1,
        TaskTableFormatter.render(tasks, options("", true))
            .lines()
            .filter(line -> line.contains("node drained: worker0"))
            .count());
    assertFalse(TaskTableFormatter.render(tasks, options("", false)).contains("drained"));
    assertFalse(
        TaskTableFormatter.render(tasks, options("{{.ID}} {{.Error}}", true)).contains("drained"));
  }

  @Test
  void untruncatedTableShowsThatATaskStartedWithoutItsVolume() {
    String reason = "node down: worker0; volume data stayed behind on node worker0";
    Iterable<JsonNode> tasks =
        json(
            """
            [{'ID':'new','ServiceID':'s1','Slot':1,'NodeID':'n2','DesiredState':'running','Reason':'%s',
              'Status':{'State':'running','Timestamp':'2026-03-01T11:59:29Z'}}]
            """
                .formatted(reason));

    assertTrue(TaskTableFormatter.render(tasks, options("", true)).contains(reason));
  }

  @Test
  void templateOutputDoesNotIndentOlderTasks() {
    assertEquals(
        "new web.1\nold web.1\nten web.10\n",
        TaskTableFormatter.render(TASKS, options("{{.ID}} {{.Name}}", true)));
  }

  @Test
  void prettyServicePageShowsSpecAndUpdateStatus() {
    JsonNode service =
        json(
            """
            {'ID':'s1','Spec':{'Name':'web','Labels':{'b':'2','a':''},'Mode':{'Replicated':{'Replicas':2}},
              'TaskTemplate':{'ContainerSpec':{'Image':'nginx','Args':['-g','x'],'Env':['A=b'],'Init':false},
                'Resources':{'Limits':{'NanoCPUs':500000000,'MemoryBytes':67108864,'Pids':9}},
                'Placement':{'Constraints':['node.role==worker'],'Preferences':[{'Spread':{'SpreadDescriptor':'node.labels.zone'}}]},
                'Networks':[{'Target':'net1'}]},
              'UpdateConfig':{'Parallelism':2,'Delay':1000000000,'FailureAction':'pause','Monitor':5000000000,'MaxFailureRatio':0,'Order':'stop-first'},
              'EndpointSpec':{'Mode':'vip'}},
             'UpdateStatus':{'State':'completed','StartedAt':'2026-03-01T11:00:00Z','CompletedAt':'2026-03-01T11:30:00Z','Message':'update completed'},
             'Endpoint':{'Ports':[{'PublishedPort':80,'TargetPort':80,'Protocol':'tcp','PublishMode':'ingress'}]}}
            """);
    String expected =
        """

        ID:		s1
        Name:		web
        Labels:
         a
         b=2
        Service Mode:	Replicated
         Replicas:	2
        UpdateStatus:
         State:		completed
         Started:	About an hour ago
         Completed:	30 minutes ago
         Message:	update completed
        Placement:
         Constraints:	[node.role==worker]
         Preferences:   [spread=node.labels.zone]
        UpdateConfig:
         Parallelism:	2
         Delay:		1s
         On failure:	pause
         Monitoring Period: 5s
         Max failure ratio: 0
         Update order:      stop-first
        ContainerSpec:
         Image:		nginx
         Args:		-g x
         Env:		A=b
         Init:		false
        Resources:
         Limits:
          CPU:		0.5
          Memory:	64MiB
          PIDs:		9
        Networks: overlay-net1 ~
        Endpoint Mode:	vip
        Ports:
         PublishedPort = 80
          Protocol = tcp
          TargetPort = 80
          PublishMode = ingress
        """
            .replace("~", "");
    assertEquals(expected, ServiceInspectFormatter.render(service, id -> "overlay-" + id, NOW));
  }

  @Test
  void prettyNodePageShowsStatusResourcesAndPlugins() {
    JsonNode node =
        json(
            """
            {'ID':'n1','CreatedAt':'2026-03-01T11:00:00.5Z','Spec':{'Labels':{'zone':'a'},'Availability':'active'},
             'Description':{'Hostname':'h','Platform':{'OS':'linux','Architecture':'x86_64'},
               'Resources':{'NanoCPUs':2000000000,'MemoryBytes':1073741824},
               'Engine':{'EngineVersion':'1','Plugins':[{'Type':'Volume','Name':'local'},{'Type':'Network','Name':'bridge'},{'Type':'Network','Name':'host'}]}},
             'Status':{'State':'ready','Addr':'10.0.0.1'},'ManagerStatus':{'Leader':true,'Reachability':'reachable','Addr':'10.0.0.1:2377'}}
            """);
    assertEquals(
        """
        ID:			n1
        Labels:
         - zone=a
        Hostname:              	h
        Joined at:             	2026-03-01 11:00:00.5 +0000 utc
        Status:
         State:			Ready
         Availability:         	Active
         Address:		10.0.0.1
        Manager Status:
         Address:		10.0.0.1:2377
         Raft Status:		Reachable
         Leader:		Yes
        Platform:
         Operating System:	linux
         Architecture:		x86_64
        Resources:
         CPUs:			2
         Memory:		1GiB
        Plugins:
         Network:		bridge, host
         Volume:		local
        Engine Version:		1
        """,
        NodeInspectFormatter.render(node));
  }
}
