import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads what a 64-bit Linux executable or shared library needs at run time. See elf(5). */
final class ElfFile {
  private static final int MAGIC = 0x7f454c46;
  private static final int HEADER_BYTES = 64;
  private static final int ELFCLASS64 = 2;
  private static final int ELFDATA2LSB = 1;
  private static final int EM_AARCH64 = 183;
  private static final int SHT_DYNAMIC = 6;
  private static final int SHT_GNU_VERNEED = 0x6ffffffe;
  private static final int DT_NEEDED = 1;
  private static final int DYNAMIC_ENTRY_BYTES = 16;

  /**
   * @param link the index of the section's string table
   * @param info for {@link #SHT_GNU_VERNEED}, the number of libraries
   */
  private record Section(int type, int offset, int size, int link, int info) {}

  private final ByteBuffer bytes;
  private final List<Section> sections = new ArrayList<>();

  private ElfFile(ByteBuffer bytes) {
    this.bytes = bytes;
    bytes.order(bytes.get(5) == ELFDATA2LSB ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
    int table = offsetAt(40);
    int entryBytes = bytes.getChar(58);
    int count = bytes.getChar(60);
    for (int at = table; sections.size() < count; at += entryBytes) {
      sections.add(
          new Section(
              bytes.getInt(at + 4),
              offsetAt(at + 24),
              offsetAt(at + 32),
              bytes.getInt(at + 40),
              bytes.getInt(at + 44)));
    }
  }

  /** Returns empty for any other kind of file. */
  static Optional<ElfFile> parse(ByteBuffer bytes) {
    return bytes.limit() >= HEADER_BYTES && bytes.getInt(0) == MAGIC && bytes.get(4) == ELFCLASS64
        ? Optional.of(new ElfFile(bytes))
        : Optional.empty();
  }

  boolean isArm64() {
    return bytes.getChar(18) == EM_AARCH64;
  }

  /** Returns names such as {@code libc.so.6}. */
  List<String> neededLibraries() {
    List<String> names = new ArrayList<>();
    for (Section section : sections(SHT_DYNAMIC)) {
      int end = section.offset() + section.size();
      for (int at = section.offset(); at < end; at += DYNAMIC_ENTRY_BYTES) {
        if (bytes.getLong(at) == DT_NEEDED) {
          names.add(string(section, offsetAt(at + 8)));
        }
      }
    }
    return names;
  }

  /** Returns symbol versions such as {@code GLIBC_2.17}. */
  List<String> neededVersions() {
    List<String> names = new ArrayList<>();
    for (Section section : sections(SHT_GNU_VERNEED)) {
      // A linked list of libraries (Elf64_Verneed), each with one of versions (Elf64_Vernaux).
      int library = section.offset();
      for (int libraries = section.info(); libraries > 0; libraries--) {
        int version = library + bytes.getInt(library + 8);
        for (int versions = bytes.getChar(library + 2); versions > 0; versions--) {
          names.add(string(section, bytes.getInt(version + 8)));
          version += bytes.getInt(version + 12);
        }
        library += bytes.getInt(library + 12);
      }
    }
    return names;
  }

  private List<Section> sections(int type) {
    return sections.stream().filter(section -> section.type() == type).toList();
  }

  private int offsetAt(int position) {
    return Math.toIntExact(bytes.getLong(position));
  }

  private String string(Section section, int index) {
    int start = sections.get(section.link()).offset() + index;
    int length = 0;
    while (bytes.get(start + length) != 0) {
      length++;
    }
    return StandardCharsets.UTF_8.decode(bytes.slice(start, length)).toString();
  }
}
