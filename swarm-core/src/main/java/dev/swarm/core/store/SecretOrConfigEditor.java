package dev.swarm.core.store;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Payload;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.v1.DataVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Applies a batch of changes to the secrets or the configs, and to their name index. */
final class SecretOrConfigEditor<T extends Payload<T>> {
  private final Table.Builder<String, T> byId;
  private final UnaryOperator<Meta> touch;
  private final List<Changed<T>> changed = new ArrayList<>();
  private TakenNames names;

  SecretOrConfigEditor(Table<String, T> base, TakenNames names, UnaryOperator<Meta> touch) {
    byId = base.edit();
    this.names = names;
    this.touch = touch;
  }

  void restore(T stored) {
    byId.put(stored.id(), stored);
    names = names.after(null, stored);
  }

  void put(T payload) {
    T old = byId.get(payload.id());
    T made = payload.withMeta(touch.apply(old == null ? Meta.NONE : old.meta()));
    byId.put(made.id(), made);
    names = names.after(old, made);
    changed.add(new Changed<>(Optional.ofNullable(old), Optional.of(made)));
  }

  void setVersion(String id, DataVersion version) {
    T old = byId.get(id);
    if (old != null) {
      put(old.withDataVersion(version));
    }
  }

  void remove(String id) {
    T old = byId.remove(id);
    if (old != null) {
      names = names.after(old, null);
      changed.add(new Changed<>(Optional.of(old), Optional.empty()));
    }
  }

  Table<String, T> build() {
    return byId.build();
  }

  TakenNames names() {
    return names;
  }

  List<Changed<T>> changed() {
    return changed;
  }
}
