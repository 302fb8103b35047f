package dev.swarm.core.base.template;

import dev.swarm.core.base.template.GoTemplateExpression.Part;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Renders a Go template. Each instance serves a single rendering, and holds its output and current
 * variables.
 */
final class TemplateEvaluator {
  private static final class Binding {
    final String name;
    Object value;

    Binding(String name, Object value) {
      this.name = name;
      this.value = value;
    }
  }

  /** Limits evaluation time, since any user who can create a service can supply a template. */
  private static final int STEPS_MAX = 1_000_000;

  /** Limits the calls, arguments and field accesses, of which one step can have any number. */
  private static final int OPERATIONS_MAX = 20_000_000;

  /** Limits the length of the output, and of each string that a function returns. */
  static final int CHARS_MAX = 4 << 20;

  /** Limits memory: the total size, in characters, of all values that functions create. */
  private static final int CREATED_MAX = 32 << 20;

  /** The memory overhead of a list item, in characters. */
  private static final int ITEM_OVERHEAD = 24;

  private final String source;
  private final Object root;
  private final TemplateFunctions templateFunctions;
  private final Template.Absent absent;
  private final StringBuilder out = new StringBuilder();
  private final Deque<Binding> bindings = new ArrayDeque<>();
  private int steps;
  private int operations;
  private long created;

  TemplateEvaluator(
      String source, Object root, TemplateFunctions templateFunctions, Template.Absent absent) {
    this.source = source;
    this.root = root;
    this.templateFunctions = templateFunctions;
    this.absent = absent;
  }

  String all(List<Part> parts) {
    write(parts, root);
    return out.toString();
  }

  void print(String text) {
    if (out.length() + text.length() > CHARS_MAX) {
      throw TemplateError.at(source, source.length(), "the template's output is too large");
    }
    out.append(text);
  }

  /** Renders a block, and then drops the variables that it declared. */
  void write(List<Part> parts, Object dot) {
    int depth = bindings.size();
    for (Part part : parts) {
      step();
      part.write(this, dot);
    }
    while (bindings.size() > depth) {
      bindings.pop();
    }
  }

  private void step() {
    if (++steps > STEPS_MAX) {
      throw tooManySteps();
    }
  }

  private void countOperations(int count) {
    operations += count;
    if (operations > OPERATIONS_MAX) {
      throw tooManySteps();
    }
  }

  private TemplateError tooManySteps() {
    return TemplateError.at(
        source, source.length(), "the template exceeds the limit on evaluation steps");
  }

  void with(GoTemplateExpression.With with, Object dot) {
    Object value = with.value().value(this, dot);
    boolean taken = TemplateFunctions.isTruthy(value);
    List<Part> block = taken ? with.then() : with.otherwise();
    scoped(with.variable(), value, () -> write(block, taken ? value : dot));
  }

  void range(GoTemplateExpression.Range range, Object dot) {
    Object values = range.values().value(this, dot);
    if (!(values instanceof Map || values instanceof List || values instanceof Nothing)) {
      throw error(range.values(), "range can't iterate over " + TemplateFunctions.show(values));
    }
    if (!TemplateFunctions.isTruthy(values)) {
      write(range.otherwise(), dot);
    } else if (values instanceof List<?> list) {
      for (int i = 0; i < list.size(); i++) {
        item(range, (long) i, list.get(i));
      }
    } else if (values instanceof Map<?, ?> map) {
      Map<String, Object> sorted = new TreeMap<>();
      map.forEach((key, value) -> sorted.put(String.valueOf(key), value));
      sorted.forEach((key, value) -> item(range, key, value));
    }
  }

  private void item(GoTemplateExpression.Range range, Object key, Object item) {
    if (range.body().isEmpty()) {
      step();
    }
    scoped(range.key(), key, () -> scoped(range.item(), item, () -> write(range.body(), item)));
  }

  private void scoped(Optional<String> variable, Object value, Runnable body) {
    variable.ifPresent(name -> bindings.push(new Binding(name, value)));
    body.run();
    variable.ifPresent(name -> bindings.pop());
  }

  void assign(GoTemplateExpression.Assign assign, Object dot) {
    Object value = assign.value().value(this, dot);
    if (assign.declares()) {
      bindings.push(new Binding(assign.variable(), value));
    } else {
      bound(assign.variable(), assign.value()).value = value;
    }
  }

  Object variable(GoTemplateExpression.Variable variable) {
    return variable.name().isEmpty() ? root : bound(variable.name(), variable).value;
  }

  private Binding bound(String name, GoTemplateExpression at) {
    for (Binding binding : bindings) {
      if (binding.name.equals(name)) {
        return binding;
      }
    }
    throw error(at, "undefined variable \"$" + name + "\"");
  }

  Object call(GoTemplateExpression.Call call, Object dot, Optional<Object> piped) {
    countOperations(1 + call.arguments().size());
    List<Object> arguments = new ArrayList<>();
    for (GoTemplateExpression argument : call.arguments()) {
      arguments.add(argument.value(this, dot));
    }
    piped.ifPresent(arguments::add);
    try {
      Object result = templateFunctions.call(call.function(), arguments);
      if (TemplateFunctions.createsValue(call.function())) {
        count(call, result);
      }
      return result;
    } catch (TemplateError e) {
      throw e;
    } catch (IllegalArgumentException e) {
      throw error(call, "error calling " + call.function() + ": " + e.getMessage());
    }
  }

  private void count(GoTemplateExpression.Call call, Object result) {
    if (result instanceof String text) {
      TemplateFunctions.checkLength(text.length());
      created += text.length();
    } else if (result instanceof List<?> list) {
      for (Object item : list) {
        created += ITEM_OVERHEAD + (item instanceof String text ? text.length() : 0L);
      }
    }
    if (created > CREATED_MAX) {
      throw error(call, "the template exceeds the limit on the total size of values");
    }
  }

  Object field(GoTemplateExpression.Field field, Object of) {
    countOperations(1);
    Object value = of instanceof Map<?, ?> map ? map.get(field.name()) : null;
    if (value == null) {
      value = absent.value(field.name(), of instanceof Map);
    }
    if (value != null) {
      return value;
    }
    throw TemplateError.at(
        source,
        field.offset(),
        of instanceof Map<?, ?> map
            ? "no field \"" + field.name() + "\"; available fields are " + names(map)
            : "can't take field \"" + field.name() + "\" of " + described(of));
  }

  private static String described(Object value) {
    return value instanceof Nothing ? "nothing" : TemplateFunctions.show(value);
  }

  private static String names(Map<?, ?> of) {
    return String.join(", ", of.keySet().stream().map(String::valueOf).toList());
  }

  private TemplateError error(GoTemplateExpression at, String why) {
    return TemplateError.at(source, at.offset(), why);
  }
}
