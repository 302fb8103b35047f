package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.node.client.Rollout;
import dev.swarm.node.client.SwarmClient;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Implements the deliberately injected bugs of declarations that {@link InjectedBug} lists. */
record ApplyBugInjector(Simulation simulation, SwarmClient swarm, ScriptLine line) {
  /** Returns the rollout of the declaration, or of what the bug does instead. */
  Rollout declare(Supplier<Rollout> sound) {
    String name = line.target();
    if ((simulation.hasBug(InjectedBug.APPLY_KEEPS_OLD_SECRET)
            || simulation.hasBug(InjectedBug.APPLY_REPEATS_OLD_ERROR))
        && isRepeated()
        && swarm.services().find(name).isPresent()) {
      return swarm.services().rollout(name);
    }
    Rollout rollout = sound.get();
    if (line.has("job") || rollout.id().isEmpty()) {
      return rollout;
    }
    if (simulation.hasBug(InjectedBug.APPLY_UNDOES_SCALING) && !rollout.isDeferred()) {
      return swarm.services().scale(name, Integer.parseInt(line.operands().get(3)));
    }
    if (simulation.hasBug(InjectedBug.APPLY_RESTARTS_TASKS) && !rollout.isDeferred()) {
      return swarm.services().restart(name);
    }
    if (simulation.hasBug(InjectedBug.OLDER_BUILD_ROTATES_SECRET)
        && !line.has("on")
        && hasNewerCopy()
        && line.has("secret")) {
      byte[] value = simulation.elapsed().toString().getBytes(StandardCharsets.UTF_8);
      var _ = swarm.secrets().rotate(name + "-secret", value, false);
    }
    return rollout;
  }

  private boolean hasNewerCopy() {
    return simulation.hosts().stream()
        .flatMap(host -> host.application().stream())
        .anyMatch(copy -> copy.version() > Long.parseLong(line.operands().get(1)));
  }

  private boolean isRepeated() {
    return simulation
        .history()
        .operations()
        .filter(one -> one.is("client declare") && one.hasEnded())
        .filter(one -> one.line().target().equals(line.target()))
        .reduce((_, last) -> last)
        .filter(last -> last.line().operands().equals(line.operands()))
        .isPresent();
  }
}
