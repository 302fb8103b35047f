package dev.swarm.core.model.spec;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A request for GPUs, in the syntax of {@code docker run --gpus}.
 *
 * @param driver empty to let the engine choose by the capabilities
 * @param count {@link #ALL}, or 0 if {@code deviceIds} names the GPUs
 * @param capabilities always includes {@code gpu}
 */
public record GpuRequest(
    String driver,
    int count,
    List<String> deviceIds,
    List<String> capabilities,
    Map<String, String> options) {
  public static final int ALL = -1;

  private static final int CHARS_MAX = 4096;
  private static final Pattern FIELD =
      Pattern.compile("\\G(?:\"([\\w./:=,-]+)\"|([\\w./:=-]+))(?:,(?!$)|$)");
  private static final Pattern CDI_GPU = Pattern.compile("(nvidia|amd)\\.com/gpu=.*");
  private static final Set<String> KEYS =
      Set.of("count", "driver", "device", "capabilities", "options");

  /**
   * Parses comma-separated fields such as {@code count=2,driver=nvidia}. A field that contains a
   * comma is quoted, and a field without a key is the count.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static GpuRequest parse(String text) {
    Map<String, String> fields = fields(text);
    List<String> deviceIds = list(fields, "device");
    if (!deviceIds.isEmpty() && fields.containsKey("count")) {
      throw new IllegalArgumentException(
          "a GPU request takes a count or devices, not both; quote a list: '\"device=0,1\"'");
    }
    if (DeviceMapping.CDI_DRIVER.equals(fields.get("driver"))
        && (deviceIds.isEmpty() || fields.containsKey("options"))) {
      throw new IllegalArgumentException(
          "a GPU request for the cdi driver needs device names, and takes no count or options");
    }
    Map<String, String> options = new TreeMap<>();
    for (String option : list(fields, "options")) {
      String[] pair = option.split("=", 2);
      options.put(pair[0], pair.length == 2 ? pair[1] : "");
    }
    return new GpuRequest(
        fields.getOrDefault("driver", ""),
        deviceIds.isEmpty() ? count(fields.getOrDefault("count", "1")) : 0,
        deviceIds,
        Stream.concat(list(fields, "capabilities").stream(), Stream.of("gpu")).distinct().toList(),
        Collections.unmodifiableMap(options));
  }

  /**
   * Whether the request can attach devices other than GPUs. The CDI driver can, and from Engine 29
   * on, the GPU drivers pass qualified device names to it.
   */
  boolean canNameOtherDevices() {
    return driver.equals(DeviceMapping.CDI_DRIVER)
        || deviceIds.stream().anyMatch(id -> id.contains("=") && !CDI_GPU.matcher(id).matches());
  }

  private static Map<String, String> fields(String text) {
    if (text.isEmpty() || text.length() > CHARS_MAX) {
      throw malformed();
    }
    Map<String, String> fields = new HashMap<>();
    Matcher field = FIELD.matcher(text);
    for (int end = 0; end < text.length(); end = field.end()) {
      if (!field.find()) {
        throw malformed();
      }
      String[] pair = (field.group(1) == null ? field.group(2) : field.group(1)).split("=", 2);
      String key = pair.length == 2 ? pair[0] : "count";
      if (!KEYS.contains(key) || fields.put(key, pair[pair.length - 1]) != null) {
        throw malformed();
      }
    }
    return fields;
  }

  private static List<String> list(Map<String, String> fields, String key) {
    String value = fields.get(key);
    List<String> items = value == null ? List.of() : List.of(value.split(",", -1));
    if (items.contains("")) {
      throw malformed();
    }
    return items;
  }

  private static int count(String text) {
    if (text.equals("all") || text.equals("-1")) {
      return ALL;
    }
    if (!text.matches("[1-9]\\d{0,3}")) {
      throw malformed();
    }
    return Integer.parseInt(text);
  }

  private static IllegalArgumentException malformed() {
    return new IllegalArgumentException(
        "a GPU request must be like all, 2, count=2,driver=nvidia or '\"device=0,1\"'");
  }
}
