package dev.swarm.cli.json;

import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.PrunedVersion;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RecordRevisionResponse;
import dev.swarm.v1.RevisionSummary;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.v1.RotateDataResponse;
import dev.swarm.v1.ServiceOutcome;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;

/** JSON mappings for stack revisions and for the versions of secrets and configs. */
public final class RevisionJsonMappings {
  public static final ProtobufJsonMapping ROTATE =
      ProtobufJsonMapping.of(RotateDataRequest.getDefaultInstance())
          .field("Data", "data")
          .field("RerunJobs", "rerun_jobs")
          .build();

  public static final ProtobufJsonMapping RECORD =
      ProtobufJsonMapping.of(RecordRevisionRequest.getDefaultInstance())
          .field("Cause", "cause")
          .field("CompletedOnly", "completed_only")
          .build();

  public static final ProtobufJsonMapping FINISH =
      ProtobufJsonMapping.of(FinishRevisionRequest.getDefaultInstance())
          .required("Revision", "number")
          .required("Succeeded", "succeeded")
          .field("Interruption", "interruption")
          .build();

  public static final ProtobufJsonMapping ROLLBACK =
      ProtobufJsonMapping.of(RollBackStackRequest.getDefaultInstance())
          .field("Revision", "number")
          .field("RerunJobs", "rerun_jobs")
          .field("Timeout", "timeout")
          .build();

  private static final ProtobufJsonMapping PRUNED =
      ProtobufJsonMapping.of(PrunedVersion.getDefaultInstance())
          .always("Kind", "kind", EnumJsonConverter.without("data_kind_", DataKind.getDescriptor()))
          .always("Name", "name")
          .build();

  private static final ProtobufJsonMapping NAMED_SPEC =
      ProtobufJsonMapping.of(ServiceSpec.getDefaultInstance())
          .inline(
              "annotations",
              ProtobufJsonMapping.of(Annotations.getDefaultInstance())
                  .always("Name", "name")
                  .build())
          .build();

  private static final ProtobufJsonMapping OUTCOME =
      ProtobufJsonMapping.of(ServiceOutcome.getDefaultInstance())
          .inline(
              "service",
              ProtobufJsonMapping.of(Service.getDefaultInstance())
                  .always("ID", "id")
                  .inline("spec", NAMED_SPEC)
                  .build())
          .always("Action", "action")
          .field("Before", "before", ServiceJsonMappings.SERVICE)
          .build();

  public static final ProtobufJsonMapping APPLIED =
      ProtobufJsonMapping.of(ApplyDataResponse.getDefaultInstance())
          .always("ID", "id")
          .always("DataVersion", "version")
          .always("Action", "action")
          .always("Warnings", "warnings")
          .always("Pruned", "pruned", PRUNED)
          .build();

  public static final ProtobufJsonMapping ROTATED =
      ProtobufJsonMapping.of(RotateDataResponse.getDefaultInstance())
          .always("ID", "id")
          .always("DataVersion", "version")
          .always("Created", "created")
          .always("Services", "services", OUTCOME)
          .always("Warnings", "warnings")
          .always("Pruned", "pruned", PRUNED)
          .build();

  public static final ProtobufJsonMapping RECORDED =
      ProtobufJsonMapping.of(RecordRevisionResponse.getDefaultInstance())
          .always("Revision", "number")
          .always("Pruned", "pruned", PRUNED)
          .build();

  public static final ProtobufJsonMapping ROLLED_BACK =
      ProtobufJsonMapping.of(RollBackStackResponse.getDefaultInstance())
          .always("Revision", "recorded")
          .always("RestoredRevision", "restored")
          .field("DeployID", "deploy_id")
          .always("Services", "services", OUTCOME)
          .always("Warnings", "warnings")
          .always("Pruned", "pruned", PRUNED)
          .build();

  public static final ProtobufJsonMapping SUMMARY =
      ProtobufJsonMapping.of(RevisionSummary.getDefaultInstance())
          .always("Revision", "number")
          .always("CreatedAt", "created_at")
          .always("Cause", "cause")
          .field("RestoredRevision", "restored")
          .always("Status", "status")
          .field("Interruption", "interruption")
          .always("Current", "current")
          .always("Description", "description")
          .field("User", "user")
          .always("Changes", "changes")
          .always(
              "Services",
              "services",
              ProtobufJsonMapping.of(RevisionSummary.Service.getDefaultInstance())
                  .always("Name", "name")
                  .always("Image", "image")
                  .always("Secrets", "secrets")
                  .always("Configs", "configs")
                  .field("Differences", "differences")
                  .build())
          .build();

  private RevisionJsonMappings() {}
}
