package dev.swarm.core.base.template;

import dev.swarm.core.base.template.GoTemplateExpression.Part;
import java.util.List;
import java.util.Map;

/** A parsed Go template. Immutable and thread-safe. */
public final class Template {
  /** A custom function that templates can call in addition to Go's built-ins. */
  @FunctionalInterface
  public interface Function {
    /**
     * Applies the function to template values.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     */
    Object call(List<Object> arguments);
  }

  /** Supplies the value of a field that is missing from the template's data. */
  @FunctionalInterface
  public interface Absent {
    /**
     * Returns a substitute for the missing field, or null to report an error.
     *
     * @param inMap whether the field was looked up in a map
     */
    @org.jspecify.annotations.Nullable
    Object value(String name, boolean inMap);

    /** Treats every missing field as an error. */
    Absent MISTAKE = (name, inMap) -> null;
  }

  private final String source;
  private final List<Part> parts;
  private final TemplateFunctions templateFunctions;

  private Template(String source, List<Part> parts, TemplateFunctions templateFunctions) {
    this.source = source;
    this.parts = parts;
    this.templateFunctions = templateFunctions;
  }

  /**
   * Parses a Go template.
   *
   * @param more functions that add to or replace the built-ins
   * @throws TemplateError with the position and cause
   */
  public static Template parse(String source, Map<String, Function> more) {
    TemplateFunctions templateFunctions = new TemplateFunctions(more);
    return new Template(
        source, GoTemplateParser.parse(source, templateFunctions), templateFunctions);
  }

  /**
   * Renders the template with {@code data}.
   *
   * @throws TemplateError if a field is missing or a function fails
   */
  public String render(Object data, Absent absent) {
    return new TemplateEvaluator(source, data, templateFunctions, absent).all(parts);
  }

  /** Returns a template that expands to {@code text}. */
  public static String literal(String text) {
    return text.replace("{{", "{{\"{{\"}}");
  }
}
