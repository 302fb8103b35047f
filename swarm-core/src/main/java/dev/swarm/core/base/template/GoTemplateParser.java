package dev.swarm.core.base.template;

import dev.swarm.core.base.template.GoTemplateExpression.Part;
import dev.swarm.core.base.template.GoTemplateLexer.Kind;
import dev.swarm.core.base.template.GoTemplateLexer.Token;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A recursive descent parser for Go templates. */
final class GoTemplateParser {
  private static final int DEPTH_MAX = 100;

  /** Limits the exponent of a number, because numbers are printed with all their digits. */
  private static final int SCALE_MAX = 1000;

  private final String source;
  private final TemplateFunctions templateFunctions;
  private final List<Token> tokens;
  private int at;
  private int depth;

  private GoTemplateParser(String source, TemplateFunctions templateFunctions) {
    this.source = source;
    this.templateFunctions = templateFunctions;
    this.tokens = GoTemplateLexer.lex(source);
  }

  static List<Part> parse(String source, TemplateFunctions templateFunctions) {
    GoTemplateParser goTemplateParser = new GoTemplateParser(source, templateFunctions);
    List<Part> parts = goTemplateParser.parts();
    if (goTemplateParser.at < goTemplateParser.tokens.size()) {
      Token token = goTemplateParser.tokens.get(goTemplateParser.at);
      throw goTemplateParser.error(token.offset(), "unexpected {{" + token.text() + "}}");
    }
    return parts;
  }

  /**
   * Parses literal text and actions up to an {@code else}, an {@code end} or the end of the
   * template.
   */
  private List<Part> parts() {
    List<Part> parts = new ArrayList<>();
    while (at < tokens.size() && !atWord("end") && !atWord("else")) {
      Token token = tokens.get(at);
      if (token.kind() == Kind.TEXT) {
        at++;
        parts.add(new GoTemplateExpression.Text(token.text()));
      } else {
        parts.add(action(token));
      }
    }
    return parts;
  }

  private Part action(Token token) {
    enter(token);
    Part part =
        switch (token.kind() == Kind.WORD ? token.text() : "") {
          case "if" -> {
            at++;
            yield ifPart();
          }
          case "with" -> {
            at++;
            yield withPart(token);
          }
          case "range" -> {
            at++;
            yield rangePart(token);
          }
          default -> printOrAssign();
        };
    depth--;
    return part;
  }

  private Part printOrAssign() {
    Token token = tokens.get(at);
    if (token.kind() == Kind.VARIABLE && (peekSign(1, ":=") || peekSign(1, "="))) {
      boolean declares = peekSign(1, ":=");
      at += 2;
      GoTemplateExpression value = pipeline();
      endAction();
      return new GoTemplateExpression.Assign(token.text(), value, declares);
    }
    GoTemplateExpression value = pipeline();
    endAction();
    return new GoTemplateExpression.Print(value);
  }

  private Part ifPart() {
    GoTemplateExpression condition = pipeline();
    endAction();
    List<Part> then = parts();
    return new GoTemplateExpression.If(condition, then, otherwise());
  }

  private Part withPart(Token start) {
    Optional<String> variable = declared();
    GoTemplateExpression value = pipeline();
    endAction();
    List<Part> then = parts();
    atLeast(start);
    return new GoTemplateExpression.With(variable, value, then, otherwise());
  }

  private Part rangePart(Token start) {
    Optional<String> first = Optional.empty();
    if (at < tokens.size() && tokens.get(at).kind() == Kind.VARIABLE && peekSign(1, ",")) {
      first = Optional.of(tokens.get(at).text());
      at += 2;
    }
    Optional<String> second = declared();
    GoTemplateExpression values = pipeline();
    endAction();
    List<Part> body = parts();
    atLeast(start);
    return new GoTemplateExpression.Range(first, second, values, body, otherwise());
  }

  private Optional<String> declared() {
    if (at < tokens.size() && tokens.get(at).kind() == Kind.VARIABLE && peekSign(1, ":=")) {
      String name = tokens.get(at).text();
      at += 2;
      return Optional.of(name);
    }
    return Optional.empty();
  }

  private List<Part> otherwise() {
    if (!atWord("else")) {
      expectWord("end");
      endAction();
      return List.of();
    }
    Token otherwise = tokens.get(at++);
    if (atWord("if")) {
      at++;
      enter(otherwise);
      Part nested = ifPart();
      depth--;
      return List.of(nested);
    }
    endAction();
    List<Part> parts = parts();
    expectWord("end");
    endAction();
    return parts;
  }

  private GoTemplateExpression pipeline() {
    GoTemplateExpression first = atFunction() ? call() : soleOperand();
    List<GoTemplateExpression.Call> calls = new ArrayList<>();
    while (peekSign(0, "|")) {
      at++;
      if (!atFunction()) {
        throw error(
            tokens.get(at).offset(), "a function must follow the pipe symbol in a template");
      }
      calls.add(call());
    }
    return calls.isEmpty() ? first : new GoTemplateExpression.Pipeline(first, calls);
  }

  private boolean atFunction() {
    Token token = current("a value");
    return token.kind() == Kind.WORD && !isConstant(token.text());
  }

  private GoTemplateExpression.Call call() {
    Token token = tokens.get(at++);
    if (!templateFunctions.exists(token.text())) {
      throw error(token.offset(), "function \"" + token.text() + "\" not defined");
    }
    List<GoTemplateExpression> arguments = new ArrayList<>();
    while (at < tokens.size() && startsOperand(tokens.get(at))) {
      arguments.add(operand());
    }
    return new GoTemplateExpression.Call(token.text(), arguments, token.offset());
  }

  private GoTemplateExpression soleOperand() {
    GoTemplateExpression value = operand();
    if (at < tokens.size() && startsOperand(tokens.get(at))) {
      throw error(
          tokens.get(at).offset(),
          "unexpected argument after a value: only template functions take arguments");
    }
    return value;
  }

  private static boolean startsOperand(Token token) {
    return switch (token.kind()) {
      case FIELD, VARIABLE, STRING, NUMBER, WORD -> true;
      case SIGN -> token.text().equals("(");
      case TEXT, END -> false;
    };
  }

  private GoTemplateExpression operand() {
    Token token = current("a value");
    at++;
    GoTemplateExpression value =
        switch (token.kind()) {
          case FIELD -> {
            GoTemplateExpression dot = new GoTemplateExpression.Dot(token.offset());
            yield token.text().isEmpty()
                ? dot
                : new GoTemplateExpression.FieldChain(dot, List.of(field(token)));
          }
          case VARIABLE -> new GoTemplateExpression.Variable(token.text(), token.offset());
          case STRING -> new GoTemplateExpression.Constant(token.text(), token.offset());
          case NUMBER -> new GoTemplateExpression.Constant(number(token), token.offset());
          case WORD -> word(token);
          case SIGN -> parenthesis(token);
          case TEXT, END -> throw error(token.offset(), "missing value");
        };
    return fieldsOf(value);
  }

  private GoTemplateExpression fieldsOf(GoTemplateExpression value) {
    List<GoTemplateExpression.Field> fields = new ArrayList<>();
    while (at < tokens.size()
        && tokens.get(at).kind() == Kind.FIELD
        && !tokens.get(at).spaced()
        && !tokens.get(at).text().isEmpty()) {
      fields.add(field(tokens.get(at++)));
    }
    return fields.isEmpty() ? value : new GoTemplateExpression.FieldChain(value, fields);
  }

  private static GoTemplateExpression.Field field(Token token) {
    return new GoTemplateExpression.Field(token.text(), token.offset());
  }

  private GoTemplateExpression word(Token token) {
    if (isConstant(token.text())) {
      Object value =
          token.text().equals("nil") ? Nothing.NIL : (Object) token.text().equals("true");
      return new GoTemplateExpression.Constant(value, token.offset());
    }
    if (!templateFunctions.exists(token.text())) {
      throw error(token.offset(), "function \"" + token.text() + "\" not defined");
    }
    return new GoTemplateExpression.Call(token.text(), List.of(), token.offset());
  }

  private static boolean isConstant(String word) {
    return word.equals("true") || word.equals("false") || word.equals("nil");
  }

  private GoTemplateExpression parenthesis(Token open) {
    if (!open.text().equals("(")) {
      throw error(open.offset(), "unexpected \"" + open.text() + "\"");
    }
    enter(open);
    GoTemplateExpression value = pipeline();
    if (!(at < tokens.size() && tokens.get(at).is(Kind.SIGN, ")"))) {
      throw error(open.offset(), "unclosed parenthesis");
    }
    at++;
    depth--;
    return value;
  }

  private Object number(Token token) {
    try {
      return token.text().contains(".")
          ? decimal(token.text())
          : (Object) Long.decode(token.text());
    } catch (NumberFormatException e) {
      throw error(token.offset(), "bad number \"" + token.text() + "\"");
    }
  }

  private static BigDecimal decimal(String text) {
    BigDecimal number = new BigDecimal(text);
    if (number.scale() < -SCALE_MAX || number.scale() > SCALE_MAX) {
      throw new NumberFormatException("the exponent is out of range");
    }
    return number;
  }

  private boolean peekSign(int ahead, String sign) {
    return at + ahead < tokens.size() && tokens.get(at + ahead).is(Kind.SIGN, sign);
  }

  private boolean atWord(String word) {
    return at < tokens.size() && tokens.get(at).is(Kind.WORD, word);
  }

  private void expectWord(String word) {
    if (!atWord(word)) {
      int offset = at < tokens.size() ? tokens.get(at).offset() : source.length();
      throw error(offset, "missing {{" + word + "}}");
    }
    at++;
  }

  private void endAction() {
    Token token = current("}}");
    if (token.kind() != Kind.END) {
      throw error(token.offset(), "unexpected \"" + token.text() + "\" in an action");
    }
    at++;
  }

  private Token current(String wanted) {
    if (at >= tokens.size()) {
      throw error(source.length(), "unexpected end of template: " + wanted + " is expected");
    }
    return tokens.get(at);
  }

  private void atLeast(Token start) {
    if (at >= tokens.size()) {
      throw error(start.offset(), "missing {{end}} for this " + start.text());
    }
  }

  private void enter(Token token) {
    if (++depth > DEPTH_MAX) {
      throw error(token.offset(), "the template is nested too deeply");
    }
  }

  private TemplateError error(int offset, String why) {
    return TemplateError.at(source, offset, why);
  }
}
