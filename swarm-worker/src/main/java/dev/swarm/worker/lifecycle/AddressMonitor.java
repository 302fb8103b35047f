package dev.swarm.worker.lifecycle;

import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.network.view.AddressOrigin;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.worker.identity.NodeDirectory.State;
import dev.swarm.worker.lifecycle.address.NodeAddresses;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares a node's advertise and data path addresses with those that its machine has now. */
final class AddressMonitor {
  private final Map<String, List<IpAddress>> host;

  /** {@code host} maps each interface's name to its addresses. */
  AddressMonitor(Map<String, List<IpAddress>> host) {
    this.host = host;
  }

  static AddressMonitor now() {
    return new AddressMonitor(NodeAddresses.byInterface());
  }

  /**
   * Records the origins of addresses that a user has just chosen.
   *
   * @param advertise the requested text, such as an interface; empty for detection
   * @param dataPath the requested text; empty for the advertise address
   */
  State chosen(State state, String advertise, String dataPath) {
    // A listen address that is not a wildcard is the default advertise address.
    boolean listens =
        IpAddress.parse(hostOf(state.listen())).equals(IpAddress.parse(hostOf(state.advertise())));
    State known = changed(state, advertise, dataPath);
    return advertise.isEmpty() ? learn(known, hostOf(state.advertise()), !listens) : known;
  }

  /** Like {@link #chosen}, but an empty text keeps the address's origin. */
  State changed(State state, String advertise, String dataPath) {
    State known =
        dataPath.isEmpty()
            ? state
            : learn(state, state.dataPath(), NodeAddresses.namesInterface(dataPath));
    return completed(
        advertise.isEmpty()
            ? known
            : learn(known, hostOf(state.advertise()), NodeAddresses.namesInterface(advertise)));
  }

  /**
   * Records the origins of addresses from Docker Engine, which does not store how they were chosen.
   * An interface's only address follows that interface; a further address may be a floating one.
   */
  State adopted(State state) {
    Map<IpAddress, AddressOrigin> origins = new HashMap<>(completed(state).origins());
    origins.replaceAll((address, origin) ->
        new AddressOrigin(
            origin.device(),
            origin.follows() || origin.successor(address, host).equals(Optional.of(address))));
    return state.withOrigins(origins);
  }

  /**
   * Returns the data path address for a node that now advertises {@code advertise}. A separate
   * address stays; if it is lost, its interface's new one or the advertised one replaces it.
   */
  String dataPathAfter(State state, String advertise) {
    boolean shared =
        IpAddress.parse(state.dataPath()).equals(IpAddress.parse(hostOf(state.advertise())));
    State next = followed(state, true);
    return (shared && !advertise.equals(state.advertise()))
            || IpAddress.parse(next.dataPath()).filter(gone(next)::contains).isPresent()
        ? NodeAddresses.dataPath("", advertise)
        : next.dataPath();
  }

  /** Drops the origins of unused addresses, and adds those that an older version did not store. */
  State completed(State state) {
    Map<IpAddress, AddressOrigin> origins = new HashMap<>();
    addresses(state)
        .forEach(address ->
            Optional.ofNullable(state.origins().get(address))
                .or(() -> AddressOrigin.of(address, false, host))
                .ifPresent(origin -> origins.put(address, origin)));
    return state.withOrigins(origins);
  }

  private State learn(State state, String text, boolean follows) {
    Map<IpAddress, AddressOrigin> origins = new HashMap<>(state.origins());
    IpAddress.parse(text)
        .ifPresent(address ->
            AddressOrigin.of(address, follows, host)
                .ifPresent(origin -> origins.put(address, origin)));
    return state.withOrigins(origins);
  }

  /** Returns the addresses that the node uses and its machine has lost. */
  List<IpAddress> gone(State state) {
    return addresses(state)
        .filter(address -> state.origins().containsKey(address) && !host.isEmpty())
        .filter(address -> !AddressOrigin.isLocal(address, host))
        .toList();
  }

  /** Returns the addresses that the node uses and its machine has never had. */
  List<IpAddress> foreign(State state) {
    return addresses(state)
        .filter(address -> !state.origins().containsKey(address) && !host.isEmpty())
        .filter(address -> !AddressOrigin.isLocal(address, host))
        // No interface lists these, although the machine may have them.
        .filter(address -> !address.toInetAddress().isLoopbackAddress())
        .filter(address -> !address.toInetAddress().isLinkLocalAddress())
        .toList();
  }

  List<NodeCondition> conditions(State state) {
    return Stream.concat(
            conditions(NodeCondition.Kind.ADDRESS_GONE, gone(state)),
            conditions(NodeCondition.Kind.ADDRESS_NOT_LOCAL, foreign(state)))
        .toList();
  }

  private static Stream<NodeCondition> conditions(NodeCondition.Kind kind, List<IpAddress> all) {
    return all.stream().map(address -> new NodeCondition(kind, address.toString()));
  }

  /**
   * Replaces each lost address with its interface's new one.
   *
   * @param literals whether to replace literal addresses too, which may just have moved to another
   *     machine for a while, as a floating address does
   */
  State followed(State state, boolean literals) {
    State next = state;
    for (IpAddress lost : gone(state)) {
      AddressOrigin origin = state.origins().getOrDefault(lost, new AddressOrigin("", false));
      Optional<IpAddress> replacement = origin.successor(lost, host);
      if (replacement.isPresent() && (literals || origin.follows())) {
        next = replace(next, lost, replacement.get(), origin);
      }
    }
    return next;
  }

  private static State replace(State state, IpAddress from, IpAddress to, AddressOrigin origin) {
    Map<IpAddress, AddressOrigin> origins = new HashMap<>(state.origins());
    origins.remove(from);
    origins.put(to, origin);
    return new State(
        replace(state.listen(), from, to),
        replace(state.advertise(), from, to),
        IpAddress.parse(state.dataPath()).equals(Optional.of(from))
            ? to.toString()
            : state.dataPath(),
        state.managers(),
        origins);
  }

  private static String replace(String hostPort, IpAddress from, IpAddress to) {
    HostPort parts = HostPort.parse(hostPort, HostPort.SWARM_PORT);
    return IpAddress.parse(parts.host()).equals(Optional.of(from))
        ? new HostPort(to.toString(), parts.port()).toString()
        : hostPort;
  }

  private static Stream<IpAddress> addresses(State state) {
    return Stream.of(hostOf(state.advertise()), state.dataPath())
        .flatMap(text -> IpAddress.parse(text).stream())
        .distinct();
  }

  private static String hostOf(String hostPort) {
    return HostPort.parse(hostPort, HostPort.SWARM_PORT).host();
  }
}
