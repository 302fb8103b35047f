package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.swarm.testing.TestSuite;
import io.grpc.MethodDescriptor;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends requests in which each field in turn is oversized, out of range or missing. The manager
 * must return no internal error, stay leader and accept writes.
 */
@Timeout(900)
class InvalidRequestFieldsTest {
  static Stream<String> services() {
    return RawGrpcClient.methods()
        .map(MethodDescriptor::getServiceName)
        .map(String::valueOf)
        .distinct();
  }

  @ParameterizedTest
  @MethodSource("services")
  void invalidValueInAnyFieldCausesNoInternalError(String service) {
    try (FuzzedManagerFixture manager = new FuzzedManagerFixture()) {
      List<MethodDescriptor<?, ?>> methods =
          RawGrpcClient.methods().filter(each -> service.equals(each.getServiceName())).toList();
      // Oversized values take most of the time. So the default suite sends them only for every
      // third field, and only once, because a field has the same limits in every request.
      Set<FieldDescriptor> oversized = new HashSet<>();
      Predicate<FieldDescriptor> oversize =
          field -> TestSuite.FULL || (field.getIndex() % 3 == 0 && oversized.add(field));
      for (MethodDescriptor<?, ?> method : methods) {
        Message base = manager.base(method);
        attack(manager, method, "as it should be", base);
        InvalidFieldGenerator.on(
            base, oversize, (what, message) -> attack(manager, method, what, message));
      }
      assertTrue(manager.attacks() >= methods.size());
      assertEquals(0, manager.faults(), "mistakes of ours, contained");
    }
  }

  private static void attack(
      FuzzedManagerFixture manager, MethodDescriptor<?, ?> method, String what, Message message) {
    String told = method.getFullMethodName() + ", " + what;
    RawGrpcClient.CallResult callResult = manager.attack(method, message);
    assertFalse(callResult.isInternalError(), () -> told + ": " + callResult.status());
    assertTrue(manager.leads(), told);
    assertEquals(0, manager.faults(), () -> told + ": a mistake of ours, contained");
  }
}
