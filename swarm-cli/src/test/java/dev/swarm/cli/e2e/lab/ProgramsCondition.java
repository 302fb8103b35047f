package dev.swarm.cli.e2e.lab;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A JUnit condition that skips a test if a program is missing, or fails it in CI. */
class ProgramsCondition implements ExecutionCondition {
  private final List<String> programs;

  ProgramsCondition(List<String> programs) {
    this.programs = programs;
  }

  @Override
  public final ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    List<String> missing = missing();
    if (missing.isEmpty()) {
      return ConditionEvaluationResult.enabled("nothing is missing");
    }
    String why = "needs " + String.join(", ", missing);
    if (Boolean.parseBoolean(System.getenv("CI"))) {
      throw new IllegalStateException("this test " + why + ", and CI=true forbids skipping it");
    }
    return ConditionEvaluationResult.disabled(why);
  }

  List<String> missing() {
    return programs.stream().filter(program -> !installed(program)).toList();
  }

  private static boolean installed(String program) {
    for (String directory : System.getenv().getOrDefault("PATH", "").split(":", -1)) {
      if (Files.isExecutable(Path.of(directory).resolve(program))) {
        return true;
      }
    }
    return Files.isExecutable(Path.of("/usr/sbin", program));
  }
}
