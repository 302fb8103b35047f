package dev.swarm.cli.json.diff;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.cli.json.diff.ServiceSpecDiff.FieldChange;
import dev.swarm.core.model.spec.HiddenValues;
import dev.swarm.core.operation.deploy.StackNamespace;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists the changed fields of a service as JSON, and marks those with {@link HiddenValues}. */
public final class ChangedFieldsReport {
  private static final String IMAGE = "TaskTemplate.ContainerSpec.Image";

  private ChangedFieldsReport() {}

  /** Compares two specs. {@code before} is empty for a new service. */
  public static ArrayNode between(Optional<ServiceSpec> before, ServiceSpec after) {
    List<FieldChange> changes =
        ServiceSpecDiff.between(
                before
                    .<JsonNode>map(ServiceJsonMappings.SERVICE_SPEC::write)
                    .orElse(MissingNode.getInstance()),
                ServiceJsonMappings.SERVICE_SPEC.write(after))
            .fields();
    ArrayNode fields = JsonNodeFactory.instance.arrayNode();
    changes.stream()
        .filter(each -> isShown(each, changes))
        .forEach(field -> addField(fields, field));
    return fields;
  }

  /** Omits the fields that only repeat the stack's name or another changed field. */
  private static boolean isShown(FieldChange field, List<FieldChange> all) {
    String path = field.path();
    if (path.endsWith("Labels[" + StackNamespace.IMAGE_LABEL + "]")) {
      // The label is empty for a service without a container.
      return !field.after().asText().isEmpty()
          && all.stream().noneMatch(other -> other.path().equals(IMAGE));
    }
    if (path.endsWith("].SecretID") || path.endsWith("].ConfigID")) {
      String name = path.substring(0, path.length() - "ID".length()) + "Name";
      return all.stream().noneMatch(other -> other.path().equals(name));
    }
    return !path.endsWith("Labels[" + StackNamespace.LABEL + "]");
  }

  private static void addField(ArrayNode fields, FieldChange change) {
    String action =
        change.before().isMissingNode()
            ? "add"
            : change.after().isMissingNode() ? "remove" : "change";
    ObjectNode field = fields.addObject().put("Path", change.path()).put("Action", action);
    if (isHidden(change)) {
      field.put("Hidden", true);
      return;
    }
    if (!change.before().isMissingNode()) {
      field.set("Before", change.before());
    }
    if (!change.after().isMissingNode()) {
      field.set("After", change.after());
    }
  }

  private static boolean isHidden(FieldChange change) {
    return Stream.of(change.before(), change.after())
        .map(value -> value.isArray() ? value.path(0) : value)
        .anyMatch(value -> HiddenValues.hasPlaceholder(value.asText()));
  }
}
