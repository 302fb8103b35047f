package dev.swarm.core.base.template;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The functions that a template may call: Go's built-ins, Docker's additions and those supplied by
 * the caller.
 */
final class TemplateFunctions {
  private static final String NAMES =
      " upper lower title truncate join split pad println print printf len index"
          + " eq ne lt le gt ge and or not ";

  private static final int SPLIT_ITEMS_MAX = 1 << 19;

  private final Map<String, Template.Function> more;

  TemplateFunctions(Map<String, Template.Function> more) {
    this.more = Map.copyOf(more);
  }

  boolean exists(String name) {
    return more.containsKey(name) || NAMES.contains(" " + name + " ");
  }

  /**
   * Calls the function {@code name}, which must exist.
   *
   * @throws IllegalArgumentException if the arguments are invalid
   */
  Object call(String name, List<Object> arguments) {
    Template.Function own = more.get(name);
    return own == null ? builtIn(name, arguments) : own.call(arguments);
  }

  /** Returns false for the functions that only select an existing value. */
  static boolean createsValue(String name) {
    return !name.equals("index") && !name.equals("and") && !name.equals("or");
  }

  /**
   * Rejects an oversized string. A function whose result can be many times larger than its largest
   * argument must call this while it builds the result.
   */
  static void checkLength(int length) {
    if (length > TemplateEvaluator.CHARS_MAX) {
      throw tooLarge(TemplateEvaluator.CHARS_MAX + " characters");
    }
  }

  private static IllegalArgumentException tooLarge(String limit) {
    return new IllegalArgumentException("the result is too large: the limit is " + limit);
  }

  /** Formats and joins {@code values}, and fails as soon as the result is too large. */
  static String joined(String separator, List<?> values) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < values.size(); i++) {
      out.append(i == 0 ? "" : separator).append(show(values.get(i)));
      checkLength(out.length());
    }
    return out.toString();
  }

  private static Object builtIn(String name, List<Object> a) {
    return switch (name) {
      case "upper" -> string(arg(a, 0, 1)).toUpperCase(Locale.ROOT);
      case "lower" -> string(arg(a, 0, 1)).toLowerCase(Locale.ROOT);
      case "title" -> title(string(arg(a, 0, 1)));
      case "truncate" -> truncate(string(arg(a, 0, 2)), integer(arg(a, 1, 2)));
      case "pad" -> pad(string(arg(a, 0, 3)), integer(arg(a, 1, 3)), integer(arg(a, 2, 3)));
      case "join" -> join(arg(a, 0, 2), string(arg(a, 1, 2)));
      case "split" -> split(string(arg(a, 0, 2)), string(arg(a, 1, 2)));
      case "print" -> print(a);
      case "println" -> joined(" ", a) + "\n";
      case "printf" -> printf(a);
      case "len" -> (long) length(arg(a, 0, 1));
      case "index" -> index(a);
      case "and" -> firstThat(a, false);
      case "or" -> firstThat(a, true);
      case "not" -> !isTruthy(arg(a, 0, 1));
      case "eq" -> equalsAny(a);
      case "ne" -> !same(arg(a, 0, 2), arg(a, 1, 2));
      case "lt" -> compare(arg(a, 0, 2), arg(a, 1, 2)) < 0;
      case "le" -> compare(arg(a, 0, 2), arg(a, 1, 2)) <= 0;
      case "gt" -> compare(arg(a, 0, 2), arg(a, 1, 2)) > 0;
      case "ge" -> compare(arg(a, 0, 2), arg(a, 1, 2)) >= 0;
      default -> throw new IllegalStateException("no function " + name);
    };
  }

  /** Formats a value as Go does: maps as {@code map[a:b]}, lists as {@code [a b]}. */
  static String show(Object value) {
    // Tables need only these two cases. Linking a pattern switch takes a third of a listing's time.
    if (value instanceof String || value instanceof Boolean) {
      return value.toString();
    }
    return switch (value) {
      case Map<?, ?> map -> {
        Map<String, String> sorted = new TreeMap<>();
        map.forEach((key, item) -> sorted.put(String.valueOf(key), show(item)));
        List<String> pairs = new ArrayList<>();
        sorted.forEach((key, item) -> pairs.add(key + ":" + item));
        yield "map[" + String.join(" ", pairs) + "]";
      }
      case List<?> list ->
          "[" + String.join(" ", list.stream().map(TemplateFunctions::show).toList()) + "]";
      case Nothing.ABSENT -> "";
      case Nothing.NIL -> "<nil>";
      case BigDecimal number -> number.toPlainString();
      default -> value.toString();
    };
  }

  /** Returns whether a value is true in an {@code if}: not empty, zero or false. */
  static boolean isTruthy(Object value) {
    // As in show, the cases of tables avoid the pattern switch.
    if (value instanceof Boolean bool) {
      return bool;
    }
    if (value instanceof String text) {
      return !text.isEmpty();
    }
    return switch (value) {
      case Map<?, ?> map -> !map.isEmpty();
      case List<?> list -> !list.isEmpty();
      case Long number -> number != 0;
      case BigDecimal number -> number.signum() != 0;
      default -> false;
    };
  }

  private static Object arg(List<Object> arguments, int index, int count) {
    if (arguments.size() != count) {
      throw new IllegalArgumentException(
          "wrong number of arguments: want " + count + ", got " + arguments.size());
    }
    return arguments.get(index);
  }

  private static String string(Object value) {
    return switch (value) {
      case String text -> text;
      case Nothing.ABSENT -> "";
      default -> throw new IllegalArgumentException("expected string; found " + show(value));
    };
  }

  private static int integer(Object value) {
    if (value instanceof Long number && number == number.intValue()) {
      return number.intValue();
    }
    throw new IllegalArgumentException("expected integer; found " + show(value));
  }

  private static String title(String text) {
    return text.isEmpty()
        ? text
        : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
  }

  private static String truncate(String text, int length) {
    if (length < 0 || text.codePointCount(0, text.length()) <= length) {
      return text;
    }
    return text.substring(0, text.offsetByCodePoints(0, length));
  }

  private static String pad(String text, int before, int after) {
    if (text.isEmpty()) {
      return text;
    }
    if (before < 0 || after < 0 || before > 10_000 || after > 10_000) {
      throw new IllegalArgumentException("the template function pad needs widths from 0 to 10000");
    }
    return " ".repeat(before) + text + " ".repeat(after);
  }

  private static String join(Object list, String separator) {
    return switch (list) {
      case Nothing none -> "";
      case List<?> items -> joined(separator, items);
      default -> throw new IllegalArgumentException("expected a list; found " + show(list));
    };
  }

  private static List<String> split(String text, String separator) {
    List<String> items =
        separator.isEmpty()
            ? text.codePoints().limit(SPLIT_ITEMS_MAX + 1).mapToObj(Character::toString).toList()
            : List.of(text.split(Pattern.quote(separator), SPLIT_ITEMS_MAX + 1));
    if (items.size() > SPLIT_ITEMS_MAX) {
      throw tooLarge(SPLIT_ITEMS_MAX + " items");
    }
    return items;
  }

  /** Concatenates values like Go's Print, with a space between two non-strings. */
  private static String print(List<Object> values) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < values.size(); i++) {
      if (i > 0 && !(values.get(i) instanceof String) && !(values.get(i - 1) instanceof String)) {
        out.append(' ');
      }
      out.append(show(values.get(i)));
      checkLength(out.length());
    }
    return out.toString();
  }

  private static String printf(List<Object> arguments) {
    if (arguments.isEmpty()) {
      throw new IllegalArgumentException("printf needs a format");
    }
    return GoPrintfFormatter.format(
        string(arguments.getFirst()), arguments.subList(1, arguments.size()));
  }

  private static int length(Object value) {
    return switch (value) {
      case Map<?, ?> map -> map.size();
      case List<?> list -> list.size();
      case String text -> text.getBytes(StandardCharsets.UTF_8).length;
      case Nothing none -> 0;
      default -> throw new IllegalArgumentException("len of " + show(value));
    };
  }

  private static Object index(List<Object> arguments) {
    if (arguments.isEmpty()) {
      throw new IllegalArgumentException("the template function index needs a map or a list");
    }
    Object value = arguments.getFirst();
    for (Object key : arguments.subList(1, arguments.size())) {
      value = item(value, key);
    }
    return value;
  }

  private static Object item(Object of, Object key) {
    return switch (of) {
      case List<?> list -> {
        int at = integer(key);
        if (at < 0 || at >= list.size()) {
          throw new IllegalArgumentException("index out of range: " + at);
        }
        yield list.get(at);
      }
      case Map<?, ?> map -> {
        Object value = map.get(string(key));
        yield value == null ? Nothing.ABSENT : value;
      }
      case Nothing.ABSENT -> of;
      default -> throw new IllegalArgumentException("can't index " + show(of));
    };
  }

  private static Object firstThat(List<Object> arguments, boolean truth) {
    if (arguments.isEmpty()) {
      throw new IllegalArgumentException("wrong number of arguments: want at least 1, got 0");
    }
    for (Object value : arguments) {
      if (isTruthy(value) == truth) {
        return value;
      }
    }
    return arguments.getLast();
  }

  private static boolean equalsAny(List<Object> arguments) {
    if (arguments.size() < 2) {
      throw new IllegalArgumentException("missing argument for comparison");
    }
    return arguments.stream().skip(1).anyMatch(other -> same(arguments.getFirst(), other));
  }

  private static boolean same(Object a, Object b) {
    if (isNumber(a) && isNumber(b)) {
      return decimal(a).compareTo(decimal(b)) == 0;
    }
    if (a == Nothing.ABSENT || b == Nothing.ABSENT) {
      return !isTruthy(a) && !isTruthy(b);
    }
    return a.equals(b);
  }

  private static int compare(Object a, Object b) {
    if (isNumber(a) && isNumber(b)) {
      return decimal(a).compareTo(decimal(b));
    }
    if (a instanceof String first && b instanceof String second) {
      return first.compareTo(second);
    }
    throw new IllegalArgumentException("incompatible types for comparison");
  }

  private static boolean isNumber(Object value) {
    return value instanceof Long || value instanceof BigDecimal;
  }

  static BigDecimal decimal(Object value) {
    return switch (value) {
      case Long number -> BigDecimal.valueOf(number);
      case BigDecimal number -> number;
      default -> throw new IllegalArgumentException("expected number; found " + show(value));
    };
  }
}
