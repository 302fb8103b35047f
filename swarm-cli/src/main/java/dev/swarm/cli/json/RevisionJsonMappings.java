package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import java.util.List;
import java.util.Locale;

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
          .build();

  public static final ProtobufJsonMapping FINISH =
      ProtobufJsonMapping.of(FinishRevisionRequest.getDefaultInstance())
          .required("Revision", "number")
          .required("Succeeded", "succeeded")
          .build();

  public static final ProtobufJsonMapping ROLLBACK =
      ProtobufJsonMapping.of(RollBackStackRequest.getDefaultInstance())
          .field("Revision", "number")
          .field("RerunJobs", "rerun_jobs")
          .build();

  private RevisionJsonMappings() {}

  public static ObjectNode write(ApplyDataResponse applied) {
    ObjectNode out = object().put("ID", applied.getId()).put("DataVersion", applied.getVersion());
    out.put("Action", word(applied.getAction()));
    strings(out, "Warnings", applied.getWarningsList());
    return pruned(out, applied.getPrunedList());
  }

  public static ObjectNode write(RotateDataResponse rotated) {
    ObjectNode out = object().put("ID", rotated.getId()).put("DataVersion", rotated.getVersion());
    out.put("Created", rotated.getCreated());
    services(out, rotated.getServicesList());
    strings(out, "Warnings", rotated.getWarningsList());
    return pruned(out, rotated.getPrunedList());
  }

  public static ObjectNode write(RecordRevisionResponse recorded) {
    return pruned(object().put("Revision", recorded.getNumber()), recorded.getPrunedList());
  }

  public static ObjectNode write(RollBackStackResponse rollback) {
    ObjectNode out = object().put("Revision", rollback.getRecorded());
    out.put("RestoredRevision", rollback.getRestored());
    services(out, rollback.getServicesList());
    strings(out, "Warnings", rollback.getWarningsList());
    return pruned(out, rollback.getPrunedList());
  }

  public static ObjectNode write(RevisionSummary revision) {
    ObjectNode out = object().put("Revision", revision.getNumber());
    out.put("CreatedAt", ApiTimeFormatter.rfc3339(revision.getCreatedAt()));
    out.put("Cause", word(revision.getCause()));
    if (revision.getRestored() != 0) {
      out.put("RestoredRevision", revision.getRestored());
    }
    out.put("Status", word(revision.getStatus())).put("Current", revision.getCurrent());
    out.put("Description", revision.getDescription());
    strings(out, "Changes", revision.getChangesList());
    ArrayNode services = out.putArray("Services");
    for (RevisionSummary.Service service : revision.getServicesList()) {
      ObjectNode each = services.addObject();
      each.put("Name", service.getName()).put("Image", service.getImage());
      strings(each, "Secrets", service.getSecretsList());
      strings(each, "Configs", service.getConfigsList());
    }
    return out;
  }

  private static void services(ObjectNode out, List<ServiceOutcome> outcomes) {
    ArrayNode services = out.putArray("Services");
    for (ServiceOutcome outcome : outcomes) {
      ObjectNode each = services.addObject().put("ID", outcome.getService().getId());
      each.put("Name", outcome.getService().getSpec().getAnnotations().getName());
      each.put("Action", word(outcome.getAction()));
      if (outcome.hasBefore()) {
        each.set("Before", ServiceJsonMappings.SERVICE.write(outcome.getBefore()));
      }
    }
  }

  private static ObjectNode pruned(ObjectNode out, List<PrunedVersion> versions) {
    ArrayNode pruned = out.putArray("Pruned");
    for (PrunedVersion version : versions) {
      pruned
          .addObject()
          .put("Kind", version.getKind() == DataKind.DATA_KIND_SECRET ? "secret" : "config")
          .put("Name", version.getName());
    }
    return out;
  }

  private static void strings(ObjectNode out, String field, List<String> values) {
    values.forEach(out.putArray(field)::add);
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
