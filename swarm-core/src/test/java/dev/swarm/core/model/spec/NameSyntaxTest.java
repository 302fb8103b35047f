package dev.swarm.core.model.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import docker.swarmkit.v1.Annotations;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class NameSyntaxTest {
  /** Deployed stacks have these names, so no expectation here may change. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          shop_web, shop_web
          Shop_-Web, Shop_-Web
          shop_laravel.test, shop_laravel-test-b4cf2abc
          Meet.Jitsi, Meet-Jitsi-36458617
          shop_web-, shop_web-a236a859
          _back, back-8a09ec7f
          ..., ab5df625
          sentry-self-hosted_snuba-subscription-consumer-generic-metrics-distributions, sentry-self-hosted_snuba-subscription-consumer-generic-bebd436d
          """)
  void derivedNamesAreStable(String given, String derived) {
    assertEquals(derived, NameSyntax.DNS_LABEL.derive(given));
  }

  @ParameterizedTest
  @EnumSource
  void similarNamesGetDistinctValidNamesWithTheirPrefix(NameSyntax syntax) {
    String longest = "shop_" + "x".repeat(syntax.lengthMax() - 5);
    List<String> names =
        List.of(
            "shop_a-b",
            "shop_a.b",
            "shop_a.B",
            "shop_A-b",
            "shop_a-b-",
            "shop_a-b.",
            "shop_a-b_",
            "shop_é",
            longest,
            longest + "a",
            longest + "A",
            longest + "b");
    List<String> derived = names.stream().map(name -> syntax.derive(name, names)).toList();

    assertEquals(longest, syntax.derive(longest));
    for (String name : derived) {
      assertTrue(syntax.accepts(name) && name.startsWith("shop_"), name);
      assertEquals(1, derived.stream().filter(name::equalsIgnoreCase).count(), name);
    }
  }

  @Test
  void labelThatDoesNotFitTheFullNameIsIgnored() {
    Map<String, String> labels = Map.of(StackLabel.KEY, "shop", ServiceNames.LABEL, "a.b");
    String fullName = ServiceNames.fullName("shop", "a.b");

    assertEquals("a.b", ServiceNames.shortName(fullName, labels));
    assertEquals("shop_a.b", ServiceNames.displayName(fullName, labels));
    assertEquals("web", ServiceNames.shortName("shop_web", labels));
    assertEquals("other", ServiceNames.displayName("other", labels));
  }

  @Test
  void placementRulesFindAServiceByItsShortName() {
    String fullName = ServiceNames.fullName("shop", "a.b");
    Annotations service =
        Annotations.newBuilder()
            .setName(fullName)
            .putLabels(StackLabel.KEY, "shop")
            .putAllLabels(ServiceNames.labels("shop", "a.b"))
            .build();
    PlacementRules rules = new PlacementRules("shop", List.of("*.b"), List.of());

    assertEquals(fullName, rules.resolve("a.b", fullName::equals));
    assertEquals(Optional.of("*.b"), rules.patternMatching(service));
  }
}
