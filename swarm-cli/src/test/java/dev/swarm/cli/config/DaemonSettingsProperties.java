package dev.swarm.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class DaemonSettingsProperties {
  @Provide
  Arbitrary<List<Map<DaemonOption, DaemonOptionValue>>> layers() {
    return Arbitraries.of(DaemonOption.class)
        .flatMap(option ->
            values(option)
                .map(values -> Map.entry(option, new DaemonOptionValue(values, "somewhere"))))
        .list()
        .ofMaxSize(8)
        .map(DaemonSettingsProperties::layer)
        .list()
        .ofMaxSize(4);
  }

  private static Map<DaemonOption, DaemonOptionValue> layer(
      List<Map.Entry<DaemonOption, DaemonOptionValue>> entries) {
    Map<DaemonOption, DaemonOptionValue> layer = new EnumMap<>(DaemonOption.class);
    entries.forEach(entry -> layer.put(entry.getKey(), entry.getValue()));
    return layer;
  }

  private static Arbitrary<List<String>> values(DaemonOption option) {
    if (option.isSwitch()) {
      return Arbitraries.of(List.of("true"), List.of());
    }
    Arbitrary<String> text =
        Arbitraries.strings().withCharRange(' ', '~').withChars('é', '…').ofMinLength(1);
    return text.list().ofMaxSize(option.isList() ? 3 : 1);
  }

  @Property
  void lastConfigSourceThatSetsAnOptionWins(
      @ForAll("layers") List<Map<DaemonOption, DaemonOptionValue>> layers) {
    DaemonSettings daemonSettings = DaemonSettings.of(layers);
    for (DaemonOption option : DaemonOption.values()) {
      List<String> expected = option.defaults();
      for (Map<DaemonOption, DaemonOptionValue> layer : layers) {
        DaemonOptionValue configured = layer.get(option);
        expected = configured == null ? expected : configured.values();
      }
      assertEquals(expected, daemonSettings.list(option), option::key);
    }
  }

  @Property
  void printedConfigurationParsesToTheSameSettings(
      @ForAll("layers") List<Map<DaemonOption, DaemonOptionValue>> layers) {
    DaemonSettings daemonSettings = DaemonSettings.of(layers);
    List<String> problems = new ArrayList<>();
    DaemonSettings again =
        DaemonSettings.of(
            List.of(DaemonConfigFileParser.read("shown.yaml", daemonSettings.toYaml(), problems)));
    assertEquals(List.of(), problems);
    assertEquals(List.of(), daemonSettings.changed(again), daemonSettings::toYaml);
  }

  @Property
  void reloadChangesOnlyReloadableOptions(
      @ForAll("layers") List<Map<DaemonOption, DaemonOptionValue>> before,
      @ForAll("layers") List<Map<DaemonOption, DaemonOptionValue>> after) {
    DaemonSettings next = DaemonSettings.of(after);
    DaemonSettings now = DaemonSettings.of(before).reloaded(next);
    List<DaemonOption> left = now.changed(next);
    assertEquals(
        DaemonSettings.of(before).changed(next).stream()
            .filter(each -> !each.reloadable())
            .toList(),
        left);
  }
}
