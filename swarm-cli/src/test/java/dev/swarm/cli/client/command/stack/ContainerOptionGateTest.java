package dev.swarm.cli.client.command.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.http.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ContainerOptionGateTest {
  private static final String PRIVILEGED = "{'dev.swarm.privileged':'true'}";
  private static final String SHM = "{'dev.swarm.shm-size':'1g'}";
  private static final String GLOBAL = ",'Mode':{'Global':{}}";
  private static final String ON_A =
      ",'TaskTemplate':{'Placement':{'Constraints':['node.labels.my.name==a']}}";

  private final ArrayNode nodes = Json.array();
  private final List<String> warnings = new ArrayList<>();
  private int level = 6;
  private boolean keysWereIgnored;

  private static ObjectNode json(String text) throws IOException {
    return (ObjectNode) Json.parse(text.replace('\'', '"'));
  }

  private void node(String name, String state, String privilege) throws IOException {
    nodes.add(
        json(
            ("{'Spec':{'Availability':'active','Labels':{'my.name':'%s'}},'Status':{'State':'%s'},"
                    + "'Description':{'Engine':{'Plugins':[{'Type':'Privilege','Name':'%s'}]}}}")
                .formatted(name, state, privilege)));
  }

  /** Returns the labels to deploy; {@code before} is empty for a new service. */
  private String deploy(String labels, String fields, String before) throws IOException {
    warnings.clear();
    ObjectNode spec = json("{'Name':'web','Labels':" + labels + fields + "}");
    Optional<JsonNode> existing =
        before.isEmpty() ? Optional.empty() : Optional.of(json("{'Labels':" + before + "}"));
    new ContainerOptionGate(
            () -> new ContainerOptionGate.Cluster(level, nodes, keysWereIgnored), warnings::add)
        .apply(spec, existing);
    return spec.path("Labels").toString().replace('"', '\'');
  }

  private void assertWarned(String text) {
    assertTrue(warnings.size() == 1 && warnings.getFirst().contains(text), warnings::toString);
  }

  @Test
  void keyThatNoNodeAllowsIsAWarningAndTheOthersApply() throws IOException {
    node("a", "ready", "devices");
    node("b", "down", "security-opt");

    assertEquals(
        "{'dev.swarm.devices':'/dev/a','dev.swarm.security-opt':'no-new-privileges'}",
        deploy(
            "{'dev.swarm.devices':'/dev/a',"
                + "'dev.swarm.security-opt':'no-new-privileges;seccomp=unconfined'}",
            "",
            ""));
    assertWarned("ignoring security_opt of service web: no available node");
  }

  @Test
  void nodeThatAllowsTheKeyMustMeetTheConstraints() throws IOException {
    node("a", "ready", "gpus");
    node("b", "ready", "privileged");

    assertEquals(PRIVILEGED, deploy(PRIVILEGED, "", ""));
    assertEquals("{}", deploy(PRIVILEGED, ON_A, ""));
  }

  @Test
  void globalServiceOrServiceWithDataNeedsAllOfItsNodes() throws IOException {
    node("a", "ready", "privileged");
    node("b", "ready", "gpus");
    String volume = ",'TaskTemplate':{'ContainerSpec':{'Mounts':[{'Type':'volume'}]}}";

    assertEquals("{}", deploy(PRIVILEGED, GLOBAL, ""));
    assertWarned("set --allow-privilege privileged on all of its nodes");
    assertEquals(PRIVILEGED, deploy(PRIVILEGED, GLOBAL + ON_A, ""));
    assertEquals("{}", deploy(PRIVILEGED, volume, "{}"));
    assertEquals(PRIVILEGED, deploy(PRIVILEGED, volume, ""));
  }

  @Test
  void serviceThatLimitsItsTasksPerNodeNeedsAllOfItsNodes() throws IOException {
    node("a", "ready", "privileged");
    node("b", "ready", "gpus");
    String hostPort = ",'EndpointSpec':{'Ports':[{'PublishMode':'host'}]}";

    assertEquals("{}", deploy(PRIVILEGED, ",'TaskTemplate':{'Placement':{'MaxReplicas':1}}", "{}"));
    assertEquals("{}", deploy(PRIVILEGED, hostPort, "{}"));
    assertEquals("{}", deploy(PRIVILEGED, hostPort + ",'Mode':{'Replicated':{'Replicas':2}}", ""));
    assertEquals(PRIVILEGED, deploy(PRIVILEGED, hostPort, ""));
  }

  @Test
  void onlyADeployThatDidNotFailShowsThatKeysWereApplied() throws IOException {
    assertTrue(
        ContainerOptionGate.isAcceptedDeploy(json("{'Cause':'deploy','Status':'submitted'}")));
    assertFalse(ContainerOptionGate.isAcceptedDeploy(json("{'Cause':'deploy','Status':'failed'}")));
    assertFalse(ContainerOptionGate.isAcceptedDeploy(json("{'Cause':'rollback'}")));
  }

  @Test
  void appliedKeyIsKeptWhileItsNodeIsDown() throws IOException {
    node("a", "down", "privileged");

    assertEquals(PRIVILEGED, deploy(PRIVILEGED, "", PRIVILEGED));
    assertEquals(List.of(), warnings);
  }

  @Test
  void keyThatAnEarlierDeployIgnoredIsDeferredUntilItChanges() throws IOException {
    String deferred = "{'dev.swarm.shm-size':'1g','dev.swarm.shm-size.deferred':'1g'}";
    keysWereIgnored = true;
    assertEquals(SHM, deploy(SHM, "", ""));
    assertEquals(deferred, deploy(SHM, "", "{}"));
    assertWarned("swarm service update --force web");

    keysWereIgnored = false;
    assertEquals(deferred, deploy(SHM, "", deferred));
    assertEquals(SHM.replace("1g", "2g"), deploy(SHM.replace("1g", "2g"), "", deferred));
    assertEquals(SHM, deploy(SHM, "", "{}"));
  }

  @Test
  void keysAreWarningsBelowTheirFeatureLevel() throws IOException {
    level = 5;

    assertEquals("{}", deploy(SHM, "", ""));
    assertWarned("ignoring shm_size of service web: it needs Swarm managers with feature level 6");
  }
}
