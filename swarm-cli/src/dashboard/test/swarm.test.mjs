import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { setImmediate } from "node:timers";

const { ReadableStream, Response, TextEncoder } = globalThis;
const ignore = () => {};
Object.assign(globalThis, { window: globalThis, addEventListener: ignore, document: { addEventListener: ignore } });
mock.timers.enable({ apis: ["setTimeout", "setInterval"] });
const { connect, swarm } = await import("../src/swarm");

/** Serves one task, and an event stream that reports its changes. */
class Daemon {
  /** The response to GET /info waits for this promise. */
  info = Promise.resolve();
  #task;
  #events;

  constructor() {
    globalThis.fetch = (url) => this.#respond(url.split("?")[0]);
  }

  async #respond(path) {
    if (path === "/api/events") return new Response(new ReadableStream({ start: (events) => (this.#events = events) }));
    if (path === "/api/info") await this.info;
    return Response.json(path === "/api/tasks" && this.#task ? [this.#task] : []);
  }

  setTask(State, millis) {
    this.#task = { ID: "t1", ServiceID: "s1", Status: { State }, UpdatedAt: new Date(millis).toISOString() };
    const event = { Type: "task", Action: "update", Actor: { ID: "t1", Attributes: {} }, timeNano: millis * 1e6 };
    this.#events.enqueue(new TextEncoder().encode(`${JSON.stringify(event)}\n`));
  }
}

/** Lets the page's timers fire and its requests finish. */
async function settle() {
  for (let turn = 0; turn < 100; turn++) {
    mock.timers.tick(50);
    await new Promise(setImmediate);
  }
}

async function connectedWithStartingTask(millis) {
  const daemon = new Daemon();
  connect();
  await settle();
  daemon.setTask("starting", millis);
  await settle();
  assert.equal(swarm.tasks.get("t1").state, "starting");
  return daemon;
}

test("a slow read after a reconnection does not undo a later change", async () => {
  const daemon = await connectedWithStartingTask(1000);
  const info = Promise.withResolvers();
  daemon.info = info.promise;
  connect();
  await settle();

  daemon.setTask("running", 2000);
  await settle();
  info.resolve();
  await settle();

  assert.equal(swarm.tasks.get("t1").state, "running");
});

test("a second change in the same millisecond is read", async () => {
  const daemon = await connectedWithStartingTask(3000);

  daemon.setTask("running", 3000);
  await settle();

  assert.equal(swarm.tasks.get("t1").state, "running");
});
