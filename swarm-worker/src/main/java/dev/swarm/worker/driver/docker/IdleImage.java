package dev.swarm.worker.driver.docker;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.TarEncoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;

/**
 * The files of an image whose only program waits until it is killed. The daemon generates the
 * image, so a node needs no registry for it.
 */
final class IdleImage {
  static final String PROGRAM = "/hold";

  private static final short ELF_HEADER_BYTES = 64;
  private static final short PROGRAM_HEADER_BYTES = 56;
  private static final long LOAD_ADDRESS = 0x400000;
  private static final long LARGEST_PAGE_BYTES = 64 << 10;

  private static final short AMD64 = 62;
  private static final String AMD64_CODE =
      "b822000000" // mov eax, 34 (pause)
          + "0f05" // syscall
          + "ebf7"; // jmp to the start

  private static final short ARM64 = 183;
  private static final String ARM64_CODE =
      "000080d2" // mov x0, 0
          + "010080d2" // mov x1, 0
          + "020080d2" // mov x2, 0
          + "030080d2" // mov x3, 0
          + "280980d2" // mov x8, 73 (ppoll)
          + "010000d4" // svc 0
          + "faffff17"; // b to the start

  private IdleImage() {}

  /** Returns a tar archive for {@code docker import}. */
  static byte[] archive(String architecture) {
    byte[] program = program(architecture);
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    try {
      TarEncoder tar = new TarEncoder(archive, false);
      tar.add(Entry.of(PROGRAM.substring(1), Entry.Kind.FILE, program.length), program);
      tar.finish();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return archive.toByteArray();
  }

  /** Returns an empty file for an unknown architecture, so a container exists but cannot start. */
  static byte[] program(String architecture) {
    return switch (architecture) {
      case "x86_64", "amd64" -> executable(AMD64, AMD64_CODE);
      case "aarch64", "arm64" -> executable(ARM64, ARM64_CODE);
      default -> new byte[0];
    };
  }

  /** Returns a static ELF file with one segment. */
  private static byte[] executable(short machine, String hexCode) {
    byte[] code = HexFormat.of().parseHex(hexCode);
    int codeOffset = ELF_HEADER_BYTES + PROGRAM_HEADER_BYTES;
    int size = codeOffset + code.length;
    ByteBuffer file = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);

    file.put(new byte[] {0x7f, 'E', 'L', 'F', 2, 1, 1}); // 64 bits, little-endian, version 1
    file.put(new byte[9]);
    file.putShort((short) 2).putShort(machine).putInt(1); // an executable of version 1
    file.putLong(LOAD_ADDRESS + codeOffset); // the entry point
    file.putLong(ELF_HEADER_BYTES).putLong(0); // the offsets of the program and section headers
    file.putInt(0).putShort(ELF_HEADER_BYTES); // no flags
    file.putShort(PROGRAM_HEADER_BYTES).putShort((short) 1);
    file.put(new byte[6]); // no sections

    file.putInt(1).putInt(5); // a loaded segment, readable and executable
    file.putLong(0).putLong(LOAD_ADDRESS).putLong(LOAD_ADDRESS); // from the start of the file
    file.putLong(size).putLong(size).putLong(LARGEST_PAGE_BYTES);
    return file.put(code).array();
  }
}
