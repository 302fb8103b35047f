import assert from "node:assert/strict";
import { test } from "node:test";
import { grouped } from "../src/preview";

const waits = (task, reason) => ({ Kind: "task-waits", Text: `${task} waits: ${reason}`, Harmful: true });

test("many replicas that wait for one reason share a line", () => {
  const full = [1, 2, 3, 4].map((slot) => waits(`big.${slot}`, "no memory"));
  const [group] = grouped([...full, waits("big.5", "no port"), waits("db.1", "no memory"), waits("db.2", "no memory")]);
  assert.deepEqual(group.texts, [
    "big.1 waits: no memory (likewise 3 more replicas)",
    "big.5 waits: no port",
    "db.1 waits: no memory",
    "db.2 waits: no memory",
  ]);
});
