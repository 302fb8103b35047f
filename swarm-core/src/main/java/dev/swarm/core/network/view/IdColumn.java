package dev.swarm.core.network.view;

import com.google.protobuf.ByteString;
import dev.swarm.v1.PackedIds;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Converts between a list of IDs and {@link PackedIds}. An ID that the receiver knows is sent as
 * its position among the known IDs. Neither side stores these numbers, so none can be stale.
 */
final class IdColumn {
  private static final int TEXT = 0;
  private static final int BINARY = 1;
  private static final int FIRST_POSITION = 2;

  private static final int ID_DIGITS = 25;
  private static final Pattern BASE_36_ID = Pattern.compile("[0-9a-z]{" + ID_DIGITS + "}");
  private static final int ID_BYTES = 17;

  /** Numbering sorts all known IDs, which a much shorter list does not repay. */
  private static final int KNOWN_PER_ID_MAX = 256;

  private IdColumn() {}

  static <K> PackedIds write(List<K> ids, Collection<K> known, Function<K, String> text) {
    boolean numbered = known.size() <= (long) KNOWN_PER_ID_MAX * ids.size();
    List<String> sorted = numbered ? sorted(known, text) : List.of();
    PackedIds.Builder column = PackedIds.newBuilder();
    ByteBuffer binary = ByteBuffer.allocate(ID_BYTES * ids.size());
    int previous = 0;
    for (K key : ids) {
      String id = text.apply(key);
      int position = Collections.binarySearch(sorted, id);
      int code;
      if (position >= 0) {
        code = FIRST_POSITION + position;
      } else if (BASE_36_ID.matcher(id).matches()) {
        code = BINARY;
        byte[] number = new BigInteger(id, Character.MAX_RADIX).toByteArray();
        binary.put(new byte[ID_BYTES - number.length]).put(number);
      } else {
        code = TEXT;
        column.addTexts(id);
      }
      column.addCodes(code - previous);
      previous = code;
    }
    return column
        .setBinary(ByteString.copyFrom(binary.flip()))
        .setKnownHash(sorted.isEmpty() ? 0 : hash(sorted))
        .build();
  }

  /**
   * @throws IllegalArgumentException if the writer has numbered other IDs than {@code known}
   */
  static <K> List<String> read(PackedIds column, Collection<K> known, Function<K, String> text) {
    List<String> sorted = column.getKnownHash() == 0 ? List.of() : sorted(known, text);
    if (column.getKnownHash() != 0 && column.getKnownHash() != hash(sorted)) {
      throw new IllegalArgumentException(
          "a network state update refers to another state than this node's");
    }
    Iterator<String> texts = column.getTextsList().iterator();
    ByteBuffer binary = column.getBinary().asReadOnlyByteBuffer();
    String[] ids = new String[column.getCodesCount()];
    int code = 0;
    for (int i = 0; i < ids.length; i++) {
      code += column.getCodes(i);
      ids[i] =
          switch (code) {
            case TEXT -> texts.next();
            case BINARY -> readBinary(binary);
            default -> sorted.get(code - FIRST_POSITION);
          };
    }
    return List.of(ids);
  }

  private static String readBinary(ByteBuffer from) {
    byte[] number = new byte[ID_BYTES];
    from.get(number);
    String digits = new BigInteger(1, number).toString(Character.MAX_RADIX);
    return "0".repeat(ID_DIGITS - digits.length()) + digits;
  }

  /**
   * Comparing strings is slow, so this first sorts numbers that consist of an ID's prefix and its
   * position. The second sort then takes about one pass.
   */
  private static <K> List<String> sorted(Collection<K> known, Function<K, String> text) {
    String[] ids = known.stream().map(text).toArray(String[]::new);
    long[] keys = new long[ids.length];
    Arrays.setAll(keys, i -> (long) prefix(ids[i]) << Integer.SIZE | i);
    Arrays.sort(keys);
    String[] sorted = new String[ids.length];
    Arrays.setAll(sorted, i -> ids[(int) keys[i]]);
    Arrays.sort(sorted);
    return Arrays.asList(sorted);
  }

  private static int prefix(String id) {
    int prefix = 0;
    for (int i = 0; i < Integer.BYTES; i++) {
      prefix = prefix << Byte.SIZE | (i < id.length() ? id.charAt(i) & 0xff : 0);
    }
    return prefix;
  }

  /** Java specifies the hash codes of lists and strings. The result is never 0. */
  private static int hash(List<String> sorted) {
    int hash = sorted.hashCode();
    return hash == 0 ? 1 : hash;
  }
}
