/** Checks a user's program against the installed package's declarations, with TypeScript and with Deno. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { findRuntime } from "../../command/runtimes.ts";
import { assert } from "../../types/assert.ts";
import { readManifest } from "./entries.ts";
import type { Project } from "./project.ts";

/** A declaration that is not found becomes `any` without a message, so the program also has mistakes that must be reported. */
const PROGRAM = `
import { type Client, createClient, markets } from "sealstone";
import { startNode } from "sealstone/node";
import { application } from "./names.ts";

const node = await startNode({ config: "config.json" });
export const shared: Pick<Client, "pay"> = node.client;
const client = createClient({ url: node.url }).use(markets).use(application);
await client.names.claim({ name: "ada", url: "https://example.org" });
// @ts-expect-error
await client.names.claim({ name: 1 });
// @ts-expect-error
await client.markets.sell({ market: true });
// @ts-expect-error
await startNode({ config: 1 });
`;

/** The project has the `names.ts` of `withVenue`. */
export async function checkTypes(project: Project, node: string): Promise<void> {
  const typed = Object.entries(readManifest(PROJECT_ROOT).exports).filter(([, target]) => typeof target !== "string");
  const entries = typed.map(([name], at) => `import type * as entry${at} from "sealstone${name.slice(1)}";`);
  writeFileSync(join(project.folder, "entries.ts"), entries.join("\n"));
  writeFileSync(join(project.folder, "typed.ts"), PROGRAM);
  const tsc = join(PROJECT_ROOT, "node_modules", "@typescript", "native", "bin", "tsc");
  const options = "--noEmit --strict --skipLibCheck --allowImportingTsExtensions --module nodenext --target esnext --types node".split(" ");
  await project.run(node, [tsc, ...options, "--typeRoots", join(PROJECT_ROOT, "node_modules", "@types"), "typed.ts", "entries.ts"]);
  const deno = findRuntime("deno");
  assert(deno !== undefined, "npm brings Deno along");
  await project.run(deno.executable, ["check", "--node-modules-dir=manual", "typed.ts"]);
}
