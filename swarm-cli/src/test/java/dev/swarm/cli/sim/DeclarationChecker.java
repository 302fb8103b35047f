package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Operation;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that the copies of an application run what they declared, once their versions agree. */
record DeclarationChecker(Simulation simulation) {
  /** Describes the first deviation, or returns an empty string. */
  String missing() {
    List<SimApplicationEngine> copies =
        simulation.hosts().stream().flatMap(host -> host.application().stream()).toList();
    if (copies.stream().map(SimApplicationEngine::version).distinct().count() != 1) {
      return "";
    }
    long version = copies.getFirst().version();
    for (Map.Entry<String, List<Long>> declared : declaredPayloads(version).entrySet()) {
      List<Long> running =
          copies.stream()
              .flatMap(copy -> copy.running().stream())
              .filter(task -> task.getServiceAnnotations().getName().equals(declared.getKey()))
              .map(SimApplicationEngine::payload)
              .toList();
      if (!running.equals(declared.getValue())) {
        return "all copies have version %d, which declares %s, but they run %s"
            .formatted(version, declared, running);
      }
    }
    return "";
  }

  /** Returns each service's payload, once for each replica. */
  private Map<String, List<Long>> declaredPayloads(long version) {
    Map<String, List<Long>> payloads = new TreeMap<>();
    simulation
        .history()
        .operations()
        .filter(one -> one.is("client declare") && one.result() == Operation.Result.ACCEPTED)
        .map(one -> one.line().operands())
        .filter(operands -> Long.parseLong(operands.get(1)) == version)
        .forEach(
            operands ->
                payloads.put(
                    operands.getFirst(),
                    operands.size() > 2
                        ? Collections.nCopies(
                            Integer.parseInt(operands.get(3)), Long.parseLong(operands.get(2)))
                        : List.of()));
    return payloads;
  }
}
