// Builds the page into the program's resources. With --check it only says whether what is
// committed there is what these sources give, byte for byte.
import { readFileSync, readdirSync, rmSync, writeFileSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { bundledLicenses } from "./licenses.mjs";
import { pages } from "./pages.mjs";

const here = dirname(fileURLToPath(import.meta.url));
const target = join(here, "../main/resources/dev/swarm/cli/daemon/dashboard");

const bundle = await build({
  absWorkingDir: here,
  entryPoints: [
    { in: "src/main.tsx", out: "dashboard" },
    { in: "src/dashboard.css", out: "dashboard" },
    { in: "src/sign-in.ts", out: "sign-in" },
  ],
  outdir: "out",
  write: false,
  metafile: true,
  bundle: true,
  minify: true,
  format: "esm",
  target: ["chrome123", "firefox120", "safari17.5"],
  charset: "utf8",
  legalComments: "none",
  logLevel: "warning",
});

const files = new Map(bundle.outputFiles.map((file) => [file.path.split("/").pop(), file.text]));
files.set("icon.svg", readFileSync(join(here, "src/icon.svg"), "utf8"));
files.set("LICENSES.txt", bundledLicenses(here, bundle.metafile));
for (const [name, text] of Object.entries(pages)) files.set(name, text);

if (process.argv.includes("--check")) {
  const committed = readdirSync(target).sort();
  const wrong = [...files].filter(
    ([name, text]) => !committed.includes(name) || readFileSync(join(target, name), "utf8") !== text,
  );
  const extra = committed.filter((name) => !files.has(name));
  if (wrong.length > 0 || extra.length > 0) {
    const names = [...wrong.map(([name]) => name), ...extra].join(", ");
    console.error(`The committed dashboard is not what its sources give: ${names}. Run npm run build.`);
    process.exit(1);
  }
  console.log("The committed dashboard is what its sources give.");
} else {
  rmSync(target, { recursive: true, force: true });
  mkdirSync(target, { recursive: true });
  for (const [name, text] of files) writeFileSync(join(target, name), text);
  console.log([...files].map(([name, text]) => `${name} ${Buffer.byteLength(text)}`).join("\n"));
}
