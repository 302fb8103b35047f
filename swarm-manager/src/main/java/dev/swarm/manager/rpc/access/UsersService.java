package dev.swarm.manager.rpc.access;

import dev.swarm.core.api.Clock;
import dev.swarm.core.auth.user.UserAccessControl;
import dev.swarm.core.auth.user.UserControl;
import dev.swarm.core.auth.user.UserSpecs;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.UserAuthority;
import dev.swarm.core.pki.UserCertificate;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.host.tls.UserCredential;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.manager.rpc.tls.RequestIds;
import dev.swarm.v1.CreateUserRequest;
import dev.swarm.v1.CreateUserResponse;
import dev.swarm.v1.GetCallerRequest;
import dev.swarm.v1.GetCallerResponse;
import dev.swarm.v1.GetUserAccessRequest;
import dev.swarm.v1.ListUsersRequest;
import dev.swarm.v1.ListUsersResponse;
import dev.swarm.v1.RemoveUserRequest;
import dev.swarm.v1.RemoveUserResponse;
import dev.swarm.v1.RenewUserRequest;
import dev.swarm.v1.UpdateUserRequest;
import dev.swarm.v1.UserAccessSpec;
import dev.swarm.v1.UserInfo;
import dev.swarm.v1.UsersGrpc;
import io.grpc.stub.StreamObserver;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** Implements the Users gRPC service. */
public final class UsersService extends UsersGrpc.UsersImplBase {
  private final Requests requests;
  private final Supplier<List<Peer>> managers;
  private final Clock clock;
  private final SecureRandom random;
  private final Executor replies;

  /** Creates a service that signs certificates and builds replies on {@code replies}. */
  public UsersService(
      Requests requests,
      Supplier<List<Peer>> managers,
      Clock clock,
      SecureRandom random,
      Executor replies) {
    this.requests = requests;
    this.managers = managers;
    this.clock = clock;
    this.random = random;
    this.replies = replies;
  }

  @Override
  public void getUserAccess(GetUserAccessRequest request, StreamObserver<UserAccessSpec> observer) {
    read(UserAccessControl::get, observer);
  }

  @Override
  public void setUserAccess(UserAccessSpec request, StreamObserver<UserAccessSpec> observer) {
    Replies.submit(
        requests, UserAccessControl.set(request, UserAuthority.create(random)), observer);
  }

  @Override
  public void createUser(CreateUserRequest request, StreamObserver<CreateUserResponse> observer) {
    KeyPair keys = PrivateKeys.generate(random);
    Replies.answer(
        requests
            .submit(
                RequestIds.current()
                    .whileExists(
                        state ->
                            state.table(StoredKinds.USERS).contains(request.getSpec().getName()),
                        UserControl.create(request, UserCertificate.digest(keys.getPublic()))))
            .thenApplyAsync(created -> withCredential(created, keys), replies),
        observer);
  }

  @Override
  public void renewUser(RenewUserRequest request, StreamObserver<CreateUserResponse> observer) {
    KeyPair keys = PrivateKeys.generate(random);
    Replies.answer(
        requests
            .submit(UserControl.renew(request, UserCertificate.digest(keys.getPublic())))
            .thenApplyAsync(renewed -> withCredential(renewed, keys), replies),
        observer);
  }

  private CreateUserResponse withCredential(UserControl.Created created, KeyPair keys) {
    UserInfo user = created.user();
    String name = user.getSpec().getName();
    UserAuthority authority = UserAccessControl.authority(created.access());
    X509Certificate certificate =
        authority.issueUser(
            name, keys.getPublic(), clock.now(), Durations.toJava(user.getExpiresAt()), random);
    List<HostPort> grpc = grpcAddresses();
    UserCredential credential =
        new UserCredential(
            name,
            onPort(grpc, created.access().spec().getPort()),
            grpc,
            keys.getPrivate(),
            certificate,
            authority.certificate());
    return CreateUserResponse.newBuilder().setUser(user).setCredential(credential.format()).build();
  }

  @Override
  public void listUsers(ListUsersRequest request, StreamObserver<ListUsersResponse> observer) {
    read(state -> UserControl.list(state, clock.now()), observer);
  }

  @Override
  public void updateUser(UpdateUserRequest request, StreamObserver<UserInfo> observer) {
    UpdateUserRequest nothing = UpdateUserRequest.newBuilder().setName(request.getName()).build();
    Replies.answer(
        requests.submit(
            RequestIds.current().once(UserControl.update(request), UserControl.update(nothing))),
        observer);
  }

  @Override
  public void removeUser(RemoveUserRequest request, StreamObserver<RemoveUserResponse> observer) {
    Replies.submit(requests, UserControl.remove(request), observer);
  }

  @Override
  public void getCaller(GetCallerRequest request, StreamObserver<GetCallerResponse> observer) {
    GetCallerResponse.Builder response = GetCallerResponse.newBuilder();
    CallingUser.current().map(UserSpecs::of).ifPresent(response::setUser);
    List<HostPort> grpc = grpcAddresses();
    grpc.forEach(address -> response.addGrpc(address.toString()));
    onPort(grpc, UserAccessControl.get(requests.snapshot()).getPort())
        .forEach(address -> response.addEngineApi(address.toString()));
    observer.onNext(response.build());
    observer.onCompleted();
  }

  private <R> void read(Function<Snapshot, R> query, StreamObserver<R> observer) {
    Replies.answer(requests.read().thenApplyAsync(query, replies), observer);
  }

  private List<HostPort> grpcAddresses() {
    return managers.get().stream().map(Peer::address).sorted().map(HostPort::manager).toList();
  }

  private static List<HostPort> onPort(List<HostPort> managers, int port) {
    return managers.stream().map(manager -> new HostPort(manager.host(), port)).distinct().toList();
  }
}
