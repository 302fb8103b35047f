package dev.swarm.cli.release;

import dev.swarm.core.api.Clock;
import dev.swarm.core.pki.UserAuthority;
import dev.swarm.core.pki.UserTlsContexts;
import dev.swarm.host.tls.TolerantSslContext;
import dev.swarm.host.tls.UserCredential;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.util.Optional;

/** Connects to a manager as a user. Unlike the Java client, it takes the manager's clock. */
final class UserChannel {
  private UserChannel() {}

  static ManagedChannel open(int port, UserCredential user, Clock clock) {
    return NettyChannelBuilder.forAddress("127.0.0.1", port)
        .sslContext(
            TolerantSslContext.client(
                () ->
                    UserTlsContexts.client(
                        user.key(), user.certificate(), user.authority(), clock, _ -> {}),
                Optional.of(UserAuthority.SERVER_NAME)))
        .overrideAuthority(UserAuthority.SERVER_NAME)
        .build();
  }
}
