import assert from "node:assert/strict";
import { test } from "node:test";
import { parseRoute, rememberPage, restorePage } from "../src/route";

/** Visits the sign-in pages and then the dashboard. Returns the address that the dashboard sets. */
function signIn(signInPages, hash = "") {
  const stored = new Map();
  Object.defineProperty(globalThis, "localStorage", {
    configurable: true,
    value: {
      getItem: (key) => stored.get(key) ?? null,
      setItem: (key, value) => stored.set(key, value),
      removeItem: (key) => stored.delete(key),
    },
  });
  for (const page of signInPages) {
    globalThis.location = page;
    rememberPage();
  }
  let address;
  globalThis.location = { pathname: "/", hash };
  globalThis.history = { replaceState: (_state, _title, url) => (address = url) };
  restorePage();
  assert.equal(stored.size, 0);
  return address;
}

test("a route's segments are decoded, or else stay as they are", () => {
  assert.deepEqual(parseRoute("#/domains/%2A.example.com/"), ["domains", "*.example.com"]);
  assert.deepEqual(parseRoute("#/nodes/100%"), ["nodes", "100%"]);
  assert.deepEqual(parseRoute(""), []);
});

test("a sign-in returns to the page, also after a wrong password", () => {
  const pages = [
    { pathname: "/", hash: "#/stacks/shop" },
    { pathname: "/sign-in", hash: "" },
  ];
  assert.equal(signIn(pages), "#/stacks/shop");
});

test("a sign-in does not replace a page that the address names", () => {
  assert.equal(signIn([{ pathname: "/", hash: "#/stacks/shop" }], "#/nodes"), undefined);
});

test("a sign-in returns to nothing but a fragment", () => {
  assert.equal(signIn([{ pathname: "/", hash: "//example.com" }]), undefined);
});
