package dev.swarm.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class TableIndexProperties {
  private static final List<TableIndex<Integer, Integer>> INDEXES =
      List.of(
          TableIndex.by(value -> value % 5),
          TableIndex.byEach(value -> value % 4 == 0 ? List.of() : List.of(value % 2, value % 5)));

  @Property(tries = 100)
  void indexMatchesAScanInEveryVersionAndBranch(@ForAll long seed) {
    Random random = new Random(seed);
    List<Table<Integer, Integer>> versions = new ArrayList<>(List.of(Table.empty()));
    for (int step = 0; step < 60; step++) {
      Table<Integer, Integer> base = versions.get(Math.max(0, step - random.nextInt(3)));
      Table.Builder<Integer, Integer> edit = base.edit();
      for (int i = random.nextInt(8); i > 0; i--) {
        switch (random.nextInt(8)) {
          case 0 -> assertMatchesAScan(base, random);
          case 1 -> assertMatchesAScan(edit.build(), random);
          case 2, 3 -> edit.remove(random.nextInt(12));
          default -> edit.put(random.nextInt(12), random.nextInt(100));
        }
      }
      versions.add(edit.build());
    }
    versions.forEach(table -> assertMatchesAScan(table, random));
  }

  private static void assertMatchesAScan(Table<Integer, Integer> table, Random random) {
    TableIndex<Integer, Integer> index = INDEXES.get(random.nextInt(INDEXES.size()));
    assertEquals(
        table.stream().flatMap(value -> index.groupsOf(value).stream()).collect(Collectors.toSet()),
        Set.copyOf(table.groups(index)));
    for (int group : List.of(0, 1, 2, 3, 4)) {
      assertEquals(
          table.stream().filter(value -> index.groupsOf(value).contains(group)).sorted().toList(),
          table.in(index, group).sorted().toList());
    }
  }

  @Example
  void laterVersionReadsOnlyTheEditedValue() {
    AtomicInteger reads = new AtomicInteger();
    TableIndex<Integer, Integer> index =
        TableIndex.by(value -> {
          reads.incrementAndGet();
          return value;
        });
    Table.Builder<Integer, Integer> edit = Table.<Integer, Integer>empty().edit();
    for (int key = 0; key < 1000; key++) {
      edit.put(key, key);
    }
    assertEquals(1, edit.build().in(index, 7).count());
    reads.set(0);

    edit.put(8, 7);

    assertEquals(2, edit.build().in(index, 7).count());
    assertEquals(2, reads.get());
  }
}
