package dev.swarm.core.network.gossip;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A decoded MessagePack map from a gossip message. It uses the old format, with one type for text
 * and bytes. The MessagePack library is avoided: only a dozen types are needed, and it uses unsafe
 * memory access, which newer JVMs will forbid.
 *
 * @param fields the values by name, each a Long, a Boolean, a byte[] or a nested Map
 */
record MsgPack(Map<String, Object> fields) {
  private static final int FIELDS_MAX = 64;
  private static final int DEPTH_MAX = 4;
  private static final Object NIL = new Object();

  private static final int FIX_MAP = 0x80;
  private static final int FIX_ARRAY = 0x90;
  private static final int FIX_RAW = 0xa0;
  private static final int RAW_16 = 0xda;
  private static final int RAW_32 = 0xdb;

  /** Reads one map and advances the buffer past it. */
  static MsgPack read(ByteBuffer from) throws MalformedException {
    int first = Byte.toUnsignedInt(from.get());
    int size =
        switch (first) {
          case 0xde -> Short.toUnsignedInt(from.getShort());
          case 0xdf -> from.getInt();
          default -> (first & 0xf0) == FIX_MAP ? first & 0x0f : -1;
        };
    return new MsgPack(fields(from, size, 0));
  }

  private static Map<String, Object> fields(ByteBuffer from, int size, int depth)
      throws MalformedException {
    if (size < 0 || size > FIELDS_MAX || depth > DEPTH_MAX) {
      throw new MalformedException(
          "the gossip message is not a MessagePack map, or the map is too large or too deeply"
              + " nested");
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    for (int i = 0; i < size; i++) {
      if (!(value(from, depth) instanceof byte[] name)) {
        throw new MalformedException("a MessagePack map key in the gossip message is not a string");
      }
      Object value = value(from, depth);
      if (value != NIL) {
        fields.put(new String(name, StandardCharsets.UTF_8), value);
      }
    }
    return fields;
  }

  private static Object value(ByteBuffer from, int depth) throws MalformedException {
    int form = Byte.toUnsignedInt(from.get());
    if (form < FIX_MAP) {
      return (long) form;
    }
    if (form < FIX_ARRAY) {
      return fields(from, form & 0x0f, depth + 1);
    }
    if (form < FIX_RAW) {
      return skip(from, form & 0x0f, depth + 1);
    }
    if (form < 0xc0) {
      return raw(from, form & 0x1f);
    }
    if (form >= 0xe0) {
      return (long) (byte) form;
    }
    return switch (form) {
      case 0xc0 -> NIL;
      case 0xc2 -> false;
      case 0xc3 -> true;
      case 0xcc -> Byte.toUnsignedLong(from.get());
      case 0xcd -> Short.toUnsignedLong(from.getShort());
      case 0xce -> Integer.toUnsignedLong(from.getInt());
      case 0xd0 -> (long) from.get();
      case 0xd1 -> (long) from.getShort();
      case 0xd2 -> (long) from.getInt();
      case 0xcf, 0xd3 -> from.getLong();
      case 0xc4, 0xd9 -> raw(from, Byte.toUnsignedInt(from.get()));
      case 0xc5, RAW_16 -> raw(from, Short.toUnsignedInt(from.getShort()));
      case 0xc6, RAW_32 -> raw(from, from.getInt());
      default -> throw new MalformedException("unknown MessagePack type: " + form);
    };
  }

  private static Object skip(ByteBuffer from, int size, int depth) throws MalformedException {
    if (depth > DEPTH_MAX) {
      throw new MalformedException(
          "MessagePack values in the gossip message are nested too deeply");
    }
    for (int i = 0; i < size; i++) {
      var _ = value(from, depth);
    }
    return NIL;
  }

  private static byte[] raw(ByteBuffer from, int length) throws MalformedException {
    if (length < 0 || length > from.remaining()) {
      throw new MalformedException(
          "a MessagePack value declares a length that exceeds the size of the gossip message");
    }
    byte[] bytes = new byte[length];
    from.get(bytes);
    return bytes;
  }

  long number(String name) {
    return fields.get(name) instanceof Long number ? number : 0;
  }

  boolean flag(String name) {
    return fields.get(name) instanceof Boolean flag && flag;
  }

  byte[] bytes(String name) {
    return fields.get(name) instanceof byte[] bytes ? bytes : new byte[0];
  }

  String text(String name) {
    return new String(bytes(name), StandardCharsets.UTF_8);
  }

  /** Encodes one MessagePack map. Fields must be added in alphabetical order. */
  static final class Writer {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    Writer message(int fields) {
      out.write(FIX_MAP | fields);
      return this;
    }

    Writer with(String name, long value) {
      name(name);
      if (value < FIX_MAP) {
        out.write((int) value);
      } else if (value <= 0xff) {
        number(0xcc, value, Byte.BYTES);
      } else if (value <= 0xffff) {
        number(0xcd, value, Short.BYTES);
      } else {
        number(0xce, value, Integer.BYTES);
      }
      return this;
    }

    Writer with(String name, boolean value) {
      name(name);
      out.write(value ? 0xc3 : 0xc2);
      return this;
    }

    Writer with(String name, String value) {
      return with(name, value.getBytes(StandardCharsets.UTF_8));
    }

    Writer with(String name, byte[] value) {
      name(name);
      raw(value);
      return this;
    }

    Writer withNothing(String name) {
      name(name);
      out.write(0xc0);
      return this;
    }

    private void name(String name) {
      raw(name.getBytes(StandardCharsets.UTF_8));
    }

    private void raw(byte[] value) {
      if (value.length < 0x20) {
        out.write(FIX_RAW | value.length);
      } else if (value.length <= 0xffff) {
        number(RAW_16, value.length, Short.BYTES);
      } else {
        number(RAW_32, value.length, Integer.BYTES);
      }
      out.writeBytes(value);
    }

    private void number(int form, long value, int bytes) {
      out.write(form);
      for (int i = bytes - 1; i >= 0; i--) {
        out.write((int) (value >>> (i * Byte.SIZE)));
      }
    }

    byte[] done() {
      return out.toByteArray();
    }
  }
}
