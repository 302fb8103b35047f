package dev.swarm.manager.rpc.audit;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.benmanes.caffeine.cache.Scheduler;
import com.google.protobuf.ByteString;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.manager.Manager;
import dev.swarm.manager.rpc.access.DenialAuditor;
import dev.swarm.manager.rpc.access.MethodAccess;
import dev.swarm.manager.rpc.access.RoleInterceptor;
import dev.swarm.manager.rpc.api.RevisionsService;
import dev.swarm.manager.rpc.edge.LineBudget;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ListRevisionsRequest;
import dev.swarm.v1.RevisionsGrpc;
import io.grpc.Contexts;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AuditLogTest {
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private final AuditLog audit =
      new AuditLog(
          new VirtualTime(Instant.EPOCH),
          lines::add,
          summary -> new LineBudget(nanos::get, Scheduler.disabledScheduler(), summary));
  private volatile Optional<Principal> user = Optional.empty();

  @Test
  void textIsEscapedAndShortened() {
    audit.record("a\"b\\", "op\n\u001b", "\u202e".repeat(10_000), "ok");
    String line = lines.getFirst();
    assertTrue(
        line.startsWith(
            "{\"time\":\"1970-01-01T00:00:00Z\",\"caller\":\"a\\\"b\\\\\",\"operation\":\"op\\u000a\\u001b\","),
        line);
    assertTrue(line.endsWith("\\u202e...\",\"result\":\"ok\"}") && line.length() < 1000, line);
  }

  @Test
  void aTokenInPlaceOfAnIdIsHidden() {
    audit.record("root", "Invitations/RemoveInvitation", "SWMTKN-1-abc-def", "not_found");
    assertTrue(lines.getFirst().contains("\"object\":\"SWMTKN-(hidden)\""), lines.getFirst());
  }

  @Test
  void aFloodOfDenialsIsCounted() {
    for (int i = 0; i < 1000; i++) {
      audit.denied("eve", "op", "", "no");
    }
    assertEquals(5, lines.size());
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(2));
    audit.denied("eve", "op", "", "no");
    assertTrue(lines.get(5).endsWith("\"result\":\"denied\",\"count\":995}"), lines.get(5));
  }

  private final class Authenticator implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      if (user.isEmpty()) {
        call.close(Status.UNAUTHENTICATED.withDescription("revoked"), new Metadata());
        return new ServerCall.Listener<>() {};
      }
      return Contexts.interceptCall(CallingUser.as(user.get()), call, headers, next);
    }
  }

  @Test
  void eachChangeAndDenialHasOneLineWithoutData() throws IOException {
    try (Manager manager = Manager.inMemory()) {
      manager.ready().toCompletableFuture().join();
      var roles =
          new RoleInterceptor(
              Map.of(
                  RevisionsGrpc.getApplyDataMethod().getFullMethodName(),
                      new MethodAccess(Role.DEPLOYER, true),
                  RevisionsGrpc.getListRevisionsMethod().getFullMethodName(),
                      new MethodAccess(Role.VIEWER, false)),
              manager.requests()::snapshot,
              audit);
      String name = InProcessServerBuilder.generateName();
      Server server =
          InProcessServerBuilder.forName(name)
              .addService(
                  ServerInterceptors.intercept(
                      new RevisionsService(manager.requests(), Runnable::run),
                      roles,
                      new Authenticator(),
                      new DenialAuditor(audit)))
              .build()
              .start();
      ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
      try {
        callAsEveryone(RevisionsGrpc.newBlockingStub(channel));
      } finally {
        channel.shutdownNow();
        server.shutdownNow();
      }
    }
    assertEquals(
        List.of(
            "unknown  denied", "viewer  denied", "deployer shop_key denied", "admin shop_key ok"),
        lines.stream()
            .map(line ->
                line.replaceFirst(
                    ".*caller\":\"(.*)\",\"operation\":\"Revisions/ApplyData\",\"object\":\"(.*)\",\"result\":\"(\\w+).*",
                    "$1 $2 $3"))
            .toList());
    assertFalse(lines.toString().contains("hunter2"));
  }

  private void callAsEveryone(RevisionsGrpc.RevisionsBlockingStub revisions) {
    ApplyDataRequest.Builder apply = ApplyDataRequest.newBuilder();
    apply
        .getSecretBuilder()
        .setData(ByteString.copyFromUtf8("hunter2"))
        .getAnnotationsBuilder()
        .setName("shop_key")
        .putLabels(StackLabel.KEY, "shop");
    assertThrows(StatusRuntimeException.class, () -> revisions.applyData(apply.build()));
    for (Role role : Role.values()) {
      user =
          Optional.of(
              new Principal(
                  role.name().toLowerCase(java.util.Locale.ROOT),
                  role,
                  List.of("bank"),
                  List.of()));
      var _ = revisions.listRevisions(ListRevisionsRequest.newBuilder().setStack("shop").build());
      if (role == Role.ADMIN) {
        var _ = revisions.applyData(apply.build());
      } else {
        assertThrows(StatusRuntimeException.class, () -> revisions.applyData(apply.build()));
      }
    }
  }
}
