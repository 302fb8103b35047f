package dev.swarm.worker.driver.process;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

final class RootUserExecutionCondition implements ExecutionCondition {
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (System.getProperty("os.name", "").equals("Linux") && ProcessEngineContext.isRoot()) {
      return ConditionEvaluationResult.enabled("root, on Linux");
    }
    String why = "needs root, on Linux";
    if (Boolean.parseBoolean(System.getenv("CI"))) {
      throw new IllegalStateException("this test " + why + ", and CI=true forbids skipping it");
    }
    return ConditionEvaluationResult.disabled(why);
  }
}
