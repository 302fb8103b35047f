package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterContainer;

/**
 * Fuzzes every gRPC method. The manager must stay leader, accept writes, and return no internal
 * error for a parseable message. For a longer run, set {@code -Dswarm.fuzz.messages} to the number
 * of messages per try.
 */
class HostileMessagesProperties {
  private static final int MESSAGES_A_TRY = Integer.getInteger("swarm.fuzz.messages", 10);
  private static final int TASKS_MAX = 2_000;
  private static final List<MethodDescriptor<?, ?>> METHODS = RawGrpcClient.methods().toList();

  private static FuzzedManagerFixture manager = new FuzzedManagerFixture();

  @Property(tries = 60)
  void fuzzedMessagesNeverStopTheManager(@ForAll long seed) {
    Random dice = new Random(seed);
    for (int i = 0; i < MESSAGES_A_TRY; i++) {
      attack(METHODS.get(dice.nextInt(METHODS.size())), dice);
      if (manager.tasks() > TASKS_MAX) {
        manager.close();
        manager = new FuzzedManagerFixture();
      }
    }
  }

  private static void attack(MethodDescriptor<?, ?> method, Random dice) {
    Message base = manager.base(method);
    MessageFuzzer fuzzed = new MessageFuzzer(dice);
    List<byte[]> messages = new ArrayList<>();
    int count = method.getType().clientSendsOneMessage() ? 1 : 1 + dice.nextInt(3);
    for (int i = 0; i < count; i++) {
      messages.add(fuzzed.mutate(base.toByteArray()));
    }
    boolean sound = messages.stream().allMatch(bytes -> MessageFuzzer.isMessage(base, bytes));
    RawGrpcClient.CallResult callResult = manager.attack(method, messages);
    String told =
        method.getFullMethodName()
            + " "
            + messages.stream().map(HexFormat.of()::formatHex).toList()
            + ": "
            + callResult.status();
    assertTrue(manager.leads(), told);
    assertEquals(0, manager.faults(), told);
    assertFalse(sound && callResult.isInternalError(), told);
  }

  @AfterContainer
  static void close() {
    manager.close();
  }
}
