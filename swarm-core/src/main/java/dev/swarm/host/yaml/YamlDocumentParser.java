package dev.swarm.host.yaml;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ScannerException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Parses Compose files and daemon configuration files into YAML trees with line and column numbers.
 */
public final class YamlDocumentParser {
  /** The deepest nesting of lists and mappings. The library recurses once for each level. */
  public static final int DEPTH_MAX = 64;

  private YamlDocumentParser() {}

  /** Thrown for YAML that is malformed or nested too deeply. Lines and columns count from 1. */
  public static final class InvalidYaml extends Exception {
    private static final long serialVersionUID = 1;

    private final int line;
    private final int column;

    private InvalidYaml(int line, int column, String message) {
      super(message);
      this.line = line;
      this.column = column;
    }

    private static InvalidYaml at(Optional<Mark> mark, String message) {
      return new InvalidYaml(
          mark.map(Mark::getLine).orElse(0) + 1, mark.map(Mark::getColumn).orElse(0) + 1, message);
    }

    public int line() {
      return line;
    }

    public int column() {
      return column;
    }
  }

  /**
   * Parses the documents in {@code text}. Omits empty ones, such as after a trailing {@code ---}.
   */
  public static List<Node> parse(String text) throws InvalidYaml {
    requirePrintable(text);
    LoadSettings settings =
        LoadSettings.builder()
            .setSchema(new NoMergeKeySchema())
            // Callers report such keys, with their lines.
            .setAllowDuplicateKeys(true)
            .setAllowNonScalarKeys(true)
            // Callers limit the size of the text and the expansion of aliases.
            .setMaxAliasesForCollections(Integer.MAX_VALUE)
            .setCodePointLimit(Integer.MAX_VALUE)
            // The library fails if its buffer ends inside a surrogate pair.
            .setBufferSize(text.length() + 1)
            .build();
    try {
      try {
        return compose(settings, text);
      } catch (ScannerException e) {
        if (text.indexOf('\t') < 0) {
          throw e;
        }
        return compose(settings, YamlTabNormalizer.separatorsToSpaces(settings, text));
      }
    } catch (NestingTooDeepException e) {
      throw InvalidYaml.at(
          e.mark, "lists and mappings are nested more than " + DEPTH_MAX + " levels deep");
    } catch (MarkedYamlEngineException e) {
      throw InvalidYaml.at(e.getProblemMark(), "not valid YAML: " + problem(e, text));
    } catch (YamlEngineException | IllegalArgumentException e) {
      // The latter is the library's reaction to an escape sequence that is out of range.
      throw InvalidYaml.at(Optional.empty(), "not valid YAML: " + e.getMessage());
    }
  }

  private static List<Node> compose(LoadSettings settings, String text) {
    Parser parser = new ParserImpl(settings, new StreamReader(settings, text));
    List<Node> documents = new ArrayList<>();
    new Composer(settings, new DepthLimitedParser(parser)).forEachRemaining(documents::add);
    documents.removeIf(document -> document.getTag().equals(Tag.NULL));
    return documents;
  }

  /**
   * Returns SnakeYAML's error text, with a hint if the reported line or the one before has a tab
   * indent or a no-break space.
   */
  private static String problem(MarkedYamlEngineException error, String text) {
    int last = error.getProblemMark().map(Mark::getLine).orElse(0) + 1;
    List<String> lines = text.lines().limit(last).toList();
    for (int number = Math.max(1, last - 1); number <= lines.size(); number++) {
      String line = lines.get(number - 1);
      if (line.matches("(?s) *\t\\s*[^\\s#].*")) {
        return error.getProblem() + "; indent line " + number + " with spaces instead of tabs";
      }
      if (line.contains(":\u00A0") || line.matches("(?s) *-?\u00A0.*")) {
        return error.getProblem() + "; replace the no-break space on line " + number;
      }
    }
    return error.getProblem();
  }

  /** Rejects control characters. SnakeYAML's own check reports neither position nor character. */
  private static void requirePrintable(String text) throws InvalidYaml {
    int line = 1;
    int column = 1;
    for (int c : text.codePoints().toArray()) {
      if (!StreamReader.isPrintable(c)) {
        throw new InvalidYaml(
            line, column, "not valid YAML: remove the control character U+%04X".formatted(c));
      }
      line += c == '\n' ? 1 : 0;
      column = c == '\n' ? 1 : column + 1;
    }
  }

  /**
   * A YAML schema that does not resolve merge keys, because SnakeYAML's merging has no recursion or
   * size limit.
   */
  private static final class NoMergeKeySchema extends CoreSchema {
    @Override
    public ScalarResolver getScalarResolver() {
      ScalarResolver core = super.getScalarResolver();
      return (text, plain) -> text.equals("<<") ? Tag.STR : core.resolve(text, plain);
    }
  }

  private static final class NestingTooDeepException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Optional<Mark> mark;

    private NestingTooDeepException(Optional<Mark> mark) {
      this.mark = mark;
    }
  }

  private static final class DepthLimitedParser implements Parser {
    private final Parser parser;
    private int depth;

    private DepthLimitedParser(Parser parser) {
      this.parser = parser;
    }

    @Override
    public boolean checkEvent(Event.ID id) {
      return parser.checkEvent(id);
    }

    @Override
    public Event peekEvent() {
      return parser.peekEvent();
    }

    @Override
    public boolean hasNext() {
      return parser.hasNext();
    }

    @Override
    public Event next() {
      Event event = parser.next();
      if (event instanceof CollectionEndEvent) {
        depth--;
      } else if (event instanceof CollectionStartEvent && ++depth > DEPTH_MAX) {
        throw new NestingTooDeepException(event.getStartMark());
      }
      return event;
    }
  }
}
