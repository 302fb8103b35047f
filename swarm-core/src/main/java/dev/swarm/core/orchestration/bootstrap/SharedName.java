package dev.swarm.core.orchestration.bootstrap;

import dev.swarm.core.net.HostPort;
import dev.swarm.v1.BootstrapMember;
import dev.swarm.v1.BootstrapSeat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rules for a peer name that stands for several copies, such as a Kubernetes headless service.
 *
 * <p>Such a name is reported as a peer list of numbered seats: {@code app:2378#1}, {@code
 * app:2378#2} and so on. {@link #withSeats} lets each seat lead to one copy, so the rules for a
 * list of names apply unchanged, and no address is stored.
 */
public final class SharedName {
  /** More voters would slow every write. The other copies replace the managers that go. */
  private static final int MANAGERS_MAX = 5;

  private static final char NUMBER_SIGN = '#';

  private SharedName() {}

  /** Returns how many of the copies become managers. */
  public static int managers(int copies) {
    return Math.min(copies, MANAGERS_MAX);
  }

  /** Returns the peer list that stands for this many copies behind the names. */
  public static List<String> seats(List<String> names, int copies) {
    String name = names.stream().sorted().collect(Collectors.joining(","));
    return IntStream.rangeClosed(1, managers(copies))
        .mapToObj(number -> name + NUMBER_SIGN + number)
        .toList();
  }

  /** Whether the peer list is one that {@link #seats} returns. */
  static boolean hasSeats(List<String> list) {
    return list.stream().anyMatch(seat -> seat.indexOf(NUMBER_SIGN) >= 0);
  }

  /** Whether two peer lists stand for the same names, with any number of copies. */
  public static boolean isSame(List<String> list, List<String> other) {
    return !list.isEmpty()
        && !other.isEmpty()
        && nameOf(list.getFirst()).equals(nameOf(other.getFirst()));
  }

  private static String nameOf(String seat) {
    int sign = seat.indexOf(NUMBER_SIGN);
    return sign < 0 ? seat : seat.substring(0, sign);
  }

  /**
   * Returns how many copies the IP addresses may lead to. A copy can have an address in each
   * family, and a machine that answers at several addresses counts once.
   *
   * @param machines the machine that has answered at each address
   */
  public static int count(Collection<HostPort> addresses, Map<HostPort, String> machines) {
    Set<String> ipv4 = new HashSet<>();
    Set<String> ipv6 = new HashSet<>();
    for (HostPort address : addresses) {
      Set<String> family = address.host().contains(":") ? ipv6 : ipv4;
      family.add(machines.getOrDefault(address, address.toString()));
    }
    return Math.max(ipv4.size(), ipv6.size());
  }

  /**
   * Returns how many machines must agree on a new swarm. Each copy beyond the expected number must
   * agree too. Fewer than {@code expect} copies are then left out, so a copy that DNS has shown
   * fewer addresses cannot find a second quorum among them.
   *
   * @param expect a majority of {@code copies}
   * @param found the {@link #count} of the addresses
   */
  public static int quorum(int expect, int copies, int found) {
    return expect + Math.max(0, found - copies);
  }

  /**
   * Adds the seats of shared names to the answers. A seat leads to its holder. If the holder does
   * not answer, the seat leads to a copy that can take it over.
   *
   * @param byName the member that has answered at each name or address
   * @param seats the seats that the swarm has stored
   */
  static Map<String, BootstrapMember> withSeats(
      BootstrapMember self, Map<String, BootstrapMember> byName, List<BootstrapSeat> seats) {
    Map<String, String> seatByNode = new HashMap<>();
    seats.forEach(seat -> seatByNode.put(seat.getNodeId(), seat.getName()));
    List<BootstrapMember> copies = copiesBehindSharedNames(self, byName);
    Map<String, BootstrapMember> bySeat = new HashMap<>();
    List<BootstrapMember> spares = new ArrayList<>();
    for (BootstrapMember copy : copies) {
      String seat = seatByNode.get(copy.getNodeId());
      if (seat != null && isFor(seat, copy) && !bySeat.containsKey(seat)) {
        bySeat.put(seat, copy);
      } else if (manages(copy) || copy.getCandidate() || "".equals(seat)) {
        spares.add(copy);
      }
    }
    List<String> ofVoters =
        seats.stream().filter(BootstrapSeat::getVotes).map(BootstrapSeat::getName).toList();
    for (BootstrapMember spare : spares) {
      takeFreeSeat(spare, seatsOpenTo(spare, ofVoters), bySeat);
    }
    // A manager may take an absent voter's seat last: with one list, the leader demotes that voter.
    if (haveOneList(copies, byName.values())) {
      for (BootstrapMember copy : copies) {
        if (manages(copy) && !hasListedSeat(copy, bySeat)) {
          takeFreeSeat(copy, copy.getPeersList().stream(), bySeat);
        }
      }
    }
    Map<String, BootstrapMember> all = new HashMap<>(byName);
    all.putAll(bySeat);
    return all;
  }

  private static Stream<String> seatsOpenTo(BootstrapMember spare, List<String> ofVoters) {
    Stream<String> listed = spare.getPeersList().stream();
    if (manages(spare)) {
      // While the lists differ, an absent voter is demoted only if a worker takes its seat.
      return listed.filter(seat -> !ofVoters.contains(seat));
    }
    if (!spare.getCandidate()) {
      // A former peer becomes a candidate again only through a seat of its own list.
      return listed;
    }
    // While the number of copies shrinks, an absent voter's seat may be missing from the list.
    return Stream.concat(listed, ofVoters.stream().filter(seat -> isFor(seat, spare)));
  }

  /** Whether the copies and all managers that answer report the same peer list. */
  private static boolean haveOneList(
      List<BootstrapMember> copies, Collection<BootstrapMember> answers) {
    Stream<BootstrapMember> peers =
        Stream.concat(copies.stream(), answers.stream().filter(SharedName::manages));
    return peers.map(BootstrapMember::getPeersList).distinct().count() == 1;
  }

  private static boolean hasListedSeat(BootstrapMember copy, Map<String, BootstrapMember> bySeat) {
    return copy.getPeersList().stream().map(bySeat::get).anyMatch(copy::equals);
  }

  private static boolean isFor(String seat, BootstrapMember copy) {
    return isSame(List.of(seat), copy.getPeersList());
  }

  /** Takes the lowest one, which every list has while the number of copies grows. */
  private static void takeFreeSeat(
      BootstrapMember copy, Stream<String> seats, Map<String, BootstrapMember> bySeat) {
    seats
        .filter(seat -> !bySeat.containsKey(seat))
        .min(Comparator.naturalOrder())
        .ifPresent(seat -> bySeat.put(seat, copy));
  }

  /** Returns the copies at the addresses that any member reports for their name, managers first. */
  private static List<BootstrapMember> copiesBehindSharedNames(
      BootstrapMember self, Map<String, BootstrapMember> byName) {
    Map<String, BootstrapMember> byNode = new HashMap<>();
    for (BootstrapMember reporter :
        Stream.concat(Stream.of(self), byName.values().stream()).toList()) {
      for (String address : reporter.getAddressesList()) {
        BootstrapMember copy = byName.get(address);
        if (copy != null && isSame(copy.getPeersList(), reporter.getPeersList())) {
          byNode.put(copy.getNodeId(), copy);
        }
      }
    }
    return byNode.values().stream()
        .sorted(
            Comparator.comparing((BootstrapMember copy) -> !manages(copy))
                .thenComparing(BootstrapMember::getNodeId))
        .toList();
  }

  private static boolean manages(BootstrapMember member) {
    return !member.getManagerAddress().isEmpty();
  }
}
