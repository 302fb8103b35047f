package dev.swarm.core.base.constraint;

import docker.swarmkit.v1.NodeRole;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A placement constraint, such as {@code node.labels.zone==a}. A node must meet all of a task's
 * constraints. Values are case-insensitive; label keys are case-sensitive.
 *
 * @param key as the user wrote it
 * @param equal whether an equal value matches: true for {@code ==}, {@code <=} and {@code >=}
 * @param order which other versions match, if the operator is an ordered comparison
 */
public record Constraint(String key, boolean equal, String value, Order order) {
  /** The key of the engine's version, which supports ordered comparison. */
  public static final String ENGINE_VERSION = "node.engine.version";

  /** The direction of an ordered comparison. */
  public enum Order {
    /** For {@code ==} and {@code !=}. */
    NONE,
    /** For {@code <} and {@code <=}. */
    LOWER,
    /** For {@code >} and {@code >=}. */
    HIGHER
  }

  private static final Pattern FORM = Pattern.compile("\\s*(\\S+?)\\s*(==|!=|[<>]=?)\\s*(.*?)\\s*");
  private static final Pattern KEY = Pattern.compile("(?i)[a-z_][a-z0-9\\-_./]*");
  private static final Pattern VALUE = Pattern.compile("(?i)[a-z0-9:\\-_.*()?+\\[\\]\\\\^$|/ ]+");
  private static final String NODE_LABELS = "node.labels.";
  private static final String ENGINE_LABELS = "engine.labels.";

  /** Reports an invalid placement constraint. The message says which part is wrong. */
  public static final class MalformedConstraintException extends Exception {
    private static final long serialVersionUID = 1L;

    MalformedConstraintException(String message) {
      super(message);
    }
  }

  /** Whether the constraint tests the engine's version or one of its labels. */
  public boolean isAboutEngine() {
    return key.equalsIgnoreCase(ENGINE_VERSION)
        || key.regionMatches(true, 0, ENGINE_LABELS, 0, ENGINE_LABELS.length());
  }

  /** Removes the spaces around a constraint and its operator. */
  public static String withoutSpaces(String text) {
    Matcher form = FORM.matcher(text);
    return form.matches() ? form.group(1) + form.group(2) + form.group(3) : text;
  }

  public static List<Constraint> parseAll(List<String> texts) throws MalformedConstraintException {
    List<Constraint> parsed = new ArrayList<>(texts.size());
    for (String text : texts) {
      parsed.add(parse(text));
    }
    return List.copyOf(parsed);
  }

  public static Constraint parse(String text) throws MalformedConstraintException {
    Matcher form = FORM.matcher(text);
    if (!form.matches()) {
      throw new MalformedConstraintException(
          "constraint '" + text + "' needs one operator, == or !=, as in node.labels.zone==a");
    }
    String key = form.group(1);
    String value = form.group(3);
    if (!KEY.matcher(key).matches()) {
      throw new MalformedConstraintException(
          "key '" + key + "' of constraint '" + text + "' is invalid");
    }
    if (!VALUE.matcher(value).matches()) {
      throw new MalformedConstraintException(
          "value '" + value + "' of constraint '" + text + "' is invalid");
    }
    String operator = form.group(2);
    Order order =
        operator.startsWith("<")
            ? Order.LOWER
            : operator.startsWith(">") ? Order.HIGHER : Order.NONE;
    Constraint constraint =
        new Constraint(key, operator.endsWith("=") && !operator.equals("!="), value, order);
    if (!constraint.isKnownKey()) {
      throw new MalformedConstraintException(
          "constraint '"
              + text
              + "' has an unknown key: use node.id, node.hostname, node.ip, node.role,"
              + " node.platform.os, node.platform.arch, node.engine.version,"
              + " node.application.version, node.labels.NAME or engine.labels.NAME");
    }
    if (key.equalsIgnoreCase(ApplicationVersion.KEY)) {
      if (ApplicationVersion.parse(value) == ApplicationVersion.NONE) {
        throw new MalformedConstraintException(
            "value '%s' of constraint '%s' must be a positive number".formatted(value, text));
      }
      return constraint;
    }
    if (order != Order.NONE && !key.equalsIgnoreCase(ENGINE_VERSION)) {
      throw new MalformedConstraintException(
          "constraint '%s' needs the operator == or !=: only %s and %s support %s"
              .formatted(text, ENGINE_VERSION, ApplicationVersion.KEY, operator));
    }
    if (order != Order.NONE && !VersionNumbers.isValid(value)) {
      throw new MalformedConstraintException(
          "value '%s' of constraint '%s' must be a version such as 28 or 20.10.24"
              .formatted(value, text));
    }
    return constraint;
  }

  private boolean isKnownKey() {
    String lower = key.toLowerCase(Locale.ROOT);
    return switch (lower) {
      case "node.id",
          "node.hostname",
          "node.ip",
          "node.role",
          "node.platform.os",
          "node.platform.arch",
          ENGINE_VERSION,
          ApplicationVersion.KEY ->
          true;
      default ->
          (lower.startsWith(NODE_LABELS) && key.length() > NODE_LABELS.length())
              || (lower.startsWith(ENGINE_LABELS) && key.length() > ENGINE_LABELS.length());
    };
  }

  public boolean matches(Subject node) {
    String lower = key.toLowerCase(Locale.ROOT);
    return switch (lower) {
      case "node.id" -> compare(node.idText());
      case "node.hostname" -> compare(node.hostname());
      case "node.ip" -> equal == ipMatches(node.address());
      case "node.role" -> compare(node.role() == NodeRole.MANAGER ? "manager" : "worker");
      case "node.platform.os" -> compare(node.description().getPlatform().getOs());
      case "node.platform.arch" ->
          compare(
              architecture(node.description().getPlatform().getArchitecture()),
              architecture(value));
      case ENGINE_VERSION -> versionMatches(node.description().getEngine().getEngineVersion());
      case ApplicationVersion.KEY -> applicationMatches(ApplicationVersion.of(node.description()));
      default ->
          lower.startsWith(NODE_LABELS)
              ? compare(node.spec().getAnnotations().getLabelsOrDefault(label(NODE_LABELS), ""))
              : compare(
                  node.description().getEngine().getLabelsOrDefault(label(ENGINE_LABELS), ""));
    };
  }

  /** Whether a node meets the constraint if its value for {@link #key} is {@code actual}. */
  public boolean matchesValue(String actual) {
    return switch (key.toLowerCase(Locale.ROOT)) {
      case "node.ip" -> equal == ipMatches(actual);
      case "node.platform.arch" -> compare(architecture(actual), architecture(value));
      case ENGINE_VERSION -> versionMatches(actual);
      case ApplicationVersion.KEY -> applicationMatches(ApplicationVersion.parse(actual));
      default -> compare(actual);
    };
  }

  private boolean versionMatches(String actual) {
    OptionalInt sign = VersionNumbers.compare(actual, value);
    if (sign.isEmpty()) {
      return order == Order.NONE && compare(actual);
    }
    return signMatches(sign.getAsInt());
  }

  private boolean applicationMatches(long actual) {
    return signMatches(Long.compare(actual, ApplicationVersion.parse(value)));
  }

  private boolean signMatches(int sign) {
    if (sign == 0) {
      return equal;
    }
    return switch (order) {
      case NONE -> !equal;
      case LOWER -> sign < 0;
      case HIGHER -> sign > 0;
    };
  }

  /** Returns the constraint in command-line syntax. */
  public String text() {
    String operator =
        switch (order) {
          case NONE -> equal ? "==" : "!=";
          case LOWER -> equal ? "<=" : "<";
          case HIGHER -> equal ? ">=" : ">";
        };
    return key + operator + value;
  }

  private String label(String prefix) {
    return key.substring(prefix.length());
  }

  private boolean compare(String actual) {
    return compare(actual, value);
  }

  private boolean compare(String actual, String wanted) {
    return equal == actual.equalsIgnoreCase(wanted);
  }

  /** Normalizes an architecture name, for example {@code x86_64} to {@code amd64}. */
  public static String architecture(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "x86_64", "amd64" -> "amd64";
      case "aarch64", "arm64" -> "arm64";
      case "i386", "i686", "386" -> "386";
      default -> name.toLowerCase(Locale.ROOT);
    };
  }

  private boolean ipMatches(String address) {
    try {
      int slash = value.indexOf('/');
      byte[] actual = InetAddress.ofLiteral(address).getAddress();
      byte[] wanted =
          InetAddress.ofLiteral(slash < 0 ? value : value.substring(0, slash)).getAddress();
      int bits = slash < 0 ? wanted.length * 8 : Integer.parseInt(value.substring(slash + 1));
      return actual.length == wanted.length && samePrefix(actual, wanted, bits);
    } catch (IllegalArgumentException notAnAddress) {
      return false;
    }
  }

  private static boolean samePrefix(byte[] a, byte[] b, int bits) {
    for (int bit = 0; bit < Math.min(bits, a.length * 8); bit++) {
      int mask = 0x80 >> (bit % 8);
      if ((a[bit / 8] & mask) != (b[bit / 8] & mask)) {
        return false;
      }
    }
    return true;
  }
}
