package dev.swarm.cli.e2e.differential.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Steps that read an object at a path, edit its spec and submit it. The object may not exist. */
final class Updates {
  private Updates() {}

  static Step of(String description, String path, Consumer<ObjectNode> edit) {
    return withSide(description, path, (_, spec) -> edit.accept(spec));
  }

  /** For an edit that needs the IDs of other objects. */
  static Step withSide(String description, String path, BiConsumer<ApiSide, ObjectNode> edit) {
    return new Step(
        "update " + path + ": " + description,
        side -> {
          ObjectNode object = read(side, path);
          edit.accept(side, object.withObject("/Spec"));
          return submit(side, path, object, "");
        });
  }

  /** Sends the same request twice, as after a lost response. */
  static Step repeated(String description, String path, Consumer<ObjectNode> edit) {
    return new Step(
        "update " + path + " twice: " + description,
        side -> {
          ObjectNode object = read(side, path);
          edit.accept(object.withObject("/Spec"));
          var _ = submit(side, path, object, "");
          return submit(side, path, object, "");
        });
  }

  static Step stale(String path) {
    return new Step(
        "update " + path + " with an old version",
        side -> {
          ObjectNode object = read(side, path);
          object.withObject("/Version").put("Index", 1);
          return submit(side, path, object, "");
        });
  }

  static Step rollback(String path) {
    return new Step(
        "roll back " + path, side -> submit(side, path, read(side, path), "&rollback=previous"));
  }

  private static ObjectNode read(ApiSide side, String path) {
    return (ObjectNode) side.find(path).orElseGet(JsonNodeFactory.instance::objectNode);
  }

  private static Outcome submit(ApiSide side, String path, ObjectNode object, String parameters) {
    long version = object.at("/Version/Index").asLong();
    return side.post(path + "/update?version=" + version + parameters, object.withObject("/Spec"));
  }
}
