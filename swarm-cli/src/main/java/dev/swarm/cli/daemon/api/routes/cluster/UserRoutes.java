package dev.swarm.cli.daemon.api.routes.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderRoutes;
import dev.swarm.cli.daemon.api.users.UserPort;
import dev.swarm.cli.json.UserJsonMappings;
import dev.swarm.core.auth.user.UserSpecs;
import dev.swarm.v1.CreateUserRequest;
import dev.swarm.v1.GetUserAccessRequest;
import dev.swarm.v1.ListUsersRequest;
import dev.swarm.v1.RemoveUserRequest;
import dev.swarm.v1.RenewUserRequest;
import dev.swarm.v1.UpdateUserRequest;
import dev.swarm.v1.UserAccessSpec;
import dev.swarm.v1.UsersGrpc;
import dev.swarm.v1.UsersGrpc.UsersBlockingStub;
import java.io.IOException;

/** The routes that manage users and the port on which the managers accept them. */
public final class UserRoutes extends LeaderRoutes<UsersBlockingStub> {
  private final UserPort port;

  public UserRoutes(LeaderGrpcClient swarm, UserPort port) {
    super(swarm, UsersGrpc::newBlockingStub);
    this.port = port;
  }

  public void caller(ApiExchange exchange) throws IOException {
    exchange.reply(200, UserJsonMappings.SPEC.write(UserSpecs.of(exchange.caller())));
  }

  public void access(ApiExchange exchange) throws IOException {
    UserAccessSpec access = leader().getUserAccess(GetUserAccessRequest.getDefaultInstance());
    exchange.reply(200, UserJsonMappings.ACCESS.write(access));
  }

  public void setAccess(ApiExchange exchange) throws IOException {
    UserAccessSpec request = exchange.body(UserJsonMappings.ACCESS, UserAccessSpec.class);
    UserAccessSpec access = leader().setUserAccess(request);
    ObjectNode out = UserJsonMappings.ACCESS.write(access);
    if (access.getEnabled()) {
      port.awaitEnabled(access.getPort()).ifPresent(problem -> out.put("Warning", problem));
    }
    exchange.reply(200, out);
  }

  public void list(ApiExchange exchange) throws IOException {
    exchange.replyList(
        leader().listUsers(ListUsersRequest.getDefaultInstance()).getUsersList(),
        UserJsonMappings.USER::write);
  }

  public void create(ApiExchange exchange) throws IOException {
    CreateUserRequest request = exchange.body(UserJsonMappings.CREATE, CreateUserRequest.class);
    exchange.reply(201, UserJsonMappings.CREATED.write(leader().createUser(request)));
  }

  public void update(ApiExchange exchange) throws IOException {
    UpdateUserRequest request =
        exchange.body(UserJsonMappings.UPDATE, UpdateUserRequest.class).toBuilder()
            .setName(exchange.variable("name"))
            .build();
    exchange.reply(200, UserJsonMappings.USER.write(leader().updateUser(request)));
  }

  public void renew(ApiExchange exchange) throws IOException {
    RenewUserRequest request =
        exchange.body(UserJsonMappings.RENEW, RenewUserRequest.class).toBuilder()
            .setName(exchange.variable("name"))
            .build();
    exchange.reply(200, UserJsonMappings.CREATED.write(leader().renewUser(request)));
  }

  public void remove(ApiExchange exchange) throws IOException {
    var _ =
        leader()
            .removeUser(RemoveUserRequest.newBuilder().setName(exchange.variable("name")).build());
    exchange.reply(204);
  }
}
