import { readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Returns the licence texts of the npm packages that esbuild put into the bundle.
 *
 * @param {string} root the directory that holds node_modules
 * @param {import("esbuild").Metafile} metafile
 * @returns {string}
 */
export function bundledLicenses(root, metafile) {
  const packages = Object.keys(metafile.inputs).flatMap(
    (input) => /^node_modules\/((?:@[^/]+\/)?[^/]+)\//.exec(input)?.[1] ?? [],
  );
  return [...new Set(packages)]
    .sort()
    .map((name) => {
      const license = readFileSync(join(root, "node_modules", name, "LICENSE"), "utf8");
      return `The dashboard bundles ${name}.\n\n${license.trim()}\n`;
    })
    .join("\n");
}
