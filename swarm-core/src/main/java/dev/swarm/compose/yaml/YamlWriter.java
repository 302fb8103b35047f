package dev.swarm.compose.yaml;

import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Writes a parsed Compose file as YAML with sorted keys. */
public final class YamlWriter {
  private YamlWriter() {}

  public static String write(Mapping tree) {
    DumpSettings settings =
        DumpSettings.builder()
            .setDefaultFlowStyle(FlowStyle.BLOCK)
            .setIndent(2)
            .setIndicatorIndent(2)
            .setIndentWithIndicator(true)
            .setSplitLines(false)
            .setSchema(new QuotingSchema())
            .build();
    return new Dump(settings).dumpToString(plain(tree));
  }

  public static @Nullable Object plain(YamlValue yamlValue) {
    return switch (yamlValue) {
      case Scalar scalar -> plain(scalar);
      case Sequence sequence -> {
        List<@Nullable Object> items = new ArrayList<>();
        sequence.items().forEach(item -> items.add(plain(item)));
        yield items;
      }
      case Mapping mapping -> {
        Map<String, @Nullable Object> entries = new TreeMap<>();
        mapping.entries().forEach((key, entry) -> entries.put(key, plain(entry)));
        yield entries;
      }
    };
  }

  private static @Nullable Object plain(Scalar scalar) {
    return switch (scalar.kind()) {
      case TEXT -> scalar.text();
      case NULL -> null;
      case BOOLEAN -> scalar.text().equals("true");
      case INTEGER, DECIMAL -> number(scalar.text());
    };
  }

  private static Object number(String text) {
    try {
      BigDecimal number = new BigDecimal(text);
      return number.scale() <= 0 && text.matches("-?\\d+") ? number.toBigInteger() : number;
    } catch (NumberFormatException e) {
      return text;
    }
  }

  /**
   * Makes SnakeYAML quote strings such as {@code yes} or {@code 1:30}, which a YAML 1.1 or 1.2
   * parser could read as another type.
   */
  private static final class QuotingSchema extends CoreSchema {
    private static final Tag OLD = new Tag("tag:yaml.org,2002:old");
    private static final Pattern OTHER =
        Pattern.compile(
            "(?i:y|yes|n|no|on|off|true|false|null|~|=|<<)"
                + "|[-+]?(?i:0b[01_]+|0o?[0-7_]+|0x[0-9a-f_]+|\\.inf)|(?i:\\.nan)"
                + "|[-+]?\\d[\\d_]*(?::[0-5]?\\d)+(?:\\.[\\d_]*)?"
                + "|[-+]?(?:\\d[\\d_]*(?:\\.[\\d_]*)?|\\.\\d[\\d_]*)(?:[eE][-+]?\\d+)?"
                + "|\\d{4}-\\d\\d?-\\d\\d?(?:[Tt \\t].*)?");

    @Override
    public ScalarResolver getScalarResolver() {
      ScalarResolver core = super.getScalarResolver();
      return (text, plain) -> {
        Tag tag = core.resolve(text, plain);
        return plain && tag.equals(Tag.STR) && OTHER.matcher(text).matches() ? OLD : tag;
      };
    }
  }
}
