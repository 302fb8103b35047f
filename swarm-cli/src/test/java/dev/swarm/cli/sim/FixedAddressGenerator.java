package dev.swarm.cli.sim;

import dev.swarm.core.store.Snapshot;

/**
 * Creates services with fixed addresses, and moves the addresses between them. The other generators
 * update, scale and remove these services like any other.
 */
record FixedAddressGenerator(Choices choose) {
  /** The subnet is small, so that dynamic allocation soon comes across the fixed addresses. */
  static final String OPENING = "swarm network create --subnet=172.30.0.0/27 fixed\n";

  /** Returns a command to run before a run's next request, or none. */
  String before(Snapshot state) {
    if (choose.random().percent(50)) {
      return "";
    }
    String name = "fixed" + choose.random().below(3);
    String command = state.serviceNamed(name).isEmpty() ? create(name) : change(name);
    return command + choose.maybe(50, "&") + "\n";
  }

  private String create(String name) {
    return "swarm service create --name="
        + name
        + " --network="
        + attachment()
        + choose.maybe(50, "--update-order=start-first")
        + choose.maybe(Feature.ON_DISCONNECT, 30, "--on-disconnect=stop=15s")
        + choose.maybe(choose.has(Feature.DEFAULTS) ? 0 : 30, "--reschedule-after=10s")
        + " "
        + name
        + ":0 serve";
  }

  private String change(String name) {
    String flags =
        choose.of(
            "--force",
            "--replicas=" + choose.of(0, 1, 1),
            "--network-rm=fixed --network-add=" + attachment());
    return "swarm service update " + flags + " " + name;
  }

  private String attachment() {
    return choose.random().oneIn(5) ? "fixed" : "name=fixed,ip=172.30.0." + choose.of(2, 3, 18);
  }
}
