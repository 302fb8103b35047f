package dev.swarm.worker.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.worker.identity.NodeDirectory;
import dev.swarm.worker.identity.NodeDirectory.State;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AddressMonitorTest {
  private static final String OLD = "192.0.2.1";
  private static final String NEW = "192.0.2.2";
  private static final State STATE = new State("0.0.0.0:2377", OLD + ":2400", OLD, List.of());

  /** A machine whose only interface is one that every test machine has. */
  private static AddressMonitor machine(String... addresses) {
    List<IpAddress> parsed =
        Stream.of(addresses).map(one -> IpAddress.parse(one).orElseThrow()).toList();
    return new AddressMonitor(Map.of("lo", parsed));
  }

  private static List<String> lost(AddressMonitor machine, State state) {
    return machine.conditions(machine.followed(state, false)).stream()
        .filter(condition -> condition.kind() == NodeCondition.Kind.ADDRESS_GONE)
        .map(NodeCondition::detail)
        .toList();
  }

  @Test
  void addressThatWasDetectedOrNamedByInterfaceIsFollowedAfterARestart(@TempDir Path disk)
      throws IOException {
    NodeDirectory directory = new NodeDirectory(disk, new SecureRandom());
    directory.create();
    for (String requested : List.of("", "lo:2400")) {
      directory.store(machine(OLD).chosen(STATE, requested, ""));
      State moved = machine(NEW, "2001:db8::1").followed(directory.state().orElseThrow(), false);
      assertEquals(List.of(NEW + ":2400", NEW), List.of(moved.advertise(), moved.dataPath()));
      assertEquals(OLD, machine(OLD).followed(moved, false).dataPath());
    }
  }

  @Test
  void addressIsKeptWhileTheMachineHasItAndReportedIfItsSuccessorIsUnclear() {
    State detected = machine(OLD).chosen(STATE, "", "");
    assertEquals(detected, machine(NEW, OLD).followed(detected, false));
    assertEquals(List.of(OLD), lost(machine(NEW, "192.0.2.3"), detected));
    assertEquals(List.of(OLD), lost(machine(), detected));
  }

  @Test
  void literalAddressIsReportedButNotFollowed() {
    assertEquals(List.of(OLD), lost(machine(NEW), machine(OLD).chosen(STATE, OLD, "")));
    assertEquals(List.of(OLD), lost(machine(NEW), machine(OLD).completed(STATE)));
    State listening = new State(OLD + ":2400", OLD + ":2400", OLD, List.of());
    assertEquals(List.of(OLD), lost(machine(NEW), machine(OLD).chosen(listening, "", "")));
  }

  @Test
  void addressBehindNatIsLeftAlone() {
    State translated = machine("10.0.0.1").chosen(STATE, OLD, "");
    assertEquals(translated, machine("10.0.0.2").followed(translated, false));
    assertEquals(List.of(), lost(machine("10.0.0.2"), translated));
  }

  @Test
  void separateDataPathAddressIsFollowedOrRepairedByAnUpdate() {
    State state = new State("0.0.0.0:2377", "203.0.113.1:2377", OLD, List.of());
    State named = machine(OLD).chosen(state, "203.0.113.1", "lo");
    assertEquals(NEW, machine(NEW).followed(named, false).dataPath());
    State literal = machine(OLD).chosen(state, "203.0.113.1", OLD);
    assertEquals(List.of(OLD), lost(machine(NEW), literal));
    assertEquals(OLD, machine(OLD).dataPathAfter(literal, state.advertise()));
    assertEquals(NEW, machine(NEW).dataPathAfter(literal, state.advertise()));
    assertEquals("203.0.113.1", machine().dataPathAfter(literal, state.advertise()));
  }

  @Test
  void newAdvertiseAddressReplacesOnlyADataPathAddressThatWasTheSame() {
    State separate = new State(STATE.listen(), STATE.advertise(), "203.0.113.1", List.of());
    assertEquals(
        "203.0.113.1", AddressDefaults.change(separate, STATE.listen(), NEW, "").dataPath());
    assertEquals(NEW, AddressDefaults.change(STATE, STATE.listen(), NEW, "").dataPath());
  }

  @Test
  void adoptedAddressIsFollowedUnlessItMayBeFloating() {
    State literal = machine(OLD).chosen(STATE, OLD, "");
    for (State state : List.of(STATE, literal)) {
      assertEquals(
          NEW + ":2400", machine(NEW).followed(machine(OLD).adopted(state), false).advertise());
    }
    assertEquals(List.of(OLD), lost(machine(NEW), machine(NEW, OLD).adopted(STATE)));
  }

  @Test
  void addressThatTheMachineNeverHadIsReportedAsNotLocal() {
    assertEquals(
        List.of(new NodeCondition(NodeCondition.Kind.ADDRESS_NOT_LOCAL, OLD)),
        machine(NEW).conditions(machine(NEW).chosen(STATE, OLD, "")));
    assertEquals(List.of(), machine(NEW).foreign(machine(OLD).chosen(STATE, OLD, "")));
    State loopback = new State("0.0.0.0:2377", "127.0.0.2:2377", "127.0.0.2", List.of());
    assertEquals(List.of(), machine(NEW).foreign(loopback));
  }
}
