import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";
import { setImmediate } from "node:timers";
import { scaled } from "../src/edits";
import { PendingAction } from "../src/pending-action";
import { grouped } from "../src/preview";

const { Response } = globalThis;
const PREVIEW = "/api/preview/run";
const RUN = "/api/run";
const WITHDRAW = "/api/swarm/confirmations/withdraw";
const STOPS = { Kind: "task-stops", Text: "web.1 stops", Harmful: true };

/** The page's requests that have no response yet. */
let waiting;
let outcomes;

beforeEach((context) => {
  waiting = [];
  outcomes = [];
  context.mock.method(globalThis, "setTimeout", (callback) => setImmediate(callback));
  context.mock.method(globalThis, "fetch", (url, init) => {
    const { promise, resolve, reject } = Promise.withResolvers();
    const reply = (json, status = 200) => resolve(Response.json(json, { status }));
    waiting.push({ url, confirmation: init.headers["Swarm-Confirmation"], body: init.body, reply, lose: reject });
    return promise;
  });
});

/** Lets the page do everything that needs no response. */
async function settle() {
  for (let turn = 0; turn < 10; turn++) await new Promise(setImmediate);
}

async function next(url) {
  await settle();
  assert.equal(waiting[0]?.url, url);
  return waiting.shift();
}

async function assertQuiet() {
  await settle();
  assert.deepEqual(waiting, []);
}

const plan = (more) => ({ Services: [], Restarts: [], Warnings: [], Notes: [], Confirmation: "first", ...more });

function open(more) {
  const action = new PendingAction(
    { title: "Run?", button: "Run", request: (value) => ({ path: "run", body: value }), ...more },
    { changed() {}, applied: () => outcomes.push("applied"), notify: ({ title }) => outcomes.push(title) },
  );
  void action.start();
  return action;
}

async function confirmed(shown = plan()) {
  const action = open();
  (await next(PREVIEW)).reply(shown);
  await settle();
  void action.confirm();
  return action;
}

test("a lost response and an election are retried with the same confirmation", async () => {
  const action = await confirmed();
  (await next(RUN)).lose(new TypeError("connection reset"));
  (await next(RUN)).reply({ message: "The swarm does not have a leader." }, 503);
  const last = await next(RUN);
  assert.equal(last.confirmation, "first");
  last.reply({ AlreadyApplied: true });
  await assertQuiet();
  assert.deepEqual([action.phase, outcomes], ["closed", ["applied"]]);
});

test("after the last retry, the user can only repeat the same confirmation", async () => {
  const action = await confirmed();
  while (action.phase === "sending") {
    (await next(RUN)).lose(new TypeError("connection reset"));
    await settle();
  }
  assert.match(action.alert, /may have been applied/);
  void action.toggleValues();
  void action.setValue("other");
  void action.confirm();
  assert.equal((await next(RUN)).confirmation, "first");
});

test("a request without a confirmation is not repeated after a lost response", async () => {
  const action = await confirmed(plan({ Confirmation: "" }));
  (await next(RUN)).lose(new TypeError("connection reset"));
  await assertQuiet();
  assert.match(action.alert, /may have been applied/);
});

test("an outdated plan is replaced, and needs another confirmation", async () => {
  const action = await confirmed();
  (await next(RUN)).reply({ message: "the preview is out of date" }, 412);
  const preview = await next(PREVIEW);
  void action.confirm();
  preview.reply(plan({ Confirmation: "second" }));
  await assertQuiet();
  assert.match(action.alert, /The plan has changed/);
  void action.confirm();
  assert.equal((await next(RUN)).confirmation, "second");
});

test("Enter before a harmless plan arrives sends the request", async () => {
  const action = open();
  void action.confirm();
  (await next(PREVIEW)).reply(plan());
  assert.equal((await next(RUN)).confirmation, "first");
});

for (const [name, shown] of [
  ["a harmful effect", plan({ Effects: [STOPS] })],
  ["unknown effects", plan({ IncompleteReason: "the simulation took too long" })],
  ["a warning", plan({ Warnings: ["the volume is split"] })],
]) {
  test(`Enter before a plan with ${name} arrives asks again`, async () => {
    const action = open();
    void action.confirm();
    (await next(PREVIEW)).reply(shown);
    await assertQuiet();
    assert.equal(action.alert, "Check the plan, and confirm again.");
  });
}

test("another choice gets its own plan, and the earlier plan and Enter are dropped", async () => {
  const action = open({ field: { label: "Volumes", value: "move", choices: [] } });
  const earlier = await next(PREVIEW);
  void action.confirm();
  void action.setValue("leave");
  const later = await next(PREVIEW);
  assert.equal(later.body, '"leave"');
  later.reply(plan({ Confirmation: "leave" }));
  await settle();
  earlier.reply(plan({ Confirmation: "move" }));
  await assertQuiet();
  assert.equal(action.plan.Confirmation, "leave");
});

test("Cancel withdraws a request in progress, which is not retried", async () => {
  const action = await confirmed();
  const run = await next(RUN);
  void action.cancel();
  assert.equal(action.phase, "closed");
  const withdrawal = await next(WITHDRAW);
  assert.equal(withdrawal.body, '{"Confirmation":"first"}');
  withdrawal.reply({ AlreadyApplied: false });
  run.reply({ message: "The swarm does not have a leader." }, 503);
  await assertQuiet();
  assert.deepEqual(outcomes, []);
});

test("a Cancel that comes too late says so", async () => {
  const action = await confirmed();
  const run = await next(RUN);
  void action.cancel();
  run.reply({});
  (await next(WITHDRAW)).reply({ AlreadyApplied: true });
  await assertQuiet();
  assert.deepEqual(outcomes, ["applied", "Too late to cancel"]);
});

test("a refused request and one with nothing to do cannot be confirmed", async () => {
  const refused = await confirmed();
  (await next(RUN)).reply({ message: "the last manager cannot be demoted" }, 400);
  await settle();
  assert.equal(refused.phase, "refused");
  void refused.confirm();
  await assertQuiet();

  await confirmed(plan({ NothingToDo: true }));
  await assertQuiet();
});

for (const value of ["-1", "1.5", ""]) {
  test(`scaling to "${value}" is refused without a plan`, async () => {
    const field = { label: "Replicas", numeric: true, value };
    const action = open({ field, request: (replicas) => scaled("web", replicas) });
    await assertQuiet();
    assert.deepEqual([action.phase, action.plan], ["refused", undefined]);
    assert.match(action.alert, /whole number/);
  });
}

test("effects are grouped by topic, the harmful ones first", () => {
  const effects = [
    { Kind: "task-moves", Text: "db.1 moves" },
    { Kind: "data-moves", Text: "data moves" },
    STOPS,
    { Kind: "future-kind", Text: "something new", Harmful: true },
  ];
  assert.deepEqual(grouped(effects), [
    { topic: "Tasks", harmful: true, texts: ["web.1 stops"] },
    { topic: "Other effects", harmful: true, texts: ["something new"] },
    { topic: "Data", harmful: false, texts: ["data moves"] },
    { topic: "Tasks", harmful: false, texts: ["db.1 moves"] },
  ]);
});
