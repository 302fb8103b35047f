package dev.swarm.core.network.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Computes the commands that turn one kernel network configuration into another. It first deletes
 * unwanted namespaces and the devices that must be recreated. To keep traffic flowing, it then adds
 * devices and forwarding entries, changes the nftables rules, and removes other unused objects
 * last.
 */
public final class KernelDifference {
  private final SortedMap<String, Namespace> have;
  private final KernelState want;
  private final List<KernelCommand> commands = new ArrayList<>();

  private KernelDifference(KernelState have, KernelState want) {
    this.have = new TreeMap<>(have.namespaces());
    this.want = want;
  }

  /**
   * Returns the commands that turn the network configuration {@code have} into {@code want}; empty
   * if they match. Never creates or deletes the host's namespace.
   */
  public static List<KernelCommand> between(KernelState have, KernelState want) {
    KernelDifference difference = new KernelDifference(have, want);
    difference.namespaces();
    difference.dropChangedLinks();
    difference.addLinks();
    // A device's sysctls exist only after it is created. A new namespace's sysctls were set
    // earlier.
    difference.each(NamespaceUpdatePlanner::settings);
    difference.each(NamespaceUpdatePlanner::additions);
    difference.each(NamespaceUpdatePlanner::rules);
    difference.each(NamespaceUpdatePlanner::removals);
    return List.copyOf(difference.commands);
  }

  private void namespaces() {
    for (String name : new TreeSet<>(have.keySet())) {
      if (!name.equals(KernelState.HOST) && !want.namespaces().containsKey(name)) {
        commands.add(new KernelCommand.DeleteNamespace(name));
        have.remove(name);
        forgetUplinksTo(name);
      }
    }
    want.namespaces()
        .forEach((name, wanted) -> {
          if (!name.equals(KernelState.HOST) && !have.containsKey(name)) {
            commands.add(new KernelCommand.AddNamespace(name));
            Namespace.Builder fresh = new Namespace.Builder();
            wanted.settings().forEach((key, value) -> set(name, fresh, key, value));
            have.put(name, fresh.build());
          }
        });
  }

  private void set(String name, Namespace.Builder fresh, String key, String value) {
    commands.add(new KernelCommand.PutSetting(name, key, value));
    fresh.settings.put(key, value);
  }

  /**
   * Drops from {@code have} the veth devices whose peer was in a deleted namespace, because the
   * kernel deletes both ends.
   */
  private void forgetUplinksTo(String namespace) {
    have.replaceAll((key, there) -> {
      Namespace rest = there;
      for (var link : there.links().entrySet()) {
        if (link.getValue().kind() instanceof Link.Uplink uplink
            && uplink.peerNamespace().equals(namespace)) {
          rest = rest.withoutLink(link.getKey());
        }
      }
      return rest;
    });
  }

  /**
   * Deletes the devices that cannot be changed in place, such as one with another VXLAN ID, so that
   * they are recreated.
   */
  private void dropChangedLinks() {
    want.namespaces()
        .forEach((name, wanted) ->
            wanted
                .links()
                .forEach((link, as) -> {
                  Link now = at(name).links().get(link);
                  if (now != null && !(now.kind().equals(as.kind()) && isWhole(name, now))) {
                    drop(name, link);
                  }
                }));
  }

  private Namespace at(String namespace) {
    return have.getOrDefault(namespace, Namespace.EMPTY);
  }

  /**
   * Whether the other end of a host-to-ingress veth pair is in the right namespace. True for other
   * devices.
   */
  private boolean isWhole(String namespace, Link link) {
    if (!(link.kind() instanceof Link.Uplink uplink)) {
      return true;
    }
    Link other = at(uplink.peerNamespace()).links().get(uplink.peer());
    return other != null
        && other.kind() instanceof Link.Uplink back
        && back.peerNamespace().equals(namespace);
  }

  private void drop(String namespace, String link) {
    Link gone = at(namespace).links().get(link);
    if (gone == null) {
      return;
    }
    commands.add(new KernelCommand.DeleteLink(namespace, link));
    have.put(namespace, at(namespace).withoutLink(link));
    if (gone.kind() instanceof Link.Uplink uplink) {
      have.computeIfPresent(
          uplink.peerNamespace(), (key, there) -> there.withoutLink(uplink.peer()));
    }
  }

  private void addLinks() {
    want.namespaces()
        .forEach((name, wanted) ->
            wanted
                .links()
                .forEach((link, as) -> {
                  if (!at(name).links().containsKey(link)) {
                    commands.add(new KernelCommand.AddLink(name, link, as));
                    made(name, link, as);
                  }
                }));
  }

  /**
   * Adds a new device to the modelled kernel state, as the kernel creates it: down and not on a
   * bridge.
   */
  private void made(String namespace, String name, Link as) {
    put(namespace, name, fresh(as));
    if (as.kind() instanceof Link.Uplink uplink) {
      put(
          uplink.peerNamespace(),
          uplink.peer(),
          fresh(Link.of(new Link.Uplink(name, namespace), as.mtu())));
    }
  }

  private void put(String namespace, String name, Link link) {
    Namespace.Builder with = at(namespace).edit();
    with.links.put(name, link);
    have.put(namespace, with.build());
  }

  private static Link fresh(Link link) {
    return link.withMaster("").withPort(Link.Port.NONE).withUp(false);
  }

  private void each(Consumer<NamespaceUpdatePlanner> phase) {
    SortedSet<String> names = new TreeSet<>(have.keySet());
    names.addAll(want.namespaces().keySet());
    for (String name : names) {
      phase.accept(new NamespaceUpdatePlanner(name, at(name), want.of(name), commands::add));
    }
  }
}
