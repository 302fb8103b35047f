package dev.swarm.core.template;

import java.util.List;
import java.util.Optional;

/** A syntax tree node for an expression in a Go template, evaluated with a {@link Run}. */
interface Expression {
  /** Returns the zero-based offset in the template. */
  int offset();

  /** Evaluates the expression with {@code dot} as the current value. */
  Object value(Run run, Object dot);

  /** The current value, {@code .}. */
  record Dot(int offset) implements Expression {
    @Override
    public Object value(Run run, Object dot) {
      return dot;
    }
  }

  record Constant(Object value, int offset) implements Expression {
    @Override
    public Object value(Run run, Object dot) {
      return value;
    }
  }

  /** {@code $name}; {@code $} itself has an empty name. */
  record Variable(String name, int offset) implements Expression {
    @Override
    public Object value(Run run, Object dot) {
      return run.variable(this);
    }
  }

  /** A field access, {@code of.name}. */
  record Field(Expression of, String name, int offset) implements Expression {
    @Override
    public Object value(Run run, Object dot) {
      return run.field(this, of.value(run, dot));
    }
  }

  /** A function by name with its arguments; a pipe's value comes last. */
  record Call(String function, List<Expression> arguments, int offset) implements Expression {
    @Override
    public Object value(Run run, Object dot) {
      return run.call(this, dot);
    }
  }

  /** A template statement: literal text, an action or a control structure. */
  interface Part {
    void write(Run run, Object dot);
  }

  record Text(String text) implements Part {
    @Override
    public void write(Run run, Object dot) {
      run.print(text);
    }
  }

  record Print(Expression value) implements Part {
    @Override
    public void write(Run run, Object dot) {
      run.print(Functions.show(value.value(run, dot)));
    }
  }

  /**
   * @param declares true to declare a variable ({@code :=}), false to assign to one ({@code =})
   */
  record Assign(String variable, Expression value, boolean declares) implements Part {
    @Override
    public void write(Run run, Object dot) {
      run.assign(this, dot);
    }
  }

  record If(Expression condition, List<Part> then, List<Part> otherwise) implements Part {
    @Override
    public void write(Run run, Object dot) {
      boolean taken = Functions.truth(condition.value(run, dot));
      run.write(taken ? then : otherwise, dot);
    }
  }

  record With(Optional<String> variable, Expression value, List<Part> then, List<Part> otherwise)
      implements Part {
    @Override
    public void write(Run run, Object dot) {
      run.with(this, dot);
    }
  }

  record Range(
      Optional<String> key,
      Optional<String> item,
      Expression values,
      List<Part> body,
      List<Part> otherwise)
      implements Part {
    @Override
    public void write(Run run, Object dot) {
      run.range(this, dot);
    }
  }
}
