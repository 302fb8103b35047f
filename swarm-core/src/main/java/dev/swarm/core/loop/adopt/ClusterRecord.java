package dev.swarm.core.loop.adopt;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The facts that {@code swarm adopt --cluster} cannot observe once it has changed the swarm. The
 * record holds no keys, tokens or secret data. Its component names are a stored format.
 *
 * @param stage one of the constants of this class
 * @param coordinator the ID of the manager on which the command runs
 * @param machines in the order of their conversion, so the first becomes the first Swarm manager
 * @param constraints by service ID, the constraints from before {@link ServicePins} changed them
 * @param unhealthy the IDs of the nodes and services that were already unhealthy at the start
 * @param previousSpecs by service ID, the JSON of the rollback spec from before that change
 */
public record ClusterRecord(
    String stage,
    String coordinator,
    List<Machine> machines,
    Map<String, List<String>> constraints,
    List<String> unhealthy,
    Map<String, String> previousSpecs) {
  public static final String ADOPTING = "adopting";
  public static final String ADOPTED = "adopted";
  public static final String REVERTING = "reverting";
  public static final String FINISHING = "finishing";
  public static final List<String> STAGES = List.of(ADOPTING, ADOPTED, REVERTING, FINISHING);

  public ClusterRecord {
    machines = List.copyOf(machines);
    constraints = Map.copyOf(constraints);
    unhealthy = List.copyOf(unhealthy);
    previousSpecs = Map.copyOf(previousSpecs);
  }

  public ClusterRecord(
      String stage,
      String coordinator,
      List<Machine> machines,
      Map<String, List<String>> constraints,
      List<String> unhealthy) {
    this(stage, coordinator, machines, constraints, unhealthy, Map.of());
  }

  /**
   * A machine that the adoption converts.
   *
   * @param id the node ID, or {@link #SPARE}
   * @param address the node's IP address, or the spare machine's SSH URL
   * @param manager whether the node was a manager at the start
   * @param active whether the node's availability was active at the start
   */
  public record Machine(
      String id, String hostname, String address, boolean manager, boolean active) {
    public static final String SPARE = "spare";

    public static Machine spare(String url) {
      return new Machine(SPARE, "", url, false, false);
    }

    public boolean isSpare() {
      return id.equals(SPARE);
    }

    public String name() {
      return isSpare() ? "the spare machine" : hostname.isEmpty() ? id : hostname;
    }
  }

  /** Returns the machine that takes over the state of Docker's last manager. */
  public Machine first() {
    return machines.getFirst();
  }

  public Optional<Machine> machine(String id) {
    return machines.stream().filter(machine -> machine.id().equals(id)).findFirst();
  }

  public boolean isAt(String other) {
    return stage.equals(other);
  }

  public ClusterRecord at(String next) {
    return new ClusterRecord(next, coordinator, machines, constraints, unhealthy, previousSpecs);
  }

  public ClusterRecord withMachines(List<Machine> others) {
    return new ClusterRecord(stage, coordinator, others, constraints, unhealthy, previousSpecs);
  }

  public ClusterRecord withConstraints(String serviceId, List<String> original) {
    Map<String, List<String>> all = new HashMap<>(constraints);
    all.put(serviceId, List.copyOf(original));
    return new ClusterRecord(stage, coordinator, machines, all, unhealthy, previousSpecs);
  }

  public ClusterRecord withPreviousSpec(String serviceId, String json) {
    Map<String, String> all = new HashMap<>(previousSpecs);
    all.put(serviceId, json);
    return new ClusterRecord(stage, coordinator, machines, constraints, unhealthy, all);
  }
}
