package dev.swarm.cli.sim;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.swarm.cli.sim.outcome.OutcomeRule;
import org.junit.jupiter.api.Test;

/** Keeps the checks from sharing the product's assumptions. */
class OutcomeIndependenceTest {
  @Test
  void outcomeChecksUseOnlyTheJdkAndWireMessages() {
    String checks = OutcomeRule.class.getPackageName();
    classes()
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            checks, "java..", "com.google.protobuf", "docker.swarmkit.v1", "dev.swarm.v1")
        .check(new ClassFileImporter().importPackages(checks));
  }

  @Test
  void convergenceIsJudgedWithoutTheVolumeRules() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("dev.swarm.core.data.volume", "dev.swarm.core.placement.scheduler")
        .check(
            new ClassFileImporter()
                .importClasses(
                    ConvergenceChecker.class, PendingTask.class, SingleFaultScenario.class));
  }
}
