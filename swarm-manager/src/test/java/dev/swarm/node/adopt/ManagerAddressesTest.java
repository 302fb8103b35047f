package dev.swarm.node.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.manager.adopt.DockerDirectory.Settings;
import dev.swarm.node.adopt.ManagerAddresses.Machine;
import dev.swarm.worker.api.InvalidRequestException;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The machine has the addresses "here" and "also"; "old" and "public" are not its own. */
class ManagerAddressesTest {
  private static final Set<String> OWN = Set.of("here", "also");
  private static final Machine MACHINE = new Machine(true, OWN::contains, () -> "here");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # Raft    | local | listen    | advertise | data | alone | listen, advertise and data path
          here:1    | ''    | ''        | ''        | ''   | false | 0.0.0.0:1 here:1 here
          here:1    | ''    | here:1    | ''        | also | false | here:1 here:1 also
          public:1  | here  | 0.0.0.0:1 | public:1  | ''   | false | 0.0.0.0:1 public:1 public
          public:1  | ''    | 0.0.0.0:1 | public:1  | ''   | false | 0.0.0.0:1 public:1 public
          # The machine's address has changed.
          old:1     | old   | 0.0.0.0:1 | old:1     | ''   | true  | 0.0.0.0:1 here:1 here
          old:1     | old   | old:1     | old:1     | old  | true  | here:1 here:1 here
          old:1     | ''    | [::]:1    | ''        | also | true  | [::]:1 here:1 also
          old:1     | ''    | old:1     | old:1     | ''   | true  | here:1 here:1 here
          public:1  | old   | old:1     | public:1  | ''   | true  | here:1 public:1 public
          # After --force-new-cluster --advertise-addr
          old:1     | also  | 0.0.0.0:2 | also:2    | ''   | true  | 0.0.0.0:2 also:2 also
          also:1    | here  | 0.0.0.0:1 | here:1    | ''   | false | 0.0.0.0:1 here:1 here
          """)
  void addressesAreDockersCurrentOnesUnlessASingleNodeHasLostThem(
      String raft,
      String local,
      String listen,
      String advertise,
      String data,
      boolean alone,
      String expected) {
    var addresses =
        ManagerAddresses.of(
            raft, new Settings(local, "", listen, advertise, data, 0), alone, MACHINE);

    var state = addresses.state();
    assertEquals(expected, String.join(" ", state.listen(), state.advertise(), state.dataPath()));
    assertEquals(Optional.empty(), addresses.obstacle());
  }

  @ParameterizedTest
  @CsvSource({
    "old:1, old, 0.0.0.0:1, old:1, true, not an address of this machine",
    "old:1, '', 0.0.0.0:1, old:1, false, not an address of this machine",
    "old:1, '', 0.0.0.0:1, '', true, not an address of this machine",
    "old:1, here, 0.0.0.0:1, here:1, true, --advertise-addr old:1",
    "also:1, here, here:1, here:1, true, --advertise-addr also:1",
    "here:1, here, 0.0.0.0:2, here:2, true, --advertise-addr here:1"
  })
  void managerThatOtherNodesCouldNotReachIsRefused(
      String raft,
      String local,
      String listen,
      String advertise,
      boolean sameHostname,
      String text) {
    var machine = new Machine(sameHostname, OWN::contains, () -> "here");

    String obstacle =
        ManagerAddresses.of(raft, new Settings(local, "", listen, advertise, "", 0), false, machine)
            .obstacle()
            .orElseThrow();

    assertTrue(obstacle.contains(text), obstacle);
  }

  @Test
  void singleNodeWithSeveralNewAddressesNeedsTheDaemonOption() {
    var machine =
        new Machine(
            true,
            OWN::contains,
            () -> {
              throw new InvalidRequestException("multiple addresses");
            });

    String obstacle =
        ManagerAddresses.of("old:1", new Settings("old", "", "", "old:1", "", 0), true, machine)
            .obstacle()
            .orElseThrow();

    assertTrue(obstacle.contains("daemon with --swarm-default-advertise-addr"), obstacle);
  }
}
