import assert from "node:assert/strict";
import { test } from "node:test";
import { TextEncoder } from "node:util";
import { lines } from "../src/api";

test("lines joins a value that is split across pieces", async () => {
  async function* pieces() {
    yield* ['{"a":1}\n{"a"', ":2}\n"].map((text) => new TextEncoder().encode(text));
  }
  assert.deepEqual(await Array.fromAsync(lines(pieces())), [[{ a: 1 }], [{ a: 2 }]]);
});
