package dev.swarm.compose.file;

import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads {@code volumes_from}, with which a <em>borrower</em> mounts the volumes of a
 * <em>lender</em>. The borrower gets a copy of each mount, so the rules for shared volumes and
 * paths keep the two on one node. Anonymous volumes have no name before the deploy is planned, and
 * are added then.
 */
public final class VolumesFrom {
  private static final String KEY = "volumes_from";

  /** Marks a copied mount. No file can have this key. */
  private static final String BORROWED = "(borrowed)";

  private static final int CHAIN_MAX = 32;

  /** One entry of {@code volumes_from}, with the lender's short name. */
  public record Lender(String service, boolean readOnly, SourcePosition position) {}

  /** An entry as written: {@code SERVICE[:MODE]} or {@code container:NAME[:MODE]}. */
  private record Entry(String reference, String mode) {
    static Entry of(String text) {
      String full =
          text.startsWith(ServiceReferences.CONTAINER) ? text : ServiceReferences.SERVICE + text;
      String[] parts = full.split(":", 3);
      return new Entry(parts[0] + ":" + parts[1], parts.length == 3 ? parts[2] : "rw");
    }
  }

  private final Mapping project;
  private final Mapping services;
  private final ServiceReferences references;

  /** {@code project} is the top-level mapping. */
  public VolumesFrom(Mapping project) {
    this.project = project;
    services = project.child("services");
    references = new ServiceReferences(project);
  }

  /**
   * Returns a service's lenders that exist, the last entry first. If two lenders mount the same
   * path, the later entry wins, as in Docker.
   */
  public List<Lender> lendersOf(Mapping service) {
    List<Lender> lenders = new ArrayList<>();
    for (YamlValue item : service.items(KEY).reversed()) {
      Entry entry = Entry.of(((Scalar) item).text());
      references
          .resolve(entry.reference())
          .map(name -> new Lender(name, entry.mode().equals("ro"), item.position()))
          .ifPresent(lenders::add);
    }
    return lenders;
  }

  /** Describes the entries of a service that cannot work. */
  List<String> problems(Mapping service) {
    List<String> problems = new ArrayList<>();
    for (YamlValue item : service.items(KEY)) {
      Entry entry = Entry.of(((Scalar) item).text());
      problem(service, entry).map(item.position()::describe).ifPresent(problems::add);
    }
    return problems;
  }

  private Optional<String> problem(Mapping borrower, Entry entry) {
    String lender = references.resolve(entry.reference()).orElse(null);
    if (lender == null) {
      return Optional.of(ServiceReferences.describeMissing(entry.reference()));
    }
    if (!entry.mode().matches("ro|rw")) {
      return Optional.of("the mode \"%s\" is unknown; write ro or rw".formatted(entry.mode()));
    }
    if (isGlobal(borrower) && !isGlobal(services.child(lender))) {
      return Optional.of(
          "a global service cannot mount the volumes of service %s, which are on one node; remove \"mode: global\""
              .formatted(lender));
    }
    return Optional.empty();
  }

  private static boolean isGlobal(Mapping service) {
    return service.child("deploy").text("mode").orElse("").startsWith("global");
  }

  /** Returns the project with each lender's mounts among its borrowers' {@code volumes}. */
  public Mapping expand() {
    Map<String, Mapping> expanded = new HashMap<>();
    return project.with(
        "services", ComposePathResolver.named(services, (name, _) -> expand(name, expanded, 0)));
  }

  private Mapping expand(String name, Map<String, Mapping> expanded, int depth) {
    Mapping service = expanded.getOrDefault(name, services.child(name));
    if (expanded.containsKey(name) || !service.has(KEY)) {
      return service;
    }
    if (depth == CHAIN_MAX) {
      throw service
          .at(KEY)
          .error(
              "the entries form a cycle, or a chain of over %d services; remove one of them"
                  .formatted(CHAIN_MAX));
    }
    List<Mapping> mounts = new ArrayList<>(service.mappings("volumes"));
    Set<String> taken = ownTargets(service);
    for (Lender lender : lendersOf(service)) {
      for (Mapping mount : expand(lender.service(), expanded, depth + 1).mappings("volumes")) {
        if (taken.add(mount.text("target").orElseThrow()) && !isAnonymous(mount)) {
          mounts.add(borrowed(mount, lender));
        }
      }
    }
    Mapping result = mounts.isEmpty() ? service : service.with("volumes", mounts);
    expanded.put(name, result);
    return result;
  }

  private static boolean isVolume(Mapping mount) {
    return mount.text("type").orElse("").equals("volume");
  }

  private static boolean isAnonymous(Mapping mount) {
    return isVolume(mount) && mount.text("source").orElse("").isEmpty();
  }

  private static Mapping borrowed(Mapping mount, Lender lender) {
    Scalar yes = Scalar.yes(lender.position());
    Mapping copy = mount.with(BORROWED, yes);
    if (lender.readOnly()) {
      copy = copy.with("read_only", yes);
    }
    // "nocopy", so that an empty volume is filled from the lender's image, not the borrower's.
    return isVolume(mount) ? copy.edit("volume", options -> options.with("nocopy", yes)) : copy;
  }

  private static List<Mapping> ownMounts(Mapping service) {
    return service.mappings("volumes").stream().filter(mount -> !mount.has(BORROWED)).toList();
  }

  /** Returns a new set of the paths that a service mounts itself, and so does not borrow. */
  public static Set<String> ownTargets(Mapping service) {
    Stream<String> mounted =
        Stream.of(ownMounts(service), service.mappings("configs"), service.mappings("secrets"))
            .flatMap(List::stream)
            .flatMap(mount -> mount.text("target").stream());
    Stream<String> temporary = service.texts("tmpfs").stream().map(each -> each.split(":", 2)[0]);
    return Stream.concat(mounted, temporary).collect(Collectors.toCollection(HashSet::new));
  }

  /** Undoes {@link #expand}, to print the project. */
  public static Mapping asWritten(Mapping project) {
    return ComposePathResolver.each(
        project,
        "services",
        service -> {
          if (!service.has(KEY)) {
            return service;
          }
          List<Mapping> own = ownMounts(service);
          return own.isEmpty() ? service.without("volumes") : service.with("volumes", own);
        });
  }
}
