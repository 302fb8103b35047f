package dev.swarm.core.model.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.ExecStart;
import dev.swarm.v1.TerminalSize;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExecProtocolTest {
  private static String program(String first) {
    return ExecProtocol.program(
        ExecStart.newBuilder().addCommand(first).addCommand("argument").build());
  }

  private static Optional<String> outputProblem(int bytes) {
    return Bounds.OF_NODES.problem(
        ExecOutput.newBuilder().setStdout(ByteString.copyFrom(new byte[bytes])).build());
  }

  private static Optional<String> scriptProblem(int bytes) {
    ExecStart.Builder start = ExecStart.newBuilder().addCommand("x".repeat(bytes));
    return Bounds.OF_NODES.problem(ExecInput.newBuilder().setStart(start).build());
  }

  @Test
  void loggedProgramOmitsArgumentsEvenIfTheyAreInTheFirstWord() {
    assertEquals("/bin/sh", program("/bin/sh"));
    assertEquals("mysql...", program("mysql -psecret\nmore"));
    assertEquals("PASSWORD...", program("PASSWORD=secret"));
  }

  @Test
  void oversizedChunksAndCommandsAreRejected() {
    assertEquals(Optional.empty(), outputProblem(ExecProtocol.OUTPUT_BYTES_MAX));
    assertTrue(outputProblem(ExecProtocol.OUTPUT_BYTES_MAX + 1).isPresent());
    assertEquals(Optional.empty(), scriptProblem(128 << 10));
    assertTrue(scriptProblem(ExecProtocol.START_BYTES_MAX).isPresent());
  }

  @Test
  void terminalSizeMustFitIn16Bits() {
    TerminalSize.Builder size = TerminalSize.newBuilder().setRows(65_535);
    assertEquals(Optional.empty(), ExecProtocol.problem(size.build()));
    assertTrue(ExecProtocol.problem(size.setColumns(65_536).build()).isPresent());
    assertTrue(ExecProtocol.problem(size.setColumns(-1).build()).isPresent());
  }
}
