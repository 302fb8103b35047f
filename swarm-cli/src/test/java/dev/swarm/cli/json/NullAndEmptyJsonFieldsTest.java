package dev.swarm.cli.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import dev.swarm.testing.TestSuite;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.SecretSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Tests that every request field is parsed as by Docker's JSON decoder: null and an empty list mean
 * absent, an empty object means defaults, and a value of the wrong type is rejected.
 */
class NullAndEmptyJsonFieldsTest {
  private static final int SEEDS = TestSuite.FULL ? 12 : 4;
  private static final JsonNodeFactory MAKE = JsonNodeFactory.instance;

  private static final Set<String> MAPS =
      Set.of("Labels", "Options", "DriverOpts", "Sysctls", "AuxiliaryAddresses");

  /** Objects that must not be empty, as in Docker Engine. */
  private static final Set<String> NOT_EMPTY =
      Set.of("TaskTemplate", "ProcessSpec", "CredentialSpec");

  private record Body(ProtobufJsonMapping shape, ObjectNode json) {
    Body changed(FieldLocation fieldLocation, Consumer<ObjectNode> change) {
      ObjectNode copy = json.deepCopy();
      change.accept((ObjectNode) copy.at(fieldLocation.parent()));
      return new Body(shape, copy);
    }

    Object read() {
      try {
        return shape.read(JsonValueWithPath.body(json, 99));
      } catch (InvalidJsonException e) {
        return String.valueOf(e.getMessage());
      }
    }

    String refused() {
      return read() instanceof String why ? why : "";
    }
  }

  /**
   * One field of a JSON request body, with its location.
   *
   * @param parent the JSON pointer of the enclosing object
   * @param inMap whether that object has arbitrary keys
   */
  private record FieldLocation(String parent, String name, JsonNode value, boolean inMap) {
    @Override
    public String toString() {
      return parent + "/" + name;
    }
  }

  private static List<Body> bodies() {
    List<Body> bodies = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      RandomProtobufGenerator random = new RandomProtobufGenerator(seed, 1);
      bodies.add(body(ServiceJsonMappings.SERVICE_SPEC, random.serviceSpec()));
      bodies.add(body(NodeJsonMappings.NODE_SPEC, random.message(NodeSpec.getDefaultInstance())));
      bodies.add(
          body(ClusterJsonMappings.CLUSTER_SPEC, random.message(ClusterSpec.getDefaultInstance())));
      bodies.add(
          body(
              SecretAndConfigJsonMappings.SECRET_SPEC,
              random.message(SecretSpec.getDefaultInstance())));
      bodies.add(
          body(
              SecretAndConfigJsonMappings.CONFIG_SPEC,
              random.message(ConfigSpec.getDefaultInstance())));
      bodies.add(
          body(NetworkJsonMappings.CREATE, random.message(NetworkSpec.getDefaultInstance())));
    }
    return bodies;
  }

  private static Body body(ProtobufJsonMapping protobufJsonMapping, Message full) {
    Body body = new Body(protobufJsonMapping, protobufJsonMapping.write(full));
    assertEquals("", body.refused());
    return body;
  }

  private static List<FieldLocation> fieldLocations(JsonNode at, String pointer, boolean inMap) {
    List<FieldLocation> places = new ArrayList<>();
    if (at instanceof ArrayNode list) {
      for (int i = 0; i < list.size(); i++) {
        places.addAll(fieldLocations(list.get(i), pointer + "/" + i, false));
      }
    }
    if (at instanceof ObjectNode object) {
      object
          .properties()
          .forEach(field -> {
            String name = field.getKey();
            places.add(new FieldLocation(pointer, name, field.getValue(), inMap));
            if (!inMap) {
              boolean map = MAPS.contains(name) && field.getValue().isObject();
              places.addAll(fieldLocations(field.getValue(), pointer + "/" + name, map));
            }
          });
    }
    return places;
  }

  private interface FieldCheck {
    void check(Body body, FieldLocation fieldLocation);
  }

  private static void forEveryField(FieldCheck fieldCheck) {
    for (Body body : bodies()) {
      for (FieldLocation fieldLocation : fieldLocations(body.json(), "", false)) {
        fieldCheck.check(body, fieldLocation);
      }
    }
  }

  @Test
  void nullFieldIsTreatedAsAbsent() {
    Set<String> seen = new TreeSet<>();
    forEveryField((body, fieldLocation) -> {
      seen.add(fieldLocation.name());
      Body none = body.changed(fieldLocation, in -> in.putNull(fieldLocation.name()));
      Body wanted =
          fieldLocation.inMap()
              ? body.changed(fieldLocation, in -> in.put(fieldLocation.name(), ""))
              : body.changed(fieldLocation, in -> in.remove(fieldLocation.name()));
      assertEquals(wanted.read(), none.read(), fieldLocation::toString);
    });
    assertTrue(seen.size() > 100, "fields: " + seen.size());
  }

  @Test
  void emptyListIsTreatedAsAbsent() {
    forEveryField((body, fieldLocation) -> {
      if (fieldLocation.value().isArray()) {
        Object without = body.changed(fieldLocation, in -> in.remove(fieldLocation.name())).read();
        Body empty = body.changed(fieldLocation, in -> in.putArray(fieldLocation.name()));
        Body nothing =
            body.changed(fieldLocation, in -> in.putArray(fieldLocation.name()).addNull());
        assertEquals(without, empty.read(), fieldLocation::toString);
        assertEquals(without, nothing.read(), fieldLocation::toString);
      }
    });
  }

  @Test
  void emptyJsonObjectIsAcceptedAsAFieldValue() {
    forEveryField((body, fieldLocation) -> {
      if (fieldLocation.value().isObject() && !NOT_EMPTY.contains(fieldLocation.name())) {
        Body empty =
            body.changed(
                fieldLocation,
                in -> {
                  in.putObject(fieldLocation.name());
                  in.remove("SwapBytes"); // requires a memory limit
                });
        assertEquals("", empty.refused(), fieldLocation::toString);
      }
    });
  }

  @Test
  void wrongValueTypeIsRejectedWithTheFieldName() {
    forEveryField((body, fieldLocation) -> {
      for (JsonNode wrong : others(fieldLocation.value())) {
        Body changed = body.changed(fieldLocation, in -> in.set(fieldLocation.name(), wrong));
        String why = changed.refused();
        assertTrue(
            why.contains(fieldLocation.name()), () -> fieldLocation + " = " + wrong + ": " + why);
      }
    });
  }

  private static List<JsonNode> others(JsonNode value) {
    List<JsonNode> others = new ArrayList<>();
    if (!value.isTextual()) {
      others.add(MAKE.textNode("7"));
    }
    if (!value.isNumber()) {
      others.add(MAKE.numberNode(7));
    }
    if (!value.isBoolean()) {
      others.add(MAKE.booleanNode(true));
    }
    if (!value.isArray()) {
      others.add(MAKE.arrayNode());
    }
    if (!value.isObject()) {
      others.add(MAKE.objectNode());
    }
    return value.isNull() ? List.of() : others;
  }
}
