package dev.swarm.cli.node.engineapi.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.ObjectNode;
import docker.swarmkit.v1.Annotations;
import org.junit.jupiter.api.Test;

class JsonCacheTest {
  private final JsonMapping plain = CommonJsonMappings.ANNOTATIONS;
  private final JsonMapping remembered = plain.cached();

  @Test
  void modifyingReturnedJsonDoesNotAffectTheCache() {
    Annotations web = Annotations.newBuilder().setName("web").putLabels("a", "b").build();
    ObjectNode first = remembered.write(web);
    first.remove("Name");
    first.withObject("/Labels").put("a", "changed");

    assertEquals(plain.write(web).toString(), remembered.write(web).toString());
  }
}
