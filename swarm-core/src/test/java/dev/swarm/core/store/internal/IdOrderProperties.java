package dev.swarm.core.store.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class IdOrderProperties {
  @Property
  void orderIsThatOfStrings(@ForAll("ids") List<String> ids) {
    assertEquals(ids.stream().sorted().toList(), IdOrder.sorted(ids.stream(), id -> id).toList());
  }

  /** With so few characters, many IDs share their beginning. */
  @Provide
  Arbitrary<List<String>> ids() {
    return Arbitraries.strings().withChars('\0', 'a', Character.MAX_VALUE).ofMaxLength(7).list();
  }
}
