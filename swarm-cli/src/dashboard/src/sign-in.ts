/**
 * Signs in with a user's credential file. The private key stays in the browser: it signs a
 * challenge, which is valid once and only for this dashboard's origin.
 */

import { rememberPage } from "./route";

const FILE_BYTES_MAX = 64 * 1024;

/** The DER bytes that precede a P-256 private key, and a certificate's P-256 public key. */
const BEFORE_PRIVATE = "\x02\x01\x01\x04\x20";
const BEFORE_PUBLIC = "\x2a\x86\x48\xce\x3d\x03\x01\x07\x03\x42\x00\x04";
const NUMBER_BYTES = 32;

const MALFORMED = "This is not a credential file from 'swarm user create'.";

/** Returns the Base64 text of the first PEM block of a type. */
function block(text: string, type: string): string {
  const body = new RegExp(`-----BEGIN ${type}-----([^-]*)-----END`).exec(text)?.[1];
  if (!body) throw new Error(MALFORMED);
  return body.replace(/\s/g, "");
}

/** Returns the number at an index after a marker, in Base64url. */
function numberAfter(base64: string, marker: string, index: number): string {
  const der = atob(base64);
  const found = der.indexOf(marker);
  if (found < 0) throw new Error(MALFORMED);
  const start = found + marker.length + index * NUMBER_BYTES;
  return btoa(der.slice(start, start + NUMBER_BYTES))
    .replace(/\+/g, "-")
    .replace(/\//g, "_")
    .replace(/=/g, "");
}

/** Some browsers cannot import a PKCS #8 key that lacks its public part, so this builds a JWK. */
function importKey(key: string, certificate: string): Promise<CryptoKey> {
  const jwk: JsonWebKey = {
    kty: "EC",
    crv: "P-256",
    d: numberAfter(key, BEFORE_PRIVATE, 0),
    x: numberAfter(certificate, BEFORE_PUBLIC, 0),
    y: numberAfter(certificate, BEFORE_PUBLIC, 1),
  };
  return crypto.subtle
    .importKey("jwk", jwk, { name: "ECDSA", namedCurve: "P-256" }, false, ["sign"])
    .catch(() => Promise.reject(new Error(MALFORMED)));
}

async function post(path: string, fields: Record<string, string> = {}): Promise<string> {
  const reply = await fetch(path, { method: "POST", body: new URLSearchParams(fields) });
  if (!reply.ok) throw new Error(((await reply.json()) as { message: string }).message);
  return reply.text();
}

async function signIn(file: File): Promise<void> {
  if (file.size > FILE_BYTES_MAX) throw new Error(MALFORMED);
  const text = await file.text();
  const certificate = block(text, "CERTIFICATE");
  const key = await importKey(block(text, "PRIVATE KEY"), certificate);
  const challenge = await post("/sign-in/challenge");
  const signed = await crypto.subtle.sign(
    { name: "ECDSA", hash: "SHA-256" },
    key,
    new TextEncoder().encode(`swarm dashboard sign-in\n${location.origin}\n${challenge}`),
  );
  const signature = btoa(String.fromCharCode(...new Uint8Array(signed)));
  await post("/sign-in/credential", { certificate, challenge, signature });
  location.replace("/");
}

rememberPage();
addEventListener("hashchange", rememberPage);

const input = document.getElementById("credential") as HTMLInputElement;
const error = document.getElementById("credential-error")!;
input.addEventListener("change", () => {
  const file = input.files?.[0];
  if (!file) return;
  signIn(file).catch((failure: unknown) => {
    error.textContent = failure instanceof Error ? failure.message : String(failure);
    error.hidden = false;
    input.value = "";
  });
});
