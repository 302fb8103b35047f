import js from "@eslint/js";
import { defineConfig, globalIgnores } from "eslint/config";
import typescript from "typescript-eslint";

// These files are older than the linter. Do not add to the list.
const unlinted = [
  "build.mjs",
  "pages.mjs",
  "src/actions.tsx",
  "src/api.ts",
  "src/changes.ts",
  "src/dialog.tsx",
  "src/logs.tsx",
  "src/main.tsx",
  "src/nodes.tsx",
  "src/others.tsx",
  "src/overview.tsx",
  "src/parts.tsx",
  "src/services.tsx",
  "src/spec.tsx",
  "src/swarm.ts",
  "src/tasks.tsx",
  "src/types.ts",
  "src/words.ts",
];

export default defineConfig(globalIgnores(unlinted), js.configs.recommended, {
  files: ["**/*.ts", "**/*.tsx"],
  extends: [typescript.configs.recommendedTypeChecked],
  languageOptions: { parserOptions: { projectService: true } },
});
