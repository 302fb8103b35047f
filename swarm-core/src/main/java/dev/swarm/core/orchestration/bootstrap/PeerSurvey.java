package dev.swarm.core.orchestration.bootstrap;

import dev.swarm.v1.BootstrapMember;
import dev.swarm.v1.BootstrapSeat;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one round of answers shows about the peer lists of a swarm's copies. The leader changes the
 * voters by it, and a copy reads from it whether such a change is due.
 *
 * <p>The peers are the managers that answer, and the members that their lists lead to. So every
 * copy finds the same peers, whichever list it has itself.
 */
public final class PeerSurvey {
  private final BootstrapMember self;
  private final Map<String, BootstrapMember> byName;

  /** Includes an empty list if a peer reports none, as a daemon does. */
  private final Set<Set<String>> lists;

  private final Optional<BootstrapMember> informant;

  /**
   * Evaluates the answers that {@code self} has received.
   *
   * @param byName the member of the same swarm that each name or address leads to
   */
  public PeerSurvey(BootstrapMember self, Map<String, BootstrapMember> byName) {
    this.self = self;
    informant =
        Stream.concat(Stream.of(self), inOrder(byName))
            .filter(BootstrapMember::getLeaderFollowsList)
            .max(Comparator.comparing(BootstrapMember::getLeads));
    this.byName = SharedName.withSeats(self, byName, seats().toList());
    lists =
        members()
            .filter(PeerSurvey::manages)
            .map(PeerSurvey::listOf)
            .distinct()
            .flatMap(list -> Stream.concat(Stream.of(list), reached(list).map(PeerSurvey::listOf)))
            .collect(Collectors.toSet());
  }

  /** Returns the names that a survey must also ask, because this member reports them. */
  public static Stream<String> namesKnownTo(BootstrapMember member) {
    return Stream.of(
            member.getPeersList().stream(),
            member.getSeatsList().stream().map(BootstrapSeat::getName),
            member.getAddressesList().stream())
        .flatMap(names -> names)
        .filter(name -> !name.isEmpty());
  }

  /** Whether the leader changes the voters by itself. Otherwise a peer asks for its promotion. */
  public boolean leaderFollowsList() {
    return informant.isPresent();
  }

  /** Whether this copy lost its vote with a change of the list, and is now listed again. */
  public boolean isListedAgain() {
    return isListedAgain(self);
  }

  private boolean isListedAgain(BootstrapMember member) {
    return ownName(member).isPresent()
        && seatOf(member).filter(seat -> seat.getName().isEmpty()).isPresent();
  }

  /** Whether a name leads to this worker, but it need not vote before the next copy is replaced. */
  public boolean defersPromotion() {
    return leaderFollowsList() && answers(self.getNodeId()) && !mustVote(self);
  }

  private boolean mustVote(BootstrapMember worker) {
    return isDue(worker)
        || votingSeats().anyMatch(seat -> succeeds(worker, seat.getNodeId(), seat.getName()));
  }

  /**
   * Whether a peer that the list no longer names still votes, and the leader can demote it. The
   * leader demotes an absent one before the list is complete.
   */
  public boolean isDemotionDue() {
    if (!isComplete()) {
      return votingSeats().anyMatch(seat -> seat.getDemoted() && !answers(seat.getNodeId()));
    }
    return votingSeats()
        .anyMatch(seat -> seat.getDemoted() || isFormerPeer(seat.getNodeId(), seat.getName()));
  }

  /** Whether another peer is about to become a voter. */
  public boolean isPromotionDue() {
    return leaderFollowsList()
        && members()
            .filter(member -> !member.getNodeId().equals(self.getNodeId()))
            .anyMatch(
                member -> member.getAwaitsVote() || (isCandidate(member) && mustVote(member)));
  }

  /** Returns the names of the other voters that are peers. */
  public Stream<String> votersNames() {
    return votingSeats()
        .filter(seat -> !seat.getNodeId().equals(self.getNodeId()))
        .map(BootstrapSeat::getName);
  }

  public boolean answers(String nodeId) {
    return members().anyMatch(member -> member.getNodeId().equals(nodeId));
  }

  /** Returns the members that this copy's own list leads to. */
  public List<BootstrapMember> listedMembers() {
    return reached(listOf(self)).toList();
  }

  /** Whether this member has, or has taken over, a seat. */
  public boolean hasSeat(BootstrapMember member) {
    return seatOf(member).filter(seat -> !seat.getName().isEmpty()).isPresent();
  }

  String selfId() {
    return self.getNodeId();
  }

  Stream<BootstrapMember> members() {
    return inOrder(byName);
  }

  private static Stream<BootstrapMember> inOrder(Map<String, BootstrapMember> byName) {
    return byName.values().stream().sorted(Comparator.comparing(BootstrapMember::getNodeId));
  }

  /** Returns the list, if all peers that answer report the same one. */
  Optional<Set<String>> agreedList() {
    return lists.stream().filter(list -> lists.size() == 1 && !list.isEmpty()).findFirst();
  }

  /** Whether every name of the agreed list leads to a member, and one of them is a manager. */
  boolean isComplete() {
    return agreedList()
        .filter(list -> byName.keySet().containsAll(list))
        .filter(list -> reached(list).anyMatch(member -> manages(member) || isCandidate(member)))
        .isPresent();
  }

  /** Whether this worker has taken over a seat, or every reported list leads to it. */
  boolean isDue(BootstrapMember worker) {
    List<Set<String>> reported = lists.stream().filter(list -> !list.isEmpty()).toList();
    return hasSeat(worker)
        || (!reported.isEmpty()
            && reported.stream().allMatch(list -> nameIn(list, worker.getNodeId()).isPresent()));
  }

  /** Whether the agreed list has dropped the node's seat, or another manager has that name now. */
  boolean isFormerPeer(String nodeId, String seat) {
    return !seat.isEmpty()
        && agreedList()
            .filter(list -> nameIn(list, nodeId).isEmpty())
            .filter(
                list -> !list.contains(seat) || reached(Set.of(seat)).anyMatch(PeerSurvey::manages))
            .isPresent();
  }

  /**
   * Whether a worker is to take over the seat of a manager: it answers under that name, or it has a
   * new name in a list that omits the absent manager.
   */
  boolean succeeds(BootstrapMember worker, String managerId, String seat) {
    if (seat.isEmpty() || hasSeat(worker)) {
      return false;
    }
    if (votersNames().anyMatch(name -> leadsTo(name, worker.getNodeId()))) {
      return leadsTo(seat, worker.getNodeId());
    }
    return !answers(managerId) && ownName(worker).isPresent() && !listOf(worker).contains(seat);
  }

  /**
   * Returns the name for a member's seat, preferably from its own list; empty if it is unlisted.
   */
  Optional<String> seatFor(BootstrapMember member, String present) {
    if (listOf(member).contains(present)) {
      return Optional.of(present)
          .filter(name -> leadsTo(name, member.getNodeId()))
          .or(() -> ownName(member));
    }
    return ownName(member)
        .or(() -> Optional.of(present).filter(name -> !name.isEmpty()))
        .or(() ->
            nameIn(
                lists.stream().flatMap(Set::stream).collect(Collectors.toSet()),
                member.getNodeId()));
  }

  boolean leadsTo(String name, String nodeId) {
    BootstrapMember member = byName.get(name);
    return member != null && member.getNodeId().equals(nodeId);
  }

  /** A former peer reports its candidacy only after its own survey, which may come later. */
  boolean isCandidate(BootstrapMember member) {
    return (member.getCandidate() || isListedAgain(member)) && !manages(member);
  }

  private static boolean manages(BootstrapMember member) {
    return !member.getManagerAddress().isEmpty();
  }

  private static Set<String> listOf(BootstrapMember member) {
    return Set.copyOf(member.getPeersList());
  }

  private Stream<BootstrapMember> reached(Set<String> names) {
    return names.stream().flatMap(name -> Stream.ofNullable(byName.get(name)));
  }

  private Optional<String> ownName(BootstrapMember member) {
    return nameIn(listOf(member), member.getNodeId());
  }

  private Optional<String> nameIn(Set<String> list, String nodeId) {
    return list.stream().filter(name -> leadsTo(name, nodeId)).min(Comparator.naturalOrder());
  }

  private Stream<BootstrapSeat> seats() {
    return informant.stream().flatMap(manager -> manager.getSeatsList().stream());
  }

  private Stream<BootstrapSeat> votingSeats() {
    return seats().filter(BootstrapSeat::getVotes);
  }

  private Optional<BootstrapSeat> seatOf(BootstrapMember member) {
    return seats().filter(seat -> seat.getNodeId().equals(member.getNodeId())).findFirst();
  }
}
