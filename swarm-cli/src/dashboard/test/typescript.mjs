// Lets Node.js import the dashboard's sources, which have JSX and imports without an extension.
import { existsSync, readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { URL } from "node:url";
import { transformSync } from "esbuild";

const sources = new URL("../src/", import.meta.url).href;

registerHooks({
  resolve(specifier, context, next) {
    if (!specifier.startsWith(".")) return next(specifier, context);
    const candidates = [".ts", ".tsx"].map((extension) => new URL(specifier + extension, context.parentURL));
    return next(candidates.find(existsSync)?.href ?? specifier, context);
  },
  load(url, context, next) {
    if (!url.startsWith(sources)) return next(url, context);
    const { code } = transformSync(readFileSync(new URL(url), "utf8"), {
      loader: url.endsWith(".tsx") ? "tsx" : "ts",
      jsx: "automatic",
      jsxImportSource: "preact",
      sourcefile: url,
      sourcemap: "inline",
    });
    return { format: "module", source: code, shortCircuit: true };
  },
});
