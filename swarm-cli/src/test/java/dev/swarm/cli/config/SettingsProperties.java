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

/** Property tests for merging, printing and reloading the daemon's configuration. */
class SettingsProperties {
  @Provide
  Arbitrary<List<Map<DaemonOption, Setting>>> layers() {
    return Arbitraries.of(DaemonOption.class)
        .flatMap(
            option ->
                values(option).map(values -> Map.entry(option, new Setting(values, "somewhere"))))
        .list()
        .ofMaxSize(8)
        .map(SettingsProperties::layer)
        .list()
        .ofMaxSize(4);
  }

  private static Map<DaemonOption, Setting> layer(List<Map.Entry<DaemonOption, Setting>> entries) {
    Map<DaemonOption, Setting> layer = new EnumMap<>(DaemonOption.class);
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
  void lastLayerThatSetsAnOptionWins(@ForAll("layers") List<Map<DaemonOption, Setting>> layers) {
    Settings settings = Settings.of(layers);
    for (DaemonOption option : DaemonOption.values()) {
      List<String> expected = option.standard();
      for (Map<DaemonOption, Setting> layer : layers) {
        Setting said = layer.get(option);
        expected = said == null ? expected : said.values();
      }
      assertEquals(expected, settings.list(option), option::key);
    }
  }

  @Property
  void printedConfigurationParsesToTheSameSettings(
      @ForAll("layers") List<Map<DaemonOption, Setting>> layers) {
    Settings settings = Settings.of(layers);
    List<String> problems = new ArrayList<>();
    Settings again = Settings.of(List.of(ConfigFile.read("shown.yaml", settings.page(), problems)));
    assertEquals(List.of(), problems);
    assertEquals(List.of(), settings.changed(again), settings::page);
  }

  @Property
  void reloadChangesOnlyReloadableOptions(
      @ForAll("layers") List<Map<DaemonOption, Setting>> before,
      @ForAll("layers") List<Map<DaemonOption, Setting>> after) {
    Settings next = Settings.of(after);
    Settings now = Settings.of(before).reloaded(next);
    List<DaemonOption> left = now.changed(next);
    assertEquals(
        Settings.of(before).changed(next).stream().filter(each -> !each.reloadable()).toList(),
        left);
  }
}
