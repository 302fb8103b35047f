package dev.swarm.core.base.template;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each rejected template exceeds its limit only slightly, so it also fits in memory unchecked. */
class TemplateLimitsTest {
  /** Sets {@code $a} to 2^20 characters. */
  private static final String LARGE = "{{$a := \"x\"}}" + "{{$a = print $a $a}}".repeat(20);

  private static final TaskContext CONTEXT = TaskContext.sample(Annotations.getDefaultInstance());

  private static String render(String source) {
    return Template.parse(source, Map.of())
        .render(Collections.nCopies(1100, "0123456789"), Template.Absent.MISTAKE);
  }

  private static void assertRejected(String cause, Executable rendering) {
    String message = String.valueOf(assertThrows(TemplateError.class, rendering).getMessage());
    assertTrue(message.contains(cause), message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "print $a $a $a $a $a",
        "println $a $a $a $a $a",
        "printf \"%s%s%s%s%s\" $a $a $a $a $a",
        "join (split \"123456\" \"\") $a",
        "pad (print $a $a $a $a) 1 1",
        "split $a \"\"",
        "split $a \"x\""
      })
  void oversizedFunctionResultIsRejected(String call) {
    assertRejected("the result is too large", () -> render(LARGE + "{{$b := " + call + "}}"));
  }

  @Test
  void oversizedPrintfPaddingIsRejected() {
    String source = "{{$b := printf \"" + "%9999d".repeat(500) + "\"" + " 1".repeat(500) + "}}";
    assertRejected("the result is too large", () -> render(source));
  }

  @Test
  void oversizedJoinInServiceSpecIsRejected() {
    assertRejected(
        "the result is too large", () -> CONTEXT.hostname(LARGE + "{{$b := join $a $a $a $a}}"));
  }

  @Test
  void manyLargeValuesAreRejected() {
    assertRejected(
        "limit on the total size of values",
        () -> render(LARGE + "{{$b := print $a 1}}".repeat(33)));
  }

  @Test
  void numberWithHugeExponentIsRejected() {
    assertRejected("bad number", () -> render("{{1.0e99999}}"));
  }

  @Test
  void specWhoseFieldsTogetherAreTooLargeIsRejected() {
    ContainerSpec spec =
        ContainerSpec.newBuilder()
            .addAllEnv(Collections.nCopies(5, "A=" + LARGE + "{{$a}}"))
            .build();
    assertRejected("combined output", () -> CONTEXT.expand(spec));
  }

  @Test
  void iterationsOfEmptyRangeCountAsSteps() {
    assertRejected("evaluation steps", () -> render("{{range $}}{{range $}}{{end}}{{end}}"));
  }

  @Test
  void largeTemplatesWithinLimitsAreRendered() {
    assertEquals(4 << 20, render(LARGE + "{{print $a $a $a $a}}").length());
    assertEquals("", render("{{range $}}{{$all := or $ 1}}{{end}}"));
    assertEquals(
        "12100", render("{{$s := \"\"}}{{range $}}{{$s = print $s . \",\"}}{{end}}{{len $s}}"));
    String lines = "key = value\n".repeat(80_000);
    assertEquals(
        lines + "\n", render("{{range split `" + lines + "` \"\\n\"}}{{println .}}{{end}}"));
  }

  @Test
  void longPipelineIsRendered() {
    assertEquals("x", render("{{\"x\"" + " | print".repeat(50_000) + "}}"));
  }

  @Test
  void longFieldChainFailsAtItsFirstMissingField() {
    assertRejected("field \"b\"", () -> render("{{(1).b" + ".c".repeat(100_000) + "}}"));
  }

  @Test
  void argumentsInALoopCountTowardsTheEvaluationLimit() {
    String call = "{{$b := or" + " 1".repeat(20_000) + "}}";
    assertRejected("evaluation steps", () -> render("{{range $}}" + call + "{{end}}"));
  }
}
