import assert from "node:assert/strict";
import { test } from "node:test";
import { hasWords, labelTexts } from "../src/filter";

test("a filter finds all of its words, in any case and order", () => {
  assert.ok(hasWords("Host1 leader\n3 tasks", " LEADER host1"));
  assert.ok(!hasWords("Host1 leader\n3 tasks", "leader host2"));
});

test("a filter finds a label as the pages show it", () => {
  assert.ok(hasWords(labelTexts({ zone: "East" }).join(), "zone=east"));
});
