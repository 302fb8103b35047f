import assert from "node:assert/strict";
import { test } from "node:test";
import { indexed, isTroubled, isUp, lookOfState, problemsOf, wordOfState } from "../src/state-report";

test("only a running or ready object is green", () => {
  const states = ["down", "failed", "degraded", "updating", "running", "stopped", "ready", "of-a-later-release", undefined];
  assert.deepEqual(
    states.filter((State) => lookOfState({ State }) === "running"),
    ["running", "ready"],
  );
  assert.deepEqual(
    states.filter((State) => isTroubled({ State })),
    ["down", "failed", "degraded"],
  );
});

test("a stopped, starting or drained object does not count as up", () => {
  const states = ["down", "degraded", "starting", "updating", "running", "stopped", "scheduled", "ready", "drained", undefined];
  assert.deepEqual(
    states.filter((State) => isUp({ State })),
    ["updating", "running", "scheduled", "ready"],
  );
});

test("without a report, every state is unknown", () => {
  const web = indexed().services.get("web");
  assert.equal(wordOfState(web), "unknown");
  assert.equal(lookOfState(web), "leaving");
});

test("a node has its own problems and unreachable tasks", () => {
  const Problems = [{ Problem: { Kind: "BackupOld" } }, { Problem: { Kind: "NodeDown" } }];
  const states = indexed({ Nodes: [{ ID: "a", Problems: [1], UnreachableTasks: ["t"] }, { ID: "b" }], Problems });
  assert.deepEqual(problemsOf(states, states.nodes.get("a")), [Problems[1]]);
  assert.deepEqual(problemsOf(states, states.nodes.get("b")), []);
  assert.deepEqual([...states.unreachableTasks], ["t"]);
});
