/** The part of the address that selects a page, such as `#/nodes/ID`. */

const REMEMBERED = "page before sign-in";

/** A segment that is no valid encoding, such as `100%`, stands for itself. */
function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

export const parseRoute = (hash: string): string[] =>
  hash
    .replace(/^#\/?/, "")
    .split("/")
    .filter((segment) => segment !== "")
    .map(decode);

/** Keeps the page during a sign-in, which can lead through other addresses, or into a new tab. */
export function rememberPage(): void {
  if (location.pathname === "/") localStorage.setItem(REMEMBERED, location.hash);
}

/** Only a fragment is restored, so the browser cannot be sent to another site. */
export function restorePage(): void {
  const hash = localStorage.getItem(REMEMBERED);
  localStorage.removeItem(REMEMBERED);
  if (hash?.startsWith("#/") && location.hash === "") history.replaceState(null, "", hash);
}
