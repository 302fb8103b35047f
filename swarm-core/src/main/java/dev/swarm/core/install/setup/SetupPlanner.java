package dev.swarm.core.install.setup;

import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.install.setup.SetupPlan.Action;
import dev.swarm.core.install.setup.SetupPlan.Step;
import dev.swarm.core.install.setup.SwarmFacts.Member;
import dev.swarm.core.net.AddressScope;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.network.view.DataPathRule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Plans {@code swarm setup} and {@code swarm node add} from the hosts' current state, so that a
 * repeated command does only what is left. A plan never removes a node, demotes only a {@link
 * FormerMember}, and creates a swarm only if every host is certain to be in none.
 */
public final class SetupPlanner {
  private static final Pattern WITHOUT_ENCRYPTION_SETTING = Pattern.compile("0\\.[0-4]\\..*");

  private final SetupRequest request;
  private final SwarmFacts swarm;
  private final List<HostFacts> newHosts;
  private final Map<HostFacts, String> addresses = new HashMap<>();
  private final List<FormerMember> formerMembers = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<String> refusals = new ArrayList<>();

  private SetupPlanner(SetupRequest request, SwarmFacts swarm) {
    this.request = request;
    this.swarm = swarm;
    newHosts = request.hosts().stream().filter(HostFacts::isFree).toList();
  }

  public static SetupPlan setup(SetupRequest request, SwarmFacts swarm) {
    SetupPlanner planner = new SetupPlanner(request, swarm);
    planner.formerMembers.addAll(FormerMember.find(request.hosts(), swarm));
    planner.checkHosts();
    planner.warnOfLostManagers();
    planner.refusals.addAll(planner.hostnameConflicts());
    planner.refusals.addAll(planner.versionConflicts());
    planner.chooseAddresses();
    planner.checkEncryption();
    planner.checkManagerCount();
    return planner.plan(swarm.exists() ? Optional.empty() : planner.choosePool());
  }

  /**
   * Like {@code swarm join}, this accepts any hostname and version, and leaves the address to the
   * daemon.
   */
  public static SetupPlan nodeAdd(SetupRequest request, SwarmFacts swarm) {
    SetupPlanner planner = new SetupPlanner(request, swarm);
    planner.checkHosts();
    planner.warnOfLostManagers();
    planner.warnings.addAll(planner.hostnameConflicts());
    planner.warnings.addAll(planner.versionConflicts());
    return planner.plan(Optional.empty());
  }

  private SetupPlan plan(Optional<Subnet> pool) {
    List<Step> steps =
        refusals.isEmpty() ? request.hosts().stream().map(this::step).toList() : List.of();
    return new SetupPlan(
        steps,
        List.copyOf(formerMembers),
        pool,
        encryption(),
        List.copyOf(warnings),
        List.copyOf(refusals));
  }

  private Step step(HostFacts host) {
    boolean manager = request.managers().contains(host);
    if (member(host).isPresent()) {
      Action action = manager && !isManager(host) ? Action.PROMOTE : Action.NONE;
      return new Step(host, action, manager || isManager(host), List.of(), Optional.empty(), "");
    }
    boolean first = !swarm.exists() && host.equals(request.managers().getFirst());
    return new Step(
        host,
        first ? Action.INIT : Action.JOIN,
        manager,
        host.software().missingPackages(),
        request.archiveFor(host),
        addresses.getOrDefault(host, ""));
  }

  private Optional<Member> member(HostFacts host) {
    return swarm.member(host.daemon().nodeId());
  }

  private boolean isManager(HostFacts host) {
    return member(host).filter(Member::isManager).isPresent();
  }

  private void checkHosts() {
    Map<String, String> hostByNodeId = new HashMap<>();
    for (HostFacts host : request.hosts()) {
      Optional<Member> member = member(host);
      if (member.isEmpty()) {
        HostRefusals.of(host, request, swarm).forEach(reason -> refuse(host, reason));
        host.engine().composeProjects().forEach(project -> warnOfProject(host, project));
        continue;
      }
      String other = hostByNodeId.putIfAbsent(member.get().id(), host.name());
      if (other != null) {
        refuse(host, "the host has the node ID of " + other + ": reinstall the cloned machine");
      }
      checkMember(host, member.get());
    }
  }

  private void warnOfProject(HostFacts host, String project) {
    warn(
        host,
        "the Compose project "
            + project
            + " keeps running outside the swarm; to take it over, run 'swarm compose up --adopt'"
            + " in its directory on the host");
  }

  private void checkMember(HostFacts host, Member member) {
    if (!member.ready()) {
      warn(host, "the node is not ready; see 'swarm health'");
    }
    if (member.isManager() && !request.managers().contains(host)) {
      warn(host, "the node stays a manager; to change that, run 'swarm node demote'");
    }
  }

  private List<String> versionConflicts() {
    List<String> conflicts = new ArrayList<>();
    for (HostFacts host : newHosts) {
      HostRefusals.versionConflict(host, request, swarm)
          .ifPresent(conflict -> conflicts.add(host.name() + ": " + conflict));
    }
    return conflicts;
  }

  /** A node that is down does not count, because the host may be its replacement. */
  private List<String> hostnameConflicts() {
    Map<String, String> owners = new HashMap<>();
    swarm.members().stream()
        .filter(Member::ready)
        .forEach(member -> owners.put(member.hostname(), "node " + member.id()));
    List<String> conflicts = new ArrayList<>();
    for (HostFacts host : newHosts) {
      String owner = owners.putIfAbsent(host.hostname(), host.name());
      if (owner != null) {
        conflicts.add(
            "%s: the hostname %s is also that of %s: run 'hostnamectl set-hostname NAME%s' on the host"
                .formatted(
                    host.name(),
                    host.hostname(),
                    owner,
                    host.daemon().version().isEmpty() ? "" : " && systemctl restart swarm"));
      }
    }
    return conflicts;
  }

  private List<Member> remainingManagers() {
    List<Member> managers = new ArrayList<>(swarm.managers());
    formerMembers.forEach(former -> managers.remove(former.node()));
    return managers;
  }

  /** A named host's own node gets its warning from {@link #checkMember}. */
  private void warnOfLostManagers() {
    for (Member manager : remainingManagers()) {
      if (!manager.ready()
          && request.hosts().stream()
              .noneMatch(host -> host.daemon().nodeId().equals(manager.id()))) {
        warnings.add(
            "manager %s (%s) is not ready, but still counts toward the quorum; see 'swarm health'"
                .formatted(manager.hostname(), manager.id()));
      }
    }
  }

  private void checkManagerCount() {
    long added = request.managers().stream().filter(host -> !isManager(host)).count();
    long count = remainingManagers().size() + added;
    if (count == 0) {
      refusals.add("a new swarm needs a manager: name a host without --worker");
    } else if (added > 0 && count % 2 == 0) {
      warnings.add(
          "%d managers tolerate no more failures than %d; consider --worker for one host"
              .formatted(count, count - 1));
    }
  }

  private void chooseAddresses() {
    if (newHosts.isEmpty()) {
      return;
    }
    if (!request.interfaces().isEmpty()) {
      newHosts.forEach(this::chooseNamedAddress);
    } else if (swarm.exists()) {
      for (HostFacts host : newHosts) {
        NetworkSelector.towards(host.network(), swarm).ifPresent(ip -> addresses.put(host, ip));
      }
    } else {
      chooseSharedNetwork();
    }
  }

  /** Unlike {@code swarm init}, this knows the addresses of all nodes of a new swarm. */
  private Optional<DataPathEncryption> encryption() {
    if (swarm.exists()) {
      return swarm.encryption();
    }
    boolean anyPublic = addresses.values().stream().anyMatch(AddressScope::isPublic);
    return Optional.of(
        request
            .encryption()
            .orElse(anyPublic ? DataPathEncryption.ON : DataPathEncryption.PRIVATE_ONLY));
  }

  private void checkEncryption() {
    DataPathEncryption setting = encryption().orElse(DataPathEncryption.OFF);
    if (request.encryption().filter(asked -> asked != setting).isPresent()) {
      refusals.add(
          "--data-path-encryption applies only to a new swarm: to change the setting, run 'swarm"
              + " update' with that flag");
    }
    if (setting == DataPathEncryption.ON && !swarm.exists()) {
      HostRefusals.initialVersion(request).stream()
          .filter(version -> WITHOUT_ENCRYPTION_SETTING.matcher(version).matches())
          .forEach(version ->
              refusals.add(
                  "Swarm %s cannot encrypt all overlay traffic: install 0.5.0 or later, or accept clear text with --data-path-encryption off"
                      .formatted(version)));
    }
    for (HostFacts host : newHosts) {
      String address = addresses.getOrDefault(host, "");
      if (AddressScope.isPublic(address) && encryption().isEmpty()) {
        warn(
            host,
            "the address is public, and overlay traffic is not encrypted; see 'swarm health'");
      } else if (AddressScope.isPublic(address) && setting == DataPathEncryption.PRIVATE_ONLY) {
        refuse(
            host,
            "the address %s is public, and the swarm does not encrypt overlay traffic: choose a private --interface, or %s"
                .formatted(
                    address,
                    swarm.exists() ? DataPathRule.DECISION : "omit --data-path-encryption"));
      }
    }
  }

  private void chooseNamedAddress(HostFacts host) {
    Optional<String> address = NetworkSelector.named(host.network(), request.interfaces());
    if (address.isEmpty()) {
      refuse(host, "no address matches --interface; the host has " + describeAddresses(host));
    } else if (addresses.containsValue(address.get())) {
      refuse(host, "another host also has " + address.get() + ": choose another --interface");
    } else {
      addresses.put(host, address.get());
    }
  }

  private void chooseSharedNetwork() {
    List<List<String>> candidates = NetworkSelector.candidates(networks());
    if (candidates.size() == 1) {
      for (int i = 0; i < newHosts.size(); i++) {
        addresses.put(newHosts.get(i), candidates.getFirst().get(i));
      }
      return;
    }
    refusals.add(
        "the hosts share %s: choose a network with --interface (%s)"
            .formatted(
                candidates.isEmpty() ? "no private network" : "several private networks",
                newHosts.stream()
                    .map(host -> host.name() + " has " + describeAddresses(host))
                    .collect(Collectors.joining("; "))));
  }

  private static String describeAddresses(HostFacts host) {
    List<HostNetwork.Entry> all = host.network().external();
    return all.isEmpty()
        ? "no address, or lacks iproute2"
        : all.stream().map(own -> own.device() + " " + own.ip()).collect(Collectors.joining(", "));
  }

  private Optional<Subnet> choosePool() {
    Optional<Subnet> pool = request.pool().or(() -> NetworkSelector.pool(networks()));
    if (pool.isEmpty()) {
      refusals.add("the hosts' routes leave no address pool free: add --default-addr-pool");
    }
    for (HostFacts host : newHosts) {
      pool.filter(host.network()::overlaps)
          .ifPresent(used -> warn(host, "the host has a route into the pool " + used.prefix()));
    }
    return pool;
  }

  private List<HostNetwork> networks() {
    return newHosts.stream().map(HostFacts::network).toList();
  }

  private void refuse(HostFacts host, String reason) {
    refusals.add(host.name() + ": " + reason);
  }

  private void warn(HostFacts host, String text) {
    warnings.add(host.name() + ": " + text);
  }
}
