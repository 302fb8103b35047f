package dev.swarm.core.base.template;

/** Signals that a template cannot be parsed or rendered. The message gives the position. */
public final class TemplateError extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  /** The line and the column. */
  private final String position;

  private TemplateError(String message, String position) {
    super(message);
    this.position = position;
  }

  TemplateError in(String location) {
    TemplateError error = new TemplateError(location + ": " + getMessage(), position);
    error.initCause(this);
    return error;
  }

  /** Omits the cause, which quotes a part of a text that may be a password. */
  TemplateError withoutText(String field) {
    return new TemplateError(
        "expanding %s failed: its value is not a valid template at %s; correct the template, or write {{\"{{\"}} for two braces"
            .formatted(field, position),
        position);
  }

  /** Creates an error at the zero-based {@code offset} in {@code source}. */
  static TemplateError at(String source, int offset, String why) {
    int line = 1;
    int lineStart = 0;
    int end = Math.min(offset, source.length());
    for (int i = 0; i < end; i++) {
      if (source.charAt(i) == '\n') {
        line++;
        lineStart = i + 1;
      }
    }
    String position = line + ":" + (end - lineStart + 1);
    return new TemplateError(
        "template parsing error: template: " + position + ": " + why, position);
  }
}
