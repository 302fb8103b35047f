package dev.swarm.core.template;

/** Signals that a template cannot be parsed or rendered. The message gives the position. */
public final class TemplateError extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  private TemplateError(String message) {
    super(message);
  }

  TemplateError in(String location) {
    TemplateError error = new TemplateError(location + ": " + getMessage());
    error.initCause(this);
    return error;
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
    return new TemplateError(
        "template parsing error: template: " + line + ":" + (end - lineStart + 1) + ": " + why);
  }
}
