package dev.swarm.core.base.template;

import java.util.List;
import java.util.Optional;

/**
 * A syntax tree node for an expression in a Go template, evaluated with a {@link
 * TemplateEvaluator}.
 */
interface GoTemplateExpression {
  /** Returns the zero-based offset in the template. */
  int offset();

  Object value(TemplateEvaluator templateEvaluator, Object dot);

  /** The current value, {@code .}. */
  record Dot(int offset) implements GoTemplateExpression {
    @Override
    public Object value(TemplateEvaluator templateEvaluator, Object dot) {
      return dot;
    }
  }

  record Constant(Object value, int offset) implements GoTemplateExpression {
    @Override
    public Object value(TemplateEvaluator templateEvaluator, Object dot) {
      return value;
    }
  }

  /** A variable, {@code $name}. The name is empty for {@code $}. */
  record Variable(String name, int offset) implements GoTemplateExpression {
    @Override
    public Object value(TemplateEvaluator templateEvaluator, Object dot) {
      return templateEvaluator.variable(this);
    }
  }

  /** One name in a {@link FieldChain}. */
  record Field(String name, int offset) {}

  /** Field accesses, {@code of.a.b}. A list, so that a long chain cannot overflow the stack. */
  record FieldChain(GoTemplateExpression of, List<Field> fields) implements GoTemplateExpression {
    @Override
    public int offset() {
      return fields.getLast().offset();
    }

    @Override
    public Object value(TemplateEvaluator templateEvaluator, Object dot) {
      Object value = of.value(templateEvaluator, dot);
      for (Field field : fields) {
        value = templateEvaluator.field(field, value);
      }
      return value;
    }
  }

  /** A pipeline, {@code first | f | g}. Each call gets the previous value as its last argument. */
  record Pipeline(GoTemplateExpression first, List<Call> calls) implements GoTemplateExpression {
    @Override
    public int offset() {
      return calls.getLast().offset();
    }

    @Override
    public Object value(TemplateEvaluator templateEvaluator, Object dot) {
      Object value = first.value(templateEvaluator, dot);
      for (Call call : calls) {
        value = templateEvaluator.call(call, dot, Optional.of(value));
      }
      return value;
    }
  }

  record Call(String function, List<GoTemplateExpression> arguments, int offset)
      implements GoTemplateExpression {
    @Override
    public Object value(TemplateEvaluator templateEvaluator, Object dot) {
      return templateEvaluator.call(this, dot, Optional.empty());
    }
  }

  /** A template statement: literal text, an action or a control structure. */
  interface Part {
    void write(TemplateEvaluator templateEvaluator, Object dot);
  }

  record Text(String text) implements Part {
    @Override
    public void write(TemplateEvaluator templateEvaluator, Object dot) {
      templateEvaluator.print(text);
    }
  }

  record Print(GoTemplateExpression value) implements Part {
    @Override
    public void write(TemplateEvaluator templateEvaluator, Object dot) {
      templateEvaluator.print(TemplateFunctions.show(value.value(templateEvaluator, dot)));
    }
  }

  /** A variable declaration ({@code :=}) or assignment ({@code =}). */
  record Assign(String variable, GoTemplateExpression value, boolean declares) implements Part {
    @Override
    public void write(TemplateEvaluator templateEvaluator, Object dot) {
      templateEvaluator.assign(this, dot);
    }
  }

  record If(GoTemplateExpression condition, List<Part> then, List<Part> otherwise) implements Part {
    @Override
    public void write(TemplateEvaluator templateEvaluator, Object dot) {
      boolean taken = TemplateFunctions.isTruthy(condition.value(templateEvaluator, dot));
      templateEvaluator.write(taken ? then : otherwise, dot);
    }
  }

  record With(
      Optional<String> variable, GoTemplateExpression value, List<Part> then, List<Part> otherwise)
      implements Part {
    @Override
    public void write(TemplateEvaluator templateEvaluator, Object dot) {
      templateEvaluator.with(this, dot);
    }
  }

  record Range(
      Optional<String> key,
      Optional<String> item,
      GoTemplateExpression values,
      List<Part> body,
      List<Part> otherwise)
      implements Part {
    @Override
    public void write(TemplateEvaluator templateEvaluator, Object dot) {
      templateEvaluator.range(this, dot);
    }
  }
}
