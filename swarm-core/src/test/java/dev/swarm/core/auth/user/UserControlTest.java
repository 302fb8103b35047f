package dev.swarm.core.auth.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.auth.Grant;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.loop.adopt.LostChange;
import dev.swarm.core.loop.adopt.LostChanges;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.UserAuthority;
import dev.swarm.core.pki.UserCertificate;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.HealthRules;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.CreateUserRequest;
import dev.swarm.v1.RemoveUserRequest;
import dev.swarm.v1.RenewUserRequest;
import dev.swarm.v1.UpdateUserRequest;
import dev.swarm.v1.UserAccessSpec;
import dev.swarm.v1.UserRole;
import docker.swarmkit.v1.NodeRole;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UserControlTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final UserCertificate CI = new UserCertificate("ci", "key-1");

  private final ControlApiFixture swarm = new ControlApiFixture();

  UserControlTest() {
    swarm.cluster();
  }

  private static Decision<UserAccessSpec> access(Consumer<UserAccessSpec.Builder> edit) {
    UserAccessSpec.Builder spec = UserAccessSpec.newBuilder().setEnabled(true);
    edit.accept(spec);
    return UserAccessControl.set(spec.build(), UserAuthority.create(RANDOM));
  }

  private void enable(boolean enabled) {
    swarm.accept(access(spec -> spec.setEnabled(enabled)));
  }

  private static Decision<UserControl.Created> create(
      String key, Consumer<CreateUserRequest.Builder> edit) {
    CreateUserRequest.Builder request = CreateUserRequest.newBuilder();
    request.getSpecBuilder().setName("ci").setRole(UserRole.USER_ROLE_DEPLOYER).addStacks("shop-*");
    edit.accept(request);
    return UserControl.create(request.build(), key);
  }

  private void createCi() {
    enable(true);
    swarm.accept(create("key-1", builder -> {}));
  }

  private void removeCi() {
    swarm.accept(UserControl.remove(RemoveUserRequest.newBuilder().setName("ci").build()));
  }

  private Principal authenticate(UserCertificate certificate) throws CredentialException {
    return UserControl.authenticate(swarm.snapshot, certificate, swarm.now);
  }

  private void assertDenied(String message, UserCertificate certificate) {
    String actual =
        assertThrows(CredentialException.class, () -> authenticate(certificate)).getMessage();
    assertTrue(actual.contains(message), actual);
  }

  private void assertRejected(String message, Decision<?> request) {
    String actual = swarm.reject(request).message();
    assertTrue(actual.contains(message), actual);
  }

  @Test
  void aUserIsValidForNinetyDaysByDefault() throws CredentialException {
    createCi();
    swarm.now = swarm.now.plus(Duration.ofDays(90)).minusSeconds(1);
    assertEquals(
        new Principal("ci", Role.DEPLOYER, List.of("shop-*"), List.of()), authenticate(CI));
    swarm.now = swarm.now.plusSeconds(1);
    assertDenied("expired at " + swarm.now, CI);
    assertTrue(UserControl.list(swarm.snapshot, swarm.now).getUsers(0).getExpired());
  }

  @Test
  void creatingARemovedNameAgainDoesNotReviveItsCredential() throws CredentialException {
    createCi();
    removeCi();
    assertDenied("has been revoked", CI);
    swarm.accept(create("key-2", builder -> {}));
    assertDenied("has been revoked", CI);
    assertEquals("ci", authenticate(new UserCertificate("ci", "key-2")).name());
  }

  @Test
  void onlyTheSameRequestReplacesACredential() {
    enable(true);
    swarm.accept(create("key-1", request -> request.setRequestId("a")));
    for (String other : List.of("", "b")) {
      assertEquals(
          Rejection.Kind.ALREADY_EXISTS,
          swarm.reject(create("key-2", request -> request.setRequestId(other))).kind());
    }
    swarm.accept(create("key-2", request -> request.setRequestId("a")));
    assertDenied("has been revoked", CI);
  }

  @Test
  void disablingAccessSuspendsTheUsersAndKeepsTheirCa() throws CredentialException {
    assertRejected("user access is disabled", create("key-1", builder -> {}));
    createCi();
    ByteString authority = authority();
    enable(false);
    assertDenied("user access is disabled", CI);
    enable(true);
    assertEquals("ci", authenticate(CI).name());
    assertEquals(authority, authority());
  }

  @Test
  void disablingAccessWithoutUsersReplacesTheCa() {
    enable(true);
    ByteString authority = authority();
    enable(false);
    enable(true);
    assertNotEquals(authority, authority());
  }

  private ByteString authority() {
    return UserAccessControl.enabled(swarm.snapshot).orElseThrow().caCertificate();
  }

  @Test
  void anUpdateChangesThePermissionsOfTheSameCredential() throws CredentialException {
    createCi();
    UpdateUserRequest.Builder update =
        UpdateUserRequest.newBuilder().setName("ci").addRemoveStacks("shop-*");
    assertRejected("at least one stack", UserControl.update(update.build()));
    swarm.accept(UserControl.update(update.addAddStacks("blog").addAddNetworks("proxy").build()));
    assertEquals(
        new Principal("ci", Role.DEPLOYER, List.of("blog"), List.of("proxy")), authenticate(CI));
    assertRejected("user cd not found", UserControl.update(update.setName("cd").build()));
  }

  @Test
  void invalidUsersAreRejected() {
    enable(true);
    assertInvalid("not a valid user name", request -> request.getSpecBuilder().setName("a,OU=b"));
    assertInvalid("needs a role", request -> request.getSpecBuilder().clearRole());
    assertInvalid("needs a role", request -> request.getSpecBuilder().setRoleValue(9));
    assertInvalid(
        "only a deployer", request -> request.getSpecBuilder().setRole(UserRole.USER_ROLE_VIEWER));
    assertInvalid("at least one stack", request -> request.getSpecBuilder().clearStacks());
    assertInvalid(
        "not a valid stack pattern", request -> request.getSpecBuilder().addStacks("[a-z]"));
    assertInvalid("not a valid network name", request -> request.getSpecBuilder().addNetworks("*"));
    assertInvalid(
        "from 0 to 32",
        request ->
            IntStream.range(0, 32).forEach(n -> request.getSpecBuilder().addStacks("s" + n)));
    assertInvalid("cannot be negative", request -> request.getExpiresAfterBuilder().setSeconds(-1));
    assertInvalid(
        "longer than 1825 days",
        request -> request.setExpiresAfter(Durations.toWire(Duration.ofDays(1826))));
  }

  private void assertInvalid(String message, Consumer<CreateUserRequest.Builder> edit) {
    assertRejected(message, create("key-1", edit));
  }

  @Test
  void theNumberOfUsersIsLimited() {
    enable(true);
    IntStream.range(0, UserControl.USERS_MAX)
        .forEach(
            n -> swarm.accept(create("key", request -> request.getSpecBuilder().setName("u" + n))));
    assertInvalid("maximum of 1000 users", builder -> {});
  }

  @Test
  void invalidSettingsAreRejected() {
    assertRejected("from 1 to 65535", access(spec -> spec.setPort(-1)));
    assertRejected("another port", access(spec -> spec.setPort(2377)));
    assertRejected("not a valid server name", access(spec -> spec.addNames("lb.example:2376")));
    assertEquals(
        2376,
        swarm
            .accept(access(spec -> spec.addNames("lb.example").addNames("2001:db8::1")))
            .getPort());
  }

  /** A failure here would close the managers' port to the nodes too. */
  @Test
  void noNameKeepsAManagerFromIssuingItsServerCertificate() throws Exception {
    List<String> names =
        List.of(
            "",
            "1",
            "my_host",
            "höst",
            "1.2.3.04",
            "1.2.3.4.",
            ":::",
            "1::2::3",
            ":1::",
            "1::2:",
            "::ffff:192.0.2.1",
            "fe80::1%eth0",
            "10.0.0.0/8");
    var certificate =
        UserAuthority.create(RANDOM).issueServer(names, swarm.now, RANDOM).certificate();
    assertEquals(
        1 + names.stream().filter(UserAuthority::isServerName).count(),
        certificate.getSubjectAlternativeNames().size());
  }

  @Test
  void revertingAnAdoptionReportsTheUsers() {
    Snapshot docker = swarm.snapshot;
    createCi();
    assertEquals(
        List.of("users"),
        LostChanges.between(docker, swarm.snapshot, NodeId.NONE).stream()
            .map(LostChange::name)
            .toList());
  }

  @Test
  void healthReportsALongLivedUserFromItsLastTwoWeeks() {
    createCi();
    swarm.accept(
        create(
            "key",
            request ->
                request
                    .setExpiresAfter(Durations.toWire(Duration.ofDays(2)))
                    .getSpecBuilder()
                    .setName("guest")));
    assertEquals(List.of(), expiring(1));
    assertEquals(List.of(), expiring(75));
    assertEquals(1, expiring(77).size());
    assertEquals(List.of("the credential of user ci expires in 5 days"), expiring(85));
    assertEquals(List.of("the credential of user ci has expired"), expiring(91));
    enable(false);
    assertEquals(List.of(), expiring(85));
  }

  private List<String> expiring(int days) {
    var at = swarm.now.plus(Duration.ofDays(days));
    return HealthRules.judge(
            HealthFacts.of(at, swarm.snapshot, List.of(), List.of(), List.of(), true))
        .problems()
        .stream()
        .filter(problem -> problem.contains("user"))
        .map(problem -> problem.substring(0, problem.indexOf(':')))
        .toList();
  }

  private static Decision<?> renew(String key, Consumer<RenewUserRequest.Builder> edit) {
    RenewUserRequest.Builder request = RenewUserRequest.newBuilder().setName("ci");
    edit.accept(request);
    return UserControl.renew(request.build(), key);
  }

  @Test
  void aRenewalKeepsTheOldKeyForADayEvenIfItIsRepeated() throws CredentialException {
    createCi();
    swarm.accept(renew("lost", request -> request.setRequestId("a")));
    swarm.accept(renew("key-2", request -> request.setRequestId("a")));
    assertDenied("revoked", new UserCertificate("ci", "lost"));
    swarm.now = swarm.now.plus(Duration.ofDays(1)).minusSeconds(1);
    Principal before = authenticate(CI);
    swarm.now = swarm.now.plusSeconds(1);
    assertDenied("expired", CI);
    assertEquals(before, authenticate(new UserCertificate("ci", "key-2")));
  }

  @Test
  void aRenewalNeverExtendsTheOldKeyAndCanRevokeIt() {
    createCi();
    swarm.now = swarm.now.plus(Duration.ofDays(91));
    swarm.accept(renew("key-2", builder -> {}));
    assertDenied("expired", CI);
    swarm.accept(renew("key-3", request -> request.setOverlap(Durations.toWire(Duration.ZERO))));
    assertDenied("revoked", new UserCertificate("ci", "key-2"));
    assertRejected("negative", renew("key", request -> request.getOverlapBuilder().setSeconds(-1)));
    assertRejected("not found", renew("key", request -> request.setName("cd")));
  }

  @Test
  void anUpdateThatRemovesNothingOrNamesNoSettingIsRejected() {
    createCi();
    for (Grant kind : Grant.values()) {
      UpdateUserRequest.Builder update = UpdateUserRequest.newBuilder().setName("ci");
      kind.set(update, "remove_", List.of("shop-eu"));
      assertRejected(
          "cannot remove " + kind.noun() + " shop-eu", UserControl.update(update.build()));
    }
    assertInvalid("ulimits=memlock", request -> request.getSpecBuilder().addSettings("memlock"));
  }

  @Test
  void aRestoreRevokesEveryCredentialUntilItsRenewal() throws CredentialException {
    createCi();
    NodeId manager = swarm.node("m", Node.State.READY, NodeRole.MANAGER);
    swarm.snapshot =
        Restoration.begin(
            swarm.snapshot, swarm.snapshot.nodes().find(manager).orElseThrow(), swarm.now);
    assertDenied("restore --finish", CI);
    swarm.accept(Restoration.finish(List.of()));
    assertDenied("has been revoked", CI);

    swarm.accept(UserControl.renew(RenewUserRequest.newBuilder().setName("ci").build(), "new"));
    assertDenied("has been revoked", CI);
    assertEquals("ci", authenticate(new UserCertificate("ci", "new")).name());
  }
}
