/** Import rules: arrows point only to earlier rows of the map (docs/ARCHITECTURE.md), domains never import each other, and each
 *  package is imported only in the folders that own it. */

import { posix } from "node:path";
import ts from "typescript";
import { isOfExchange } from "../../command/mirror.ts";
import { findNeedsError, type Needs, readNeeds } from "./module_needs.ts";
import { findPartError, partOf, ROWS_OF_PARTS } from "./module_parts.ts";
import { type Finding, folderOf, lineOfNode, type Project, type SourceFile, walk } from "./project.ts";

/** Rows that hold no clock, randomness, network, file, log, timer, promise or `async`. */
const PURE_FOLDERS = [
  "types",
  "crypto",
  "consensus",
  "engine/mempool",
  "engine/sealing",
  "engine/builder",
  "ledger",
  "engine/replica",
  "engine/signer",
] as const;

const DOMAINS = ["consensus", "engine/mempool", "engine/sealing", "engine/builder", "ledger"];
const ADAPTERS = ["storage", "p2p"];
const UP_TO_NODE = [...PURE_FOLDERS, ...ADAPTERS, "command", "node"];
const UP_TO_TESTNET = [...UP_TO_NODE, "client", "replicate", "sqlite", "command/sdk", "chaos", "simulator", "testnet"];

/** What each folder may import; `typesOnly` through `import type` alone. Folders that are not named here have no place in the map. */
const MAY_IMPORT: Readonly<Record<string, { readonly values: readonly string[]; readonly typesOnly: readonly string[] }>> = {
  types: { values: [], typesOnly: [] },
  crypto: { values: ["types"], typesOnly: [] },
  ...Object.fromEntries(DOMAINS.map((domain) => [domain, { values: ["types", "crypto"], typesOnly: [] }])),
  "engine/replica": { values: ["types", "crypto", ...DOMAINS.filter((domain) => domain !== "ledger")], typesOnly: [] },
  "engine/signer": { values: ["types", "crypto", "consensus"], typesOnly: [] },
  ...Object.fromEntries(ADAPTERS.map((adapter) => [adapter, { values: ["types", "crypto"], typesOnly: ["engine/replica"] }])),
  command: { values: ["types"], typesOnly: [] },
  node: { values: UP_TO_NODE, typesOnly: [] },
  client: { values: ["types", "crypto"], typesOnly: [] },
  sqlite: { values: ["types", "crypto", "storage", "command"], typesOnly: [] },
  replicate: { values: ["types", "crypto", "client"], typesOnly: [] },
  "command/sdk": { values: [...UP_TO_NODE, "client"], typesOnly: [] },
  chaos: { values: [...UP_TO_NODE, "client", "sqlite"], typesOnly: [] },
  // The two drivers of chaos/ never import each other.
  simulator: { values: [...UP_TO_NODE, "client", "chaos"], typesOnly: [] },
  testnet: { values: [...UP_TO_NODE, "client", "command/sdk", "chaos"], typesOnly: [] },
  "client/dashboard": { values: ["types", "crypto", "client"], typesOnly: [] },
  modules: { values: [...UP_TO_NODE, "command/sdk", "chaos", "simulator", "testnet"], typesOnly: [] },
  integrations: { values: ["types", "crypto", "client", "command", "node", "command/sdk", "testnet"], typesOnly: [] },
  // It executes blocks, as a node does.
  "integrations/indexer": { values: [...UP_TO_NODE, "client", "command/sdk"], typesOnly: [] },
  cli: { values: [...UP_TO_TESTNET, "integrations", "integrations/indexer"], typesOnly: [] },
  // The examples use the package's entries.
  examples: { values: ["client", "scripts"], typesOnly: [] },
  scripts: { values: [...UP_TO_TESTNET, "client/dashboard", "integrations", "integrations/indexer", "cli", "examples"], typesOnly: [] },
  test: {
    values: [...UP_TO_TESTNET, "client/dashboard", "integrations", "integrations/indexer", "cli", "examples", "scripts"],
    typesOnly: [],
  },
};

/** Where packages may be imported; `scripts` and `test` may import any. A package that matches no row has no owner yet. */
const PACKAGE_OWNERS: readonly { readonly pattern: RegExp; readonly folders: readonly string[] }[] = [
  { pattern: /^(libp2p|@libp2p\/.+|@chainsafe\/libp2p-.+|@multiformats\/.+|it-.+|uint8arraylist)$/, folders: ["p2p"] },
  { pattern: /^ws$/, folders: ["p2p", "node", "integrations"] },
  { pattern: /^(hono|@hono\/.+|pino|prom-client)$/, folders: ["node"] },
  { pattern: /^(libsodium-wrappers-sumo|jsonc-parser|csv-parse|@exodus\/bytes)$/, folders: ["node"] },
  { pattern: /^commander$/, folders: ["command", "command/sdk", "cli"] },
  { pattern: /^@bomb\.sh\/tab$/, folders: ["cli"] },
  { pattern: /^bls-eth-wasm$/, folders: ["client"] },
  { pattern: /^(preact|uplot|lightweight-charts)$/, folders: ["client/dashboard"] },
  { pattern: /^@noble\/hashes$/, folders: ["crypto", "client/dashboard"] },
  { pattern: /^acorn$/, folders: ["chaos"] },
  { pattern: /^lru-cache$/, folders: ["types"] },
  { pattern: /^zod$/, folders: ["command", "node", "command/sdk", "chaos", "simulator", "testnet", "integrations", "cli"] },
  { pattern: /^yaml$/, folders: ["node", "chaos", "simulator", "testnet"] },
  { pattern: /^(sodium-native|@chainsafe\/blst|@noble\/.+)$/, folders: ["crypto"] },
  { pattern: /^@chainsafe\/ssz$/, folders: ["types", "chaos", "simulator", "testnet"] },
  { pattern: /^@chainsafe\/(hashtree|as-sha256)$/, folders: ["crypto", "ledger", "client/dashboard"] },
];

/** Outside `modules/`, only these import a module. */
const MODULE_IMPORTERS = ["replicate", "integrations", "integrations/indexer", "cli", "scripts", "test"];
/** The SDK's index exports the modules' clients. The markets' client names expired series from the events of options. A change of keys
 *  looks into the modules that use an account's key, on whichever of them a chain has. The check of an open account refuses a program. */
const SDK_IMPORTERS = [
  "client/index.ts",
  "exchange/client/index.ts",
  "exchange/client/open_accounts.ts",
  "exchange/client/markets/expired_series.ts",
  "exchange/client/rekey/holdings.ts",
];
/** Outside `exchange/`, only these import it: the package's entries, the programs, the lists of modules, commands and benchmarks, and tests. */
const ENTRY_POINTS =
  /^(client\/index|modules\/(index|list|entry|exchange)|cli\/commands|scripts\/((entries|programs)\/)?\w+|scripts\/(bench\/(main|components|against)|docs\/reference\/index|vectors\/sources))\.ts$|(^|\/)test\//;
const FOLDERS_WITHOUT_OWNERSHIP = ["scripts", "test"];

interface Import {
  readonly node: ts.Node;
  readonly specifier: string;
  readonly isTypeOnly: boolean;
}

export function checkImports(project: Project): Finding[] {
  const imports = new Map(project.sources.map((file) => [file, importsOf(file)]));
  const needs = readNeeds(project);
  return [...[...imports].flatMap(([file, found]) => found.flatMap((each) => validate(file, each, needs))), ...findCircles(imports)];
}

/** Each import that closes a circle. Type imports and lazy imports count too. */
function findCircles(imports: ReadonlyMap<SourceFile, readonly Import[]>): Finding[] {
  const files = new Map([...imports.keys()].map((file) => [file.path, file]));
  const visited = new Set<SourceFile>();
  const visit = (file: SourceFile, way: readonly string[]): Finding[] => {
    if (visited.has(file)) return [];
    visited.add(file);
    return (imports.get(file) ?? []).flatMap(({ node, specifier }) => {
      const target = files.get(posix.join(posix.dirname(file.path), specifier));
      if (target === undefined) return [];
      if (!way.includes(target.path)) return visit(target, [...way, target.path]);
      const message = [...way.slice(way.indexOf(target.path)), target.path].join(" imports ");
      return [{ path: file.path, line: lineOfNode(file, node), rule: "import-circle", message }];
    });
  };
  return [...files.values()].flatMap((file) => visit(file, [file.path]));
}

function validate(file: SourceFile, { node, specifier, isTypeOnly }: Import, needs: Needs): Finding[] {
  const refuse = (rule: string, message: string): Finding[] => [{ path: file.path, line: lineOfNode(file, node), rule, message }];
  const row = rowOf(file);
  if (!specifier.startsWith(".")) return validatePackage(row, specifier, refuse);
  const target = posix.join(posix.dirname(file.path), specifier);
  const folder = folderOf(target);
  if (folder === "..") return refuse("import-direction", `${specifier} is outside of the project`);
  if (isOfExchange(target) && !isOfExchange(file.path) && !ENTRY_POINTS.test(file.path))
    return refuse("exchange-import", `only entry points import the exchange: take what is needed as an argument (${specifier})`);
  if (partOf(target) !== undefined) {
    const isForSdk = SDK_IMPORTERS.includes(file.path) && ["api", "client"].includes(partOf(target) ?? "");
    const isAllowed = partOf(file.path) !== undefined || MODULE_IMPORTERS.includes(row) || isForSdk;
    const error = isAllowed
      ? (findPartError({ from: file.path, to: target }) ?? findNeedsError({ from: file.path, to: target }, needs))
      : `${row} may not import a module: take the list as an argument`;
    return error === undefined ? [] : refuse("import-direction", `${error} (${specifier})`);
  }
  if (folder === "replicate" && (file.path === "client/index.ts" || partOf(file.path) === "sim")) return [];
  // A module's simulation has hooks for both drivers.
  if (folder === row || (folder === "simulator" && partOf(file.path) === "sim")) return [];
  const allowed = MAY_IMPORT[row];
  if (allowed === undefined) return refuse("import-direction", `folder ${row || "(root)"} has no row in the map`);
  if (allowed.values.includes(folder)) return [];
  if (!allowed.typesOnly.includes(folder)) return refuse("import-direction", `${row} may not import ${folder} (${specifier})`);
  return isTypeOnly ? [] : refuse("import-direction", `${row} may import only types from ${folder}: use \`import type\` (${specifier})`);
}

/** The row of the map whose rules a file follows. */
function rowOf({ path, folder }: SourceFile): string {
  const part = partOf(path);
  return part === undefined ? folder : ROWS_OF_PARTS[part];
}

export function isPure(file: SourceFile): boolean {
  return isPureRow(rowOf(file));
}

const isPureRow = (row: string): boolean => PURE_FOLDERS.some((folder) => folder === row);

function validatePackage(row: string, specifier: string, refuse: (rule: string, message: string) => Finding[]): Finding[] {
  if (FOLDERS_WITHOUT_OWNERSHIP.includes(row)) return [];
  if (specifier.startsWith("node:")) return isPureRow(row) ? refuse("purity", `${row} may not import ${specifier}`) : [];
  const name = specifier.startsWith("@") ? specifier.split("/").slice(0, 2).join("/") : (specifier.split("/")[0] ?? specifier);
  const owner = PACKAGE_OWNERS.find(({ pattern }) => pattern.test(name));
  if (owner === undefined) return refuse("package-owner", `${name} has no owner: name one in scripts/tidy/imports.ts`);
  if (owner.folders.includes(row)) return [];
  return refuse("package-owner", `${name} is imported only in ${owner.folders.join(", ")}`);
}

/** Import and export declarations, dynamic imports, and types named by `import("…")`. */
function importsOf(file: SourceFile): Import[] {
  const found: Import[] = [];
  walk(file.tree, (node) => {
    if (ts.isImportDeclaration(node) && ts.isStringLiteral(node.moduleSpecifier)) {
      found.push({
        node,
        specifier: node.moduleSpecifier.text,
        isTypeOnly: node.importClause?.phaseModifier === ts.SyntaxKind.TypeKeyword,
      });
    } else if (ts.isExportDeclaration(node) && node.moduleSpecifier !== undefined && ts.isStringLiteral(node.moduleSpecifier)) {
      found.push({ node, specifier: node.moduleSpecifier.text, isTypeOnly: node.isTypeOnly });
    } else if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
      const [argument] = node.arguments;
      if (argument !== undefined && ts.isStringLiteral(argument)) found.push({ node, specifier: argument.text, isTypeOnly: false });
    } else if (ts.isImportTypeNode(node) && ts.isLiteralTypeNode(node.argument) && ts.isStringLiteral(node.argument.literal)) {
      found.push({ node, specifier: node.argument.literal.text, isTypeOnly: true });
    }
  });
  return found;
}
