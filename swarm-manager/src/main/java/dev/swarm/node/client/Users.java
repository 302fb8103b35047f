package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.CreateUserRequest;
import dev.swarm.v1.GetUserAccessRequest;
import dev.swarm.v1.ListUsersRequest;
import dev.swarm.v1.RemoveUserRequest;
import dev.swarm.v1.RenewUserRequest;
import dev.swarm.v1.UpdateUserRequest;
import dev.swarm.v1.UserAccessSpec;
import dev.swarm.v1.UserInfo;
import dev.swarm.v1.UserSpec;
import dev.swarm.v1.UsersGrpc;
import dev.swarm.v1.UsersGrpc.UsersBlockingStub;
import dev.swarm.worker.api.InvalidRequestException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/**
 * Manages the users who call the swarm from outside, like {@code swarm user}.
 *
 * {@snippet :
 * swarm.users().setAccess(UserAccessSpec.newBuilder().setEnabled(true).build());
 * UserSpec ci = UserSpec.newBuilder().setName("ci").setRole(USER_ROLE_DEPLOYER).addStacks("shop-*").build();
 * String credential = swarm.users().create(ci, ofDays(30));
 * }
 */
@PublicApi
public final class Users {
  private final RetryingManagerConnection connection;

  Users(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  /** Returns whether and where the managers accept users. */
  public UserAccessSpec access() {
    return call(users -> users.getUserAccess(GetUserAccessRequest.getDefaultInstance()));
  }

  /**
   * Replaces the setting for user access. Disabling it ends the users' streams, but keeps the
   * users.
   */
  public UserAccessSpec setAccess(UserAccessSpec access) {
    Arguments.notNull("access", access);
    return call(users -> users.setUserAccess(access));
  }

  /**
   * Creates a user, and returns the text of its credential file for {@link SwarmClient#connect}.
   * The text contains a private key, and cannot be requested again.
   *
   * @param expiresAfter at most 5 years; zero for 90 days
   * @throws AlreadyExistsException if the name is in use
   * @throws InvalidRequestException if user access is disabled
   */
  public String create(UserSpec spec, Duration expiresAfter) {
    Arguments.notNull("spec", spec, "expiresAfter", expiresAfter);
    CreateUserRequest request =
        CreateUserRequest.newBuilder()
            .setSpec(spec)
            .setExpiresAfter(Durations.toWire(expiresAfter))
            .setRequestId(UUID.randomUUID().toString())
            .build();
    return call(users -> users.createUser(request)).getCredential();
  }

  /**
   * Returns the text of a new credential file for a user, who may have expired.
   *
   * @param expiresAfter at most 5 years; zero for 90 days
   * @param overlap how long the current credential stays valid; zero revokes it
   * @throws NotFoundException if the user does not exist
   */
  public String renew(String name, Duration expiresAfter, Duration overlap) {
    Arguments.notNull("name", name, "expiresAfter", expiresAfter);
    Arguments.notNull("overlap", overlap);
    RenewUserRequest request =
        RenewUserRequest.newBuilder()
            .setName(name)
            .setExpiresAfter(Durations.toWire(expiresAfter))
            .setOverlap(Durations.toWire(overlap))
            .setRequestId(UUID.randomUUID().toString())
            .build();
    return call(users -> users.renewUser(request)).getCredential();
  }

  /** Returns all users, including expired ones, sorted by name. */
  public List<UserInfo> list() {
    return call(users -> users.listUsers(ListUsersRequest.getDefaultInstance())).getUsersList();
  }

  /**
   * Changes a deployer's grants. The credential stays valid.
   *
   * @throws InvalidRequestException if the deployer lacks a grant that the change removes
   * @throws NotFoundException if the user does not exist
   */
  public UserInfo update(UpdateUserRequest change) {
    Arguments.notNull("change", change);
    return call(users -> users.updateUser(change));
  }

  /**
   * Removes a user, which revokes the credential and ends the user's streams.
   *
   * @throws NotFoundException if the user does not exist
   */
  public void remove(String name) {
    Arguments.notNull("name", name);
    RemoveUserRequest request = RemoveUserRequest.newBuilder().setName(name).build();
    connection.remove(UsersGrpc::newBlockingStub, users -> users.removeUser(request));
  }

  private <R> R call(Function<UsersBlockingStub, R> request) {
    return connection.callService(UsersGrpc::newBlockingStub, request);
  }
}
