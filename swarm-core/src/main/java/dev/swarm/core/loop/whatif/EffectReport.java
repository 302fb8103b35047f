package dev.swarm.core.loop.whatif;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.Effect;
import dev.swarm.v1.Prediction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Collects the effects of a scenario. An effect that the swarm's work in progress has anyway counts
 * only if the scenario names its service or vacates its node.
 */
final class EffectReport {
  private final Snapshot before;
  private final Snapshot baseline;
  private final MountEffects mounts;
  private final MountEffects mountsAnyway;
  private final ImageEffects images;
  private final List<Effect> effects = new ArrayList<>();

  /** What happens to the copies that move or are replaced or deleted. */
  private final Map<Copy, List<Effect>> ofCopies = new HashMap<>();

  private record Copy(String name, String node) {
    static Copy of(Effect effect) {
      return new Copy(effect.getSubject(), effect.getFromNode());
    }
  }

  /**
   * The states that a report compares.
   *
   * @param baseline the state in which the swarm settles without the scenario
   * @param requested {@code before} with the scenario's own changes
   * @param after the state in which the swarm settles from {@code requested}
   */
  record States(Snapshot before, Snapshot baseline, Snapshot requested, Snapshot after) {}

  EffectReport(States states, Scenario scenario, Map<NodeId, Boolean> managers) {
    before = states.before();
    baseline = states.baseline();
    mounts = new MountEffects(before, states.after(), scenario.lost());
    mountsAnyway = new MountEffects(before, baseline, Set.of());
    images = new ImageEffects(before);
    effects.addAll(SiteEffects.between(baseline, states.after()));
    effects.addAll(ManagerEffects.between(before, states.after(), managers));
    addCopies(states, scenario);
  }

  private void addCopies(States states, Scenario scenario) {
    CopyEffects copies = new CopyEffects(before);
    Set<String> vacated =
        scenario.vacated().stream().map(before::nodeName).collect(Collectors.toSet());
    Set<Effect> anyway = Set.copyOf(copies.moves(baseline));
    List<Effect> all = new ArrayList<>(copies.ofRequest(states.requested()));
    all.addAll(copies.moves(states.after()));
    for (Effect effect : all) {
      ofCopies.computeIfAbsent(Copy.of(effect), _ -> new ArrayList<>()).add(effect);
      if (vacated.contains(effect.getFromNode()) || !anyway.contains(effect)) {
        effects.add(effect);
      }
    }
  }

  /**
   * Adds the effects on a slot's task and its data.
   *
   * @param named whether the scenario names the slot's service or vacates its node
   * @param reasons explains why a task cannot start or leave its node
   */
  void add(SlotOutcome slot, boolean named, Function<Task, String> reasons) {
    Optional<SlotOutcome> anyway =
        named ? Optional.empty() : Optional.of(new SlotOutcome(before, baseline, slot.key()));
    Optional<Effect> task = TaskEffects.of(slot);
    if (task.isPresent() && !task.equals(anyway.flatMap(TaskEffects::of))) {
      String reason = slot.stuckTask().map(stuck -> ": " + reasons.apply(stuck)).orElse("");
      effects.add(task.get().toBuilder().setText(task.get().getText() + reason).build());
      if (task.get().getKind() == Effect.Kind.TASK_MOVES) {
        effects.addAll(images.ofMove(slot));
      }
    }
    List<Effect> dataAnyway = anyway.map(mountsAnyway::of).orElse(List.of());
    for (Effect effect : mounts.of(slot)) {
      if (!dataAnyway.contains(effect) && !isExplained(effect)) {
        effects.add(effect);
      }
    }
  }

  /**
   * Whether the copy's own effect replaces what a task's mount suggests. A harmless effect hides a
   * harmful one only if the data arrives on the task's new node.
   */
  private boolean isExplained(Effect ofMount) {
    return ofCopies.getOrDefault(Copy.of(ofMount), List.of()).stream()
        .anyMatch(ofCopy ->
            ofCopy.getHarmful()
                || !ofMount.getHarmful()
                || ofCopy.getToNode().equals(ofMount.getToNode()));
  }

  void writeTo(Prediction.Builder prediction) {
    List<Effect> sorted = Effects.sorted(effects);
    int listed = Math.min(sorted.size(), Effects.LISTED_MAX);
    prediction.addAllEffects(sorted.subList(0, listed)).setUnlistedEffects(sorted.size() - listed);
  }
}
