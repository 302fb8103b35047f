package dev.swarm.core.install.setup;

import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.net.Subnet;
import java.util.List;
import java.util.Optional;

/**
 * The changes that make hosts the nodes of one swarm. A plan with refusals has no steps.
 *
 * @param steps one for each host of the request, in its order
 * @param formerMembers the nodes that the hosts were before; the plan demotes the managers
 * @param pool the address pool, if the plan creates the swarm
 * @param encryption the swarm's setting after the plan
 */
public record SetupPlan(
    List<Step> steps,
    List<FormerMember> formerMembers,
    Optional<Subnet> pool,
    Optional<DataPathEncryption> encryption,
    List<String> warnings,
    List<String> refusals) {
  /** A change of a host's membership. */
  public enum Action {
    INIT,
    JOIN,
    PROMOTE,
    NONE
  }

  /**
   * The changes to one host.
   *
   * @param manager whether the host is a manager afterwards
   * @param packages the Debian packages to install
   * @param address the address to advertise; empty for the daemon's choice
   */
  public record Step(
      HostFacts host,
      Action action,
      boolean manager,
      List<String> packages,
      Optional<Distribution> install,
      String address) {
    public boolean addsNode() {
      return action == Action.INIT || action == Action.JOIN;
    }

    public boolean startsDaemon() {
      return install.isPresent() || host.daemon().state() == HostFacts.State.UNUSED;
    }
  }

  public List<FormerMember> demotions() {
    return formerMembers.stream().filter(former -> former.node().isManager()).toList();
  }

  public boolean changesNothing() {
    return demotions().isEmpty() && steps.stream().allMatch(step -> step.action == Action.NONE);
  }
}
