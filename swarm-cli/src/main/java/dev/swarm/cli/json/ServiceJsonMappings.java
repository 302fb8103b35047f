package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import dev.swarm.core.model.spec.Defaults;
import dev.swarm.v1.Canary;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.EndpointSpec;
import docker.swarmkit.v1.GlobalJob;
import docker.swarmkit.v1.GlobalService;
import docker.swarmkit.v1.JobStatus;
import docker.swarmkit.v1.ListServiceStatusesResponse.ServiceStatus;
import docker.swarmkit.v1.ReplicatedJob;
import docker.swarmkit.v1.ReplicatedService;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateConfig;
import docker.swarmkit.v1.UpdateStatus;

/** JSON mappings for services and their specs in the Engine API. */
public final class ServiceJsonMappings {
  private static final ProtobufJsonMapping REPLICATED =
      ProtobufJsonMapping.of(ReplicatedService.getDefaultInstance())
          .check((in, into) -> ((ReplicatedService.Builder) into).setReplicas(Defaults.REPLICAS))
          .always("Replicas", "replicas")
          .build();

  private static final ProtobufJsonMapping REPLICATED_JOB =
      ProtobufJsonMapping.of(ReplicatedJob.getDefaultInstance())
          .check((in, into) -> ((ReplicatedJob.Builder) into).setMaxConcurrent(1))
          .always("MaxConcurrent", "max_concurrent")
          .check((in, into) -> {
            var job = (ReplicatedJob.Builder) into;
            job.setTotalCompletions(job.getMaxConcurrent());
          })
          .always("TotalCompletions", "total_completions")
          .build();

  private static final ProtobufJsonMapping MODE =
      ProtobufJsonMapping.of(ServiceSpec.getDefaultInstance())
          .field("Replicated", "replicated", REPLICATED)
          .field(
              "Global",
              "global",
              ProtobufJsonMapping.of(GlobalService.getDefaultInstance()).build())
          .field("ReplicatedJob", "replicated_job", REPLICATED_JOB)
          .since(41)
          .field(
              "GlobalJob",
              "global_job",
              ProtobufJsonMapping.of(GlobalJob.getDefaultInstance()).build())
          .since(41)
          .build();

  private static final ProtobufJsonMapping UPDATE_CONFIG =
      ProtobufJsonMapping.of(UpdateConfig.getDefaultInstance())
          .always("Parallelism", "parallelism")
          .field("Delay", "delay")
          .always("FailureAction", "failure_action")
          .field("Monitor", "monitor")
          .always("MaxFailureRatio", "max_failure_ratio")
          .always("Order", "order")
          .build();

  private static final ProtobufJsonMapping ENDPOINT_SPEC =
      ProtobufJsonMapping.of(EndpointSpec.getDefaultInstance())
          .always("Mode", "mode")
          .field("Ports", "ports", CommonJsonMappings.PORT)
          .build();

  public static final ProtobufJsonMapping SERVICE_SPEC =
      ProtobufJsonMapping.of(ServiceSpec.getDefaultInstance())
          .inline("annotations", CommonJsonMappings.ANNOTATIONS)
          .always("TaskTemplate", "task", TaskJsonMappings.TASK_SPEC)
          .check((in, into) -> {
            if (!((ServiceSpec.Builder) into).hasTask()) {
              throw in.bad("TaskTemplate", "must be set");
            }
          })
          .group("Mode", MODE)
          .check(ServiceJsonMappings::oneReplicaByDefault)
          .field("UpdateConfig", "update", UPDATE_CONFIG)
          .field("RollbackConfig", "rollback", UPDATE_CONFIG)
          .member(new LegacyNetworks())
          .field("EndpointSpec", "endpoint", ENDPOINT_SPEC)
          .build();

  private static final ProtobufJsonCache CACHED_SPEC = new ProtobufJsonCache(SERVICE_SPEC);

  private static final ProtobufJsonMapping ENDPOINT =
      ProtobufJsonMapping.of(Endpoint.getDefaultInstance())
          .orEmpty("Spec", "spec", ENDPOINT_SPEC)
          .field("Ports", "ports", CommonJsonMappings.PORT)
          .field(
              "VirtualIPs",
              "virtual_ips",
              ProtobufJsonMapping.of(Endpoint.VirtualIP.getDefaultInstance())
                  .field("NetworkID", "network_id")
                  .field("Addr", "addr")
                  .build())
          .build();

  private static final ProtobufJsonMapping UPDATE_STATUS =
      ProtobufJsonMapping.of(UpdateStatus.getDefaultInstance())
          .field(
              "State",
              "state",
              EnumJsonConverter.withUnderscores(UpdateStatus.UpdateState.getDescriptor()))
          .field("StartedAt", "started_at")
          .field("CompletedAt", "completed_at")
          .field("Canary", "canary", ProtobufJsonMapping.conventional(Canary.getDefaultInstance()))
          .field("CanaryFailure", "canary_failure")
          .field("PausedOnRequest", "paused_on_request")
          .field("Message", "message")
          .build();

  private static final ProtobufJsonMapping JOB_STATUS =
      ProtobufJsonMapping.of(JobStatus.getDefaultInstance())
          .always("JobIteration", "job_iteration", CommonJsonMappings.VERSION)
          .always("LastExecution", "last_execution")
          .build();

  public static final ProtobufJsonMapping SERVICE =
      ProtobufJsonMapping.of(Service.getDefaultInstance())
          .always("ID", "id")
          .inline("meta", CommonJsonMappings.META)
          .always("Spec", "spec", CACHED_SPEC)
          .field("PreviousSpec", "previous_spec", CACHED_SPEC)
          .orEmpty("Endpoint", "endpoint", ENDPOINT)
          .field("UpdateStatus", "update_status", UPDATE_STATUS)
          .field("JobStatus", "job_status", JOB_STATUS)
          .build();

  /** Counts of tasks, for lists with {@code status=true}. */
  public static final ProtobufJsonMapping SERVICE_STATUS =
      ProtobufJsonMapping.of(ServiceStatus.getDefaultInstance())
          .always("RunningTasks", "running_tasks")
          .always("DesiredTasks", "desired_tasks")
          .always("CompletedTasks", "completed_tasks")
          .build();

  private ServiceJsonMappings() {}

  private static void oneReplicaByDefault(JsonValueWithPath.Members in, Message.Builder into) {
    var spec = (ServiceSpec.Builder) into;
    if (spec.getModeCase() == ServiceSpec.ModeCase.MODE_NOT_SET
        && !in.parent().reading().isEdited()) {
      spec.setReplicated(ReplicatedService.newBuilder().setReplicas(Defaults.REPLICAS));
    }
  }

  /** Maps a service's {@code Networks} field, deprecated in API 1.44, into the task template. */
  private static final class LegacyNetworks implements ProtobufJsonMapping.FieldRule {
    @Override
    public void read(JsonValueWithPath.Members in, Message.Builder into) {
      TaskSpec.Builder task = ((ServiceSpec.Builder) into).getTaskBuilder();
      var networks = in.get("Networks");
      if (in.parent().reading().apiMinor() < 44 && task.getNetworksCount() == 0) {
        networks.ifPresent(list ->
            task.setField(
                task.getDescriptorForType().findFieldByName("networks"),
                list.elements().stream()
                    .filter(network -> !network.isNull())
                    .map(TaskJsonMappings.NETWORK_TARGET::read)
                    .toList()));
      }
    }

    @Override
    @SuppressWarnings("deprecation")
    public void write(Message from, ObjectNode out) {
      var spec = (ServiceSpec) from;
      if (spec.getTask().getNetworksCount() == 0 && spec.getNetworksCount() > 0) {
        var networks = out.withObject("/TaskTemplate").putArray("Networks");
        spec.getNetworksList().forEach(n -> networks.add(TaskJsonMappings.NETWORK_TARGET.write(n)));
      }
    }
  }
}
