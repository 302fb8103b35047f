package dev.swarm.manager;

import static dev.swarm.manager.LoopbackCluster.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.User;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.UserAuthority;
import dev.swarm.core.pki.UserCertificate;
import dev.swarm.core.pki.UserTlsContexts;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.host.SystemClock;
import dev.swarm.host.tls.TolerantSslContext;
import dev.swarm.host.tls.UserCredential;
import dev.swarm.manager.LoopbackCluster.Machine;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.manager.rpc.tls.ForwardedCaller;
import dev.swarm.manager.rpc.tls.UserAuthenticator;
import dev.swarm.node.client.ExecRequest;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.ForwardedUser;
import dev.swarm.v1.GetCallerRequest;
import dev.swarm.v1.UpdateUserRequest;
import dev.swarm.v1.UserAccessSpec;
import dev.swarm.v1.UserRole;
import dev.swarm.v1.UserSpec;
import dev.swarm.v1.UsersGrpc;
import dev.swarm.worker.api.PermissionDeniedException;
import docker.swarmkit.v1.DispatcherGrpc;
import docker.swarmkit.v1.HealthCheckRequest;
import docker.swarmkit.v1.HealthGrpc;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.WatchGrpc;
import docker.swarmkit.v1.WatchMessage;
import docker.swarmkit.v1.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Authenticates users on real managers: directly, through a follower, and in process. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UserAuthenticationTest {
  private static final String USERS = UserAuthority.SERVER_NAME;

  private final List<ManagedChannel> channels = new ArrayList<>();
  private Path directory;
  private LoopbackCluster swarm;
  private Machine leader;
  private Machine follower;
  private Machine worker;
  private int users;

  @BeforeAll
  void startManagers(@TempDir Path directory) throws Exception {
    this.directory = directory;
    swarm = new LoopbackCluster(directory);
    Machine first = swarm.bootstrap("m1");
    Machine second = swarm.join("m2");
    worker = swarm.join("worker");
    swarm.promote(second);
    leader = swarm.leading();
    follower = leader == first ? second : first;
    swarm.awaitState(state -> state.featureLevel() >= FeatureLevel.MINIMUM);
  }

  @AfterAll
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    swarm.close();
  }

  @BeforeEach
  void enable() {
    setAccess(true);
  }

  private SwarmClient admin() {
    return SwarmClient.of(leader.running().localChannel());
  }

  private void setAccess(boolean enabled) {
    admin()
        .users()
        .setAccess(UserAccessSpec.newBuilder().setEnabled(enabled).addNames("lb.example").build());
    done(follower.running().upToDate());
  }

  private UserCredential create() {
    UserSpec.Builder spec =
        UserSpec.newBuilder().setName("u" + ++users).setRole(UserRole.USER_ROLE_DEPLOYER);
    String text = admin().users().create(spec.addStacks("shop").build(), Duration.ZERO);
    done(follower.running().upToDate());
    return UserCredential.parse(text);
  }

  private static SSLContext tls(UserCredential user) {
    return UserTlsContexts.client(
        user.key(), user.certificate(), user.authority(), new SystemClock(), _ -> {});
  }

  private Channel dial(Machine to, Supplier<SSLContext> tls, String serverName) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", to.port)
            .sslContext(TolerantSslContext.client(tls, Optional.of(serverName)))
            .overrideAuthority(serverName)
            .build();
    channels.add(channel);
    return channel;
  }

  private Channel dial(Machine to, UserCredential user) {
    return dial(to, () -> tls(user), USERS);
  }

  private static UserSpec caller(Channel channel) {
    return UsersGrpc.newBlockingStub(channel)
        .withDeadlineAfter(60, TimeUnit.SECONDS)
        .getCaller(GetCallerRequest.getDefaultInstance())
        .getUser();
  }

  private Context inProcess(UserCredential user) throws CredentialException {
    return CallingUser.as(
        follower
            .running()
            .users()
            .authenticate(UserCertificate.of(user.certificate()).orElseThrow()));
  }

  private static void assertFails(Status.Code code, String message, Executable call) {
    assertStatus(code, message, assertThrows(StatusRuntimeException.class, call).getStatus());
  }

  private static void assertStatus(Status.Code code, String message, Status status) {
    assertEquals(code, status.getCode(), status.toString());
    assertTrue(String.valueOf(status.getDescription()).contains(message), status.toString());
  }

  @Test
  void theLeaderKnowsTheUserOnEveryPath() throws Exception {
    UserCredential user = create();
    for (Machine manager : List.of(leader, follower)) {
      UserSpec direct = caller(dial(manager, user));
      assertEquals(
          List.of(user.user(), List.of("shop")), List.of(direct.getName(), direct.getStacksList()));
      Channel local = manager.running().localChannel();
      assertEquals(direct, inProcess(user).call(() -> caller(local)));
      assertEquals("", caller(local).getName());
      for (Role role : List.of(Role.VIEWER, Role.ADMIN)) {
        Principal unstored = new Principal("socket:1", role, List.of(), List.of());
        assertEquals(unstored, Principal.of(CallingUser.as(unstored).call(() -> caller(local))));
      }
    }
  }

  @Test
  void theLeaderRejectsARevokedUserWhomAnotherManagerHasAuthenticated() throws Exception {
    UserCredential user = create();
    Context stale = inProcess(user);
    admin().users().remove(user.user());
    SwarmClient client = SwarmClient.of(follower.running().localChannel());
    // The Java client must not lose the user when it leaves the caller's context.
    for (Runnable call :
        List.<Runnable>of(
            client::cluster, client::events, () -> client.exec(ExecRequest.of("web", "date")))) {
      String message =
          String.valueOf(
              assertThrows(PermissionDeniedException.class, () -> stale.run(call)).getMessage());
      assertTrue(message.contains("has been revoked"), message);
    }
  }

  @Test
  void revocationEndsAUnaryCallThatWithholdsItsRequest() throws Exception {
    UserCredential user = create();
    Channel channel = dial(leader, user);
    CompletableFuture<Status> closed = new CompletableFuture<>();
    channel
        .newCall(UsersGrpc.getGetCallerMethod(), CallOptions.DEFAULT)
        .start(
            new ClientCall.Listener<>() {
              @Override
              public void onClose(Status status, Metadata trailers) {
                closed.complete(status);
              }
            },
            new Metadata());
    var _ = caller(channel); // the first call's headers have arrived too

    admin().users().remove(user.user());

    assertStatus(Status.Code.UNAUTHENTICATED, "has been revoked", closed.get());
  }

  @Test
  void aLaggingManagerCatchesUpBeforeItRejectsAUser() throws Exception {
    var known = new AtomicReference<>(swarm.state());
    UserCredential user = create();
    var lagging =
        new UserAuthenticator(
            known::get,
            () -> CompletableFuture.completedStage(known.updateAndGet(snapshot -> swarm.state())),
            follower.id(),
            "127.0.0.1",
            new SystemClock(),
            new SecureRandom(),
            new VirtualTime(Instant.EPOCH),
            Runnable::run);
    UserCertificate certificate = UserCertificate.of(user.certificate()).orElseThrow();
    assertFalse(lagging.accepts(certificate));
    assertEquals(user.user(), lagging.authenticate(certificate).principal().name());
  }

  @Test
  void aUserIsNeverANode() throws Exception {
    UserSpec spec = UserSpec.newBuilder().setName("root").setRole(UserRole.USER_ROLE_ADMIN).build();
    UserCredential user = UserCredential.parse(admin().users().create(spec, Duration.ZERO));
    done(follower.running().upToDate());
    Context inProcess = inProcess(user);
    for (Machine manager : List.of(leader, follower)) {
      for (Channel channel : List.of(dial(manager, user), manager.running().localChannel())) {
        assertFails(
            Status.Code.PERMISSION_DENIED,
            "users cannot call",
            () ->
                inProcess.call(() ->
                    DispatcherGrpc.newBlockingStub(channel)
                        .heartbeat(HeartbeatRequest.getDefaultInstance())));
        assertFails(
            Status.Code.PERMISSION_DENIED,
            "users cannot call",
            () ->
                inProcess.call(() ->
                    HealthGrpc.newBlockingStub(channel)
                        .check(HealthCheckRequest.getDefaultInstance())));
      }
    }
  }

  @Test
  void theHandshakeForUsersRejectsANodesCertificate() {
    NodeIdentity node = follower.identity.current();
    UserCredential user = create();
    UserCredential mixed =
        new UserCredential(
            "m", List.of(), List.of(), node.key(), node.chain().getFirst(), user.authority());
    assertFails(Status.Code.UNAVAILABLE, "", () -> caller(dial(leader, mixed)));
  }

  @Test
  void onlyAManagerCanNameAUser() {
    UserCredential user = create();
    UserSpec root = UserSpec.newBuilder().setName("root").setRole(UserRole.USER_ROLE_ADMIN).build();
    String ofWorker =
        "swarm-worker/" + worker.identity.current().clusterId() + "/" + worker.id().value();
    for (Machine manager : List.of(leader, follower)) {
      for (Channel channel :
          List.of(dial(manager, user), swarm.channel(worker.identity, manager))) {
        for (String forwardedFor : List.of("", "user", ofWorker.replace("worker/", "manager/"))) {
          assertFails(
              Status.Code.PERMISSION_DENIED,
              "only managers",
              () -> caller(claiming(root, forwardedFor, channel)));
        }
      }
    }
    // An older follower forwards a worker's headers unchanged.
    assertFails(
        Status.Code.PERMISSION_DENIED,
        "only managers",
        () -> caller(claiming(root, ofWorker, swarm.channel(follower.identity, leader))));
  }

  private static Channel claiming(UserSpec user, String forwardedFor, Channel channel) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("swarm-user-bin", Metadata.BINARY_BYTE_MARSHALLER),
        ForwardedUser.newBuilder().setSpec(user).build().toByteArray());
    if (!forwardedFor.isEmpty()) {
      headers.put(
          Metadata.Key.of(ForwardedCaller.HEADER_NAME, Metadata.ASCII_STRING_MARSHALLER),
          forwardedFor);
    }
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Test
  void revocationEndsStreams() throws Exception {
    UserCredential user = create();
    assertStreamsEnd(
        user,
        () -> admin().users().remove(user.user()),
        Status.Code.UNAUTHENTICATED,
        "has been revoked");
  }

  @Test
  void expiryEndsStreams() throws Exception {
    UserCredential user = create();
    User stored = swarm.state().table(StoredKinds.USERS).find(user.user()).orElseThrow();
    Runnable expireSoon =
        () ->
            swarm.commit(
                new Change.Put<>(
                    StoredKinds.USERS,
                    new User(
                        stored.meta(),
                        stored.spec(),
                        Instant.now().plusMillis(500),
                        stored.keyDigest(),
                        "")));
    assertStreamsEnd(user, expireSoon, Status.Code.UNAUTHENTICATED, "expired at");
  }

  @Test
  void newPermissionsEndStreamsSoThatClientsOpenThemAgain() throws Exception {
    UserCredential user = create();
    var update = UpdateUserRequest.newBuilder().setName(user.user()).addAddStacks("blog").build();
    assertStreamsEnd(
        user, () -> admin().users().update(update), Status.Code.UNAVAILABLE, "have changed");
  }

  @Test
  void disablingAccessEndsStreamsAndClosesThePortToUsers() throws Exception {
    UserCredential user = create();
    assertStreamsEnd(
        user, () -> setAccess(false), Status.Code.UNAUTHENTICATED, "access is disabled");
    assertEquals(Optional.empty(), follower.running().users().endpoint());
    assertCannotConnect("does not accept users", user);
  }

  private void assertStreamsEnd(
      UserCredential user, Runnable cause, Status.Code code, String message) throws Exception {
    Context inProcess = inProcess(user);
    List<CompletableFuture<Status>> streams = new ArrayList<>();
    for (Machine manager : List.of(leader, follower)) {
      streams.add(watch(dial(manager, user)));
      streams.add(inProcess.call(() -> watch(manager.running().localChannel())));
    }
    CompletableFuture<Status> ofAnother = watch(leader.running().localChannel());
    cause.run();
    streams.forEach(stream -> assertStatus(code, message, done(stream)));
    assertFalse(ofAnother.isDone());
  }

  private static CompletableFuture<Status> watch(Channel channel) {
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<Status> ended = new CompletableFuture<>();
    var services = WatchRequest.WatchEntry.newBuilder().setKind("service").setActionValue(7);
    WatchGrpc.newStub(channel)
        .watch(
            WatchRequest.newBuilder().addEntries(services).build(),
            new StreamObserver<>() {
              @Override
              public void onNext(WatchMessage message) {
                begun.complete(true);
              }

              @Override
              public void onError(Throwable failure) {
                begun.completeExceptionally(failure);
                ended.complete(Status.fromThrowable(failure));
              }

              @Override
              public void onCompleted() {
                ended.complete(Status.OK);
              }
            });
    assertTrue(done(begun));
    return ended;
  }

  @Test
  void connectSaysWhyACredentialIsUnusable() throws Exception {
    UserCredential user = create();
    admin().users().remove(user.user());
    assertCannotConnect("has been revoked", user);

    SecureRandom random = new SecureRandom();
    UserAuthority other = UserAuthority.create(random);
    var certificate =
        other.issueUser(
            "ci",
            user.certificate().getPublicKey(),
            Instant.now(),
            Instant.now().plusSeconds(600),
            random);
    assertCannotConnect(
        "belongs to another swarm",
        new UserCredential(
            "ci", List.of(), user.grpc(), user.key(), certificate, other.certificate()));
  }

  private void assertCannotConnect(String message, UserCredential user) throws IOException {
    Path file = Files.writeString(directory.resolve("credential"), user.format());
    String actual =
        String.valueOf(
            assertThrows(PermissionDeniedException.class, () -> SwarmClient.connect(file))
                .getMessage());
    assertTrue(actual.contains(message), actual);
  }

  @Test
  void theServerCertificateHasTheNamesThatTheDockerCliChecks() throws Exception {
    var endpoint = follower.running().users().endpoint().orElseThrow();
    Set<Object> names =
        endpoint.keys().certificate().getSubjectAlternativeNames().stream()
            .map(name -> name.get(1))
            .collect(Collectors.toSet());
    assertTrue(names.containsAll(Set.of("127.0.0.1", "localhost", "lb.example")), names.toString());
    assertEquals(List.of(new HostPort("127.0.0.1", endpoint.port())), create().engineApi());
  }

  @Test
  void eventsDoNotCarryTheUsersCa() {
    var _ = create();
    try (var events = admin().events()) {
      setAccess(false);
      admin().updateCluster(spec -> spec.getAnnotationsBuilder().putLabels("users", "" + ++users));
      String key =
          swarm
              .state()
              .table(StoredKinds.USER_ACCESS)
              .values()
              .iterator()
              .next()
              .caKey()
              .toStringUtf8()
              .lines()
              .toList()
              .get(1);
      String first = events.poll(Duration.ofMinutes(1)).orElseThrow().toString();
      assertFalse(first.contains(key) || admin().cluster().toString().contains(key));
    }
  }
}
