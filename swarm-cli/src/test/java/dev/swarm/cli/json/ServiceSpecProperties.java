package dev.swarm.cli.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Descriptors.FieldDescriptor;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class ServiceSpecProperties {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final int NEWEST = 99;

  @Property(tries = 300)
  void serviceSpecSurvivesJsonRoundTrip(@ForAll long seed) throws JsonProcessingException {
    ServiceSpec spec = new RandomProtobufGenerator(seed, 0.6).serviceSpec();
    JsonValueWithPath json = throughText(ServiceJsonMappings.SERVICE_SPEC.write(spec));
    assertEquals(spec, ServiceJsonMappings.SERVICE_SPEC.read(json));
    assertEquals(List.of(), json.unknownFields());
  }

  @Property(tries = 50)
  void jsonIsUnchangedAfterParsingAndWritingAgain(@ForAll long seed)
      throws JsonProcessingException {
    JsonNode first =
        ServiceJsonMappings.SERVICE_SPEC.write(new RandomProtobufGenerator(seed, 1).serviceSpec());
    JsonValueWithPath again = throughText(first);
    assertEquals(
        MAPPER.writeValueAsString(first),
        MAPPER.writeValueAsString(
            ServiceJsonMappings.SERVICE_SPEC.write(ServiceJsonMappings.SERVICE_SPEC.read(again))));
  }

  /** A new protobuf field without a JSON mapping would be dropped silently. */
  @Example
  void everyContainerSpecFieldHasAJsonMapping() throws JsonProcessingException {
    ContainerSpec full = new RandomProtobufGenerator(1, 1).containerSpec();
    Set<String> lost = new TreeSet<>();
    for (FieldDescriptor field : ContainerSpec.getDescriptor().getFields()) {
      ContainerSpec without = full.toBuilder().clearField(field).build();
      if (ContainerJsonMappings.CONTAINER_SPEC
          .write(full)
          .equals(ContainerJsonMappings.CONTAINER_SPEC.write(without))) {
        lost.add(field.getName());
      }
    }
    assertEquals(Set.of("pull_options", "pidsLimit"), lost, "pidsLimit is among the resources");
  }

  @Example
  void registryCredentialsAreOmittedFromJson() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getTaskBuilder()
        .getContainerBuilder()
        .getPullOptionsBuilder()
        .setRegistryAuth("top-secret");
    JsonNode json = ServiceJsonMappings.SERVICE_SPEC.write(spec.build());
    assertEquals(-1, json.toString().indexOf("top-secret"));
    assertNotEquals("{}", json.toString());
  }

  private static JsonValueWithPath throughText(JsonNode json) throws JsonProcessingException {
    return JsonValueWithPath.body(MAPPER.readTree(MAPPER.writeValueAsString(json)), NEWEST);
  }
}
