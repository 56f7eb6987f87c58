/** typescript-eslint for the one thing that Biome and the compiler do not see: promises without an owner, in the adapter folders. */

import tseslint from "typescript-eslint";
import project from "./tsconfig.json" with { type: "json" };

/** The one-line files of released paths belong to no TypeScript project. */
const RELEASED_PATHS = project.exclude
  .filter((path) => /^(client\/(?!dashboard)|scripts\/entries\/)/.test(path))
  .map((path) => (path.endsWith(".ts") ? path : `${path}/**`));

/** @type {import("eslint").Linter.Config[]} */
export default [
  {
    files: [
      "storage/**/*.ts",
      "p2p/**/*.ts",
      "node/**/*.ts",
      "modules/**/*.ts",
      "modules/**/*.tsx",
      "client/**/*.ts",
      "chaos/**/*.ts",
      "simulator/**/*.ts",
      "testnet/**/*.ts",
      "cli/**/*.ts",
      "integrations/**/*.ts",
      "examples/**/*.ts",
      "scripts/**/*.ts",
      "client/dashboard/**/*.tsx",
    ],
    ignores: ["modules/*/test/**", "modules/*/state/**", "modules/*/earlier/**", "modules/options/portfolio/**", ...RELEASED_PATHS],
    languageOptions: { parser: tseslint.parser, parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    plugins: { "@typescript-eslint": tseslint.plugin },
    rules: { "@typescript-eslint/no-floating-promises": "error", "@typescript-eslint/no-misused-promises": "error" },
  },
  {
    // These files belong to the dashboard's project, which is not in a folder above them.
    files: ["modules/*/panel/**/*.{ts,tsx}", "scripts/dashboard/**/*.ts"],
    languageOptions: { parserOptions: { projectService: false, project: "client/dashboard/tsconfig.json" } },
  },
];
