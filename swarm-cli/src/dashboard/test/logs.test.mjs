import assert from "node:assert/strict";
import { test } from "node:test";
import { LogBuffer } from "../src/log-buffer";
import { LogReader } from "../src/log-reader";
import { periodOfRun } from "../src/run-period";

const at = (second) => `1970-01-01T00:00:${String(second).padStart(2, "0")}.000000001Z`;
const line = (second, Text, TaskID = "a") => ({ Time: at(second), TaskID, Text });
const batch = (...Lines) => ({ Lines, Missing: [] });
const page = (HasEarlier, ...lines) => ({ ...batch(...lines), HasEarlier, FollowSince: at(0) });
const texts = (buffer) => buffer.lines.map((each) => each.Text).join(" ");

test("a new connection adds only the lines that are not shown, also from a node whose clock lags", () => {
  const buffer = new LogBuffer(page(true, line(1, "old"), line(5, "same")));
  const { since, append } = buffer.follow();
  assert.equal(since, "1.000000001");
  append(batch(line(1, "earlier"), line(1, "old"), line(5, "same"), line(5, "same"), line(3, "late", "b")));
  assert.equal(texts(buffer), "old late same same");
});

test("displaced lines are the next earlier page, and an outdated page is ignored", () => {
  const buffer = new LogBuffer(page(false, line(1, "a"), line(2, "b")), 2);
  const outdated = buffer.earlierQuery();
  buffer.follow().append(batch(line(2, "b"), line(2, "c"), line(2, "d")));
  buffer.prepend(page(false, line(0, "hole")), outdated);
  assert.equal(texts(buffer), "c d");
  assert.ok(buffer.hasEarlier);
  assert.deepEqual(buffer.earlierQuery(), { before: "2.000000001", seen: 2 });
  buffer.prepend(page(false, line(1, "a"), line(2, "b")), buffer.earlierQuery());
  assert.equal(texts(buffer), "a b c d");
  assert.ok(!buffer.hasEarlier);
});

test("the reader reconnects after a broken stream, and stops at a refusal", async (context) => {
  const reply = (body, status = 200) => new globalThis.Response(`${JSON.stringify(body)}\n`, { status });
  const replies = [
    reply(page(false, line(1, "one"))),
    reply({ ...batch(line(1, "one"), line(2, "two")), Error: "the daemon is stopping" }),
    reply(batch(line(1, "one"), line(2, "two"), line(3, "three"))),
    reply({ message: "service web not found" }, 404),
  ];
  context.mock.method(globalThis, "fetch", () => Promise.resolve(replies.shift()));
  context.mock.method(globalThis, "setTimeout", (run) => run());
  const reader = new LogReader({ path: "services/web/log-lines", query: {} }, () => {});
  await reader.run();
  assert.equal(texts(reader.buffer), "one two three");
  assert.deepEqual(reader.failure, { text: "service web not found", retries: false });
});

test("a run's output reaches halfway to its neighbors, and the last run's has no end", () => {
  const run = (Number, start, end) => ({ Number, StartedAt: at(start), EndedAt: at(end) });
  const runs = [run(4, 50, 55), { Number: 3 }, run(2, 30, 40), run(1, 10, 20)];
  assert.deepEqual(periodOfRun(runs, 2), { since: 25, until: 45 });
  assert.deepEqual(periodOfRun(runs, 4), { since: 45 });
  assert.equal(periodOfRun(runs, 3), undefined);
  assert.equal(periodOfRun(runs, 9), undefined);
});
