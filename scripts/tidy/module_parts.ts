/** Import rules inside `modules/`. A module's folder has parts that run in different places, and each part may import only what is there too. */

import { rulePathOf } from "./project.ts";

export type ModulePart = "list" | "api" | "state" | "client" | "browser" | "node" | "commands" | "sim" | "bench" | "test";

const PARTS_BY_NAME: Readonly<Record<string, ModulePart>> = {
  state: "state",
  earlier: "state",
  portfolio: "state",
  client: "client",
  panel: "browser",
  node: "node",
  commands: "commands",
  sim: "sim",
  bench: "bench",
  test: "test",
};

/** The part that a file belongs to, by the file or folder name below its module. Any other name, such as `wire/` or `crypto/`, is
 *  pure like `api.ts`. Undefined outside `modules/`. */
export function partOf(path: string): ModulePart | undefined {
  const [top, , name, below] = rulePathOf(path).split("/");
  if (top !== "modules") return undefined;
  if (name === undefined) return "list";
  // Clients send the encodings of earlier versions to the chains that run those.
  if (name === "earlier" && below?.startsWith("wire") === true) return "api";
  const stem = name.replace(/\..*/, "");
  return Object.hasOwn(PARTS_BY_NAME, stem) ? PARTS_BY_NAME[stem] : "api";
}

/** The row of the map whose import rules a part follows outside `modules/`; it may import that row too. */
export const ROWS_OF_PARTS: Readonly<Record<ModulePart, string>> = {
  list: "modules",
  api: "crypto",
  state: "ledger",
  client: "client",
  browser: "client/dashboard",
  node: "node",
  commands: "command/sdk",
  sim: "testnet",
  bench: "scripts",
  test: "test",
};

const PARTS_ALLOWED: Readonly<Record<ModulePart, readonly ModulePart[]>> = {
  list: ["list", "api", "state", "browser", "node", "commands", "sim"],
  api: ["api"],
  state: ["api", "state"],
  client: ["api", "client"],
  browser: ["api", "client", "browser"],
  node: ["api", "state", "browser", "node"],
  commands: ["api", "state", "client", "browser", "node", "commands"],
  sim: ["api", "state", "client", "browser", "node", "commands", "sim"],
  bench: ["list", "api", "state", "client", "node", "commands", "sim", "bench", "test"],
  test: ["list", "api", "state", "client", "browser", "node", "commands", "sim", "test"],
};

/** Why one file of `modules/` may not import another; undefined if it may. */
export function findPartError({ from, to }: { readonly from: string; readonly to: string }): string | undefined {
  const [own, other] = [partOf(from), partOf(to)];
  if (own === undefined || other === undefined) return undefined;
  if (!PARTS_ALLOWED[own].includes(other)) return `a module's ${own} part may not import a ${other} part`;
  const isOtherModule = rulePathOf(from).split("/")[1] !== rulePathOf(to).split("/")[1];
  const isService = isOtherModule && to.endsWith("/state/service.ts");
  if (own === "sim" && other === "state" && /\/sim\/.*model/.test(from) && !isService)
    return "a model is independent: it may not import state/";
  if (own === "state" && other === "state" && isOtherModule && !isService) {
    return "a module's state may import only the service.ts of another module";
  }
  return undefined;
}
