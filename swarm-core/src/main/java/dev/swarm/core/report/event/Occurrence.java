package dev.swarm.core.report.event;

import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.HistoryEvent;
import docker.swarmkit.v1.Annotations;
import java.util.Locale;

/**
 * Something that has happened, before it is stored. Its text must be fit for a viewer.
 *
 * @param event has no ID, time or sequence yet
 * @param likeness equal for the occurrences of one kind, object and user that repeat each other
 * @param routine whether even the first repetition is folded
 */
record Occurrence(HistoryEvent event, String likeness, boolean routine) {
  /** Creates an occurrence that is repeated by one with the same message. */
  static Occurrence of(HistoryEvent.Builder event) {
    return new Occurrence(event.build(), event.getMessage(), false);
  }

  static HistoryEvent.Builder event(String kind, String object, String message) {
    return HistoryEvent.newBuilder()
        .setKind(kind)
        .setObject(object)
        .setMessage(message)
        .setCount(1);
  }

  /** Starts an event about an object that can belong to a stack. */
  static HistoryEvent.Builder event(String kind, String type, Annotations object, String message) {
    return event(kind, type + "/" + object.getName(), message).setStack(StackLabel.of(object));
  }

  /** Returns the stack of an object such as {@code service/web}; empty if it has none. */
  static String stackOf(String object, Snapshot state) {
    String name = object.substring(object.indexOf('/') + 1);
    if (!object.startsWith("service/")) {
      return object.startsWith("stack/") ? name : "";
    }
    return state
        .serviceNamed(name)
        .map(service -> StackLabel.of(service.spec().getAnnotations()))
        .orElse("");
  }

  /** Returns a constant's name as it appears in kinds and messages. */
  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
