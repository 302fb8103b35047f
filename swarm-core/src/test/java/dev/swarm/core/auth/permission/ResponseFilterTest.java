package dev.swarm.core.auth.permission;

import static dev.swarm.core.auth.permission.DeployerFixture.*;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.model.HealthCheckError;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.DrainStatus;
import dev.swarm.v1.GetCallerResponse;
import dev.swarm.v1.ImageReport;
import dev.swarm.v1.ListMovesResponse;
import dev.swarm.v1.ListRevisionsResponse;
import dev.swarm.v1.ListRunsResponse;
import dev.swarm.v1.ListStacksResponse;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.MaintenanceStatus;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.StateReport;
import dev.swarm.v1.StatsReport;
import docker.swarmkit.v1.GetNetworkResponse;
import docker.swarmkit.v1.GetVolumeResponse;
import docker.swarmkit.v1.ListClustersResponse;
import docker.swarmkit.v1.ListServiceStatusesResponse;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.WatchMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseFilterTest {
  private static final Principal VIEWER = new Principal("v", Role.VIEWER, List.of(), List.of());

  /** A new field fails this test until it is added here or to {@link VisibleFields}. */
  private static final String HIDDEN =
      """
      Annotations.indices CAConfig.external_cas CAConfig.signing_ca_cert CAConfig.signing_ca_key
      Certificate.csr Cluster.blacklisted_certificates Cluster.encryption_key_lamport_clock
      Cluster.former_heartbeat_period Cluster.generation Task.instance Task.volume_claims
      Task.keeps_anonymous_volumes Task.readiness_gate
      Task.owner_task_id JobStatus.skipped_node_ids ProjectState.replaced_versions
      Cluster.heartbeat_period_changed_at Cluster.index_offset Cluster.last_backup_at
      Cluster.maintenance Cluster.restored_at Cluster.token_offset
      Cluster.network_bootstrap_keys Cluster.unlock_keys ClusterSpec.acceptance_policy
      ConfigReference.runtime ConfigSpec.data ContainerSpec.args ContainerSpec.command
      ContainerSpec.privileges ContainerSpec.pull_options DataVersion.revoked_values
      Deployment.earlier Deployment.user Driver.options GenericRuntimeSpec.payload
      HealthConfig.test IssuanceStatus.err JobRun.generation JobRun.request_id JobStatus.schedule
      MaintenanceStatus.client_id
      MaintenanceStatus.wants_boot_id Mount.bind_options Mount.consistency Mount.image_options
      Mount.tmpfs_options Network.extra NetworkAttachment.driver_attachment_opts
      NetworkAttachmentConfig.driver_attachment_opts Node.attachment NodeDescription.boot_id
      NodeDescription.heap_bytes Object.extension Object.resource Object.volume RootCA.ca_cert_hash
      RootCA.ca_key RootCA.join_tokens RootCA.last_forced_rotation RootRotation.ca_key
      RootRotation.cross_signed_ca_cert SecretSpec.data ServiceProgress.failed_task_id
      Task.cluster_volumes TaskSpec.resource_references TaskStatus.applied_at TaskStatus.applied_by
      Task.blocks_outbound Task.log_limit_bytes VolumeCopy.last_write ProjectState.checkouts
      VolumeAccessMode.MountVolume.mount_flags VolumeInfo.volume_context
      VolumePublishStatus.publish_context
      ListVolumesResponse.destinations ListVolumesResponse.resolutions VolumeCopy.actions
      """;

  @Test
  void everyFieldOfAViewersResponsesIsKnownToBeVisibleOrHidden() {
    Set<String> hidden = new TreeSet<>();
    Set<Descriptor> seen = new HashSet<>();
    List.of(
            WatchMessage.getDescriptor(),
            ListClustersResponse.getDescriptor(),
            GetNetworkResponse.getDescriptor(),
            ListServiceStatusesResponse.getDescriptor(),
            DeployStatus.getDescriptor(),
            DrainStatus.getDescriptor(),
            GetCallerResponse.getDescriptor(),
            ImageReport.getDescriptor(),
            ListMovesResponse.getDescriptor(),
            ListRunsResponse.getDescriptor(),
            ListRevisionsResponse.getDescriptor(),
            ListStacksResponse.getDescriptor(),
            StateReport.getDescriptor(),
            ListVolumesResponse.getDescriptor(),
            GetVolumeResponse.getDescriptor(),
            MaintenanceStatus.getDescriptor(),
            Prediction.getDescriptor(),
            StatsReport.getDescriptor())
        .forEach(type -> collect(type, seen, hidden));
    assertEquals(
        String.join(" ", new TreeSet<>(List.of(HIDDEN.strip().split("\\s+")))),
        String.join(" ", hidden));
  }

  private static void collect(Descriptor type, Set<Descriptor> seen, Set<String> hidden) {
    for (FieldDescriptor field : seen.add(type) ? type.getFields() : List.<FieldDescriptor>of()) {
      if (!VisibleFields.LIST.has(field)) {
        hidden.add(FieldList.name(type) + "." + field.getName());
      } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField()) {
        collect(field.getMessageType(), seen, hidden);
      }
    }
  }

  private static WatchMessage events(String stack) {
    ServiceSpec spec =
        service(
            stack,
            stack + "_web",
            it ->
                it.getTaskBuilder()
                    .getContainerBuilder()
                    .addEnv("KEY=private=1")
                    .addArgs("private")
                    .getPullOptionsBuilder()
                    .setRegistryAuth("credentials"));
    WatchMessage.Builder events = WatchMessage.newBuilder();
    events
        .addEventsBuilder()
        .getOldObjectBuilder()
        .getServiceBuilder()
        .setSpec(spec)
        .setPreviousSpec(spec);
    events
        .addEventsBuilder()
        .getObjectBuilder()
        .getTaskBuilder()
        .setSpec(spec.getTask())
        .setServiceAnnotations(spec.getAnnotations())
        .getStatusBuilder()
        .setErr(HealthCheckError.of(1, "line\nprivate"));
    events
        .addEventsBuilder()
        .getObjectBuilder()
        .getConfigBuilder()
        .getSpecBuilder()
        .setAnnotations(named("conf", stack))
        .setData(ByteString.copyFromUtf8("private"));
    events
        .addEventsBuilder()
        .getObjectBuilder()
        .getClusterBuilder()
        .getRootCaBuilder()
        .getJoinTokensBuilder()
        .setManager("credentials");
    return events.build();
  }

  private static String seenBy(Principal user, Message response) {
    return new ResponseFilter(user, Snapshot.EMPTY).apply(Role.VIEWER, response).toString();
  }

  @Test
  void viewersAndOtherStacksDeployersSeeNamesButNoValues() {
    for (String seen : List.of(seenBy(VIEWER, events("shop")), seenBy(CI, events("bank")))) {
      assertFalse(seen.contains("private") || seen.contains("credentials"), seen);
      for (String shown : List.of("KEY=(hidden)", "nginx", StackLabel.KEY, "exited with code 1")) {
        assertTrue(seen.contains(shown), seen);
      }
    }
  }

  @Test
  void aDeployerSeesItsOwnStackWholeButNoCredentials() {
    String seen = seenBy(CI, events("shop"));
    assertEquals(
        events("shop").toString().split("private", -1).length, seen.split("private", -1).length);
    assertFalse(seen.contains("credentials"), seen);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "expanding env \"private{{.X}}\" failed: template parsing error",
        "failed to expand templated config c: function \"private\" not defined",
        "invalid environment variable for a process (expected NAME=VALUE): 1=private",
        "dockerexec: unhealthy container: the last health check failed: private",
        "starting container failed: OCI runtime create failed: exec: \"db -pprivate\": not found",
        "executable file not found in PATH: private",
        "failed to initialize logging driver: token private",
        "private: thrown by an embedded task\nprivate"
      })
  void aTaskErrorInsideAnotherMessageLosesWhatItQuotes(String error) {
    DeployStatus.Builder status = DeployStatus.newBuilder();
    for (String message :
        List.of(
            "the deploy failed: task web.1 on node a: %s",
            "task web.1: task: non-zero exit (1)\ntask web.2: %s",
            "canary web.1 on node a: %s",
            "web.1 failed on a: %s",
            "stopped; the new task is not running yet: %s",
            "waiting to retry a replacement that ended: %s",
            "service web is in a crash loop, with 0 of 1 tasks running (%s)")) {
      status.getDeploymentBuilder().addWarnings(message.formatted(error));
    }
    status.addServicesBuilder().addReplicasBuilder().setError(error);
    String seen = seenBy(VIEWER, status.build());
    assertTrue(seen.contains("the deploy failed") && !seen.contains("private"), seen);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "task: non-zero exit (137): OOM-killed (memory limit 64 MiB)",
        "No such image: nginx:none",
        "no suitable node (insufficient resources on 2 nodes)",
        "the task did not finish: its host shut down"
      })
  void aKnownErrorStaysWhole(String error) {
    String message = "1 of 1 task failed: task web.1 on node a: " + error;
    assertEquals(error, VisibleErrors.ofTask(error));
    assertEquals(message, ResponseFilter.text(message));
  }

  @Test
  void theDigestsOfAPushedImagesContentAreShortened() {
    String hidden = "sha256:" + "ab".repeat(32);
    String shown = "sha256:" + "cd".repeat(32);
    ImageReport.Builder report =
        ImageReport.newBuilder().addWarnings("cannot extract layer " + hidden);
    report.addImagesBuilder().setId(hidden).addNames("127.0.0.1:40000/pushed.swarm/web@" + hidden);
    report.addImagesBuilder().setId(hidden);
    report.addImagesBuilder().setId(shown).addNames("nginx:1");
    String seen = seenBy(CI, report.build());
    assertFalse(seen.contains("ab".repeat(7)), seen);
    assertTrue(seen.contains("pushed.swarm/web@sha256:abababababab") && seen.contains(shown), seen);
    assertEquals(
        "No such image: sha256:abababababab", VisibleErrors.ofTask("No such image: " + hidden));
  }
}
