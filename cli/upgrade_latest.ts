/** UP16 `sealstone upgrade plan --latest`: drafts the plan that brings a chain up to date, and says what it changes. */

import { usageFailure } from "../command/failure.ts";
import { type JsonChoice, printResult } from "../command/result.ts";
import type { NodeChoice } from "../command/sdk/node_option.ts";
import { encodeModules } from "../node/config/named_modules.ts";
import { NO_NAMES } from "../node/config/plan_names.ts";
import { baseVersionOf } from "../types/modules/base_version.ts";
import { isActiveVersion } from "../types/modules/version_numbers.ts";
import type { ModulesResponse } from "../types/rpc/module_routes.ts";
import { checkPlan, findObstacle } from "./upgrade_check.ts";
import { findModule, HEIGHT_DEFAULT, heightOf } from "./upgrade_draft.ts";
import { planFileText, writeNewFile } from "./upgrade_files.ts";
import { cautionsOf, findPendingConflict, leftBehindOf, type Modules, type Raise, raisesOf, raisesText } from "./upgrade_raises.ts";
import { fetchReplacedTables, replacedTablesText } from "./upgrade_replacements.ts";
import { trialText } from "./upgrade_text.ts";

export interface LatestOptions extends NodeChoice, JsonChoice {
  readonly height?: string;
  readonly out?: string;
}

interface Chain {
  readonly list: ModulesResponse;
  readonly modules: Modules;
}

const UP_TO_DATE = "Nothing to upgrade: the chain runs the latest that this release has.";

/** `names` limits the plan to these modules, unless it is empty. Throws CommandFailure. */
export async function planLatest(names: readonly string[], chain: Chain, options: LatestOptions): Promise<void> {
  const { list, modules } = chain;
  const { json, out } = options;
  const all = raisesOf(list, modules);
  for (const name of names) {
    const { id } = findModule(name, modules).api;
    const isActive = [...list.modules, ...list.configured].some((each) => each.id === id && isActiveVersion(each.version));
    if (!isActive && !all.some((raise) => raise.name === name))
      throw usageFailure(`${name} is not active on this chain; leave out --latest to activate it`);
  }
  const raises = all.filter(({ name }) => names.length === 0 || names.includes(name));
  if (raises.length === 0) return printResult({ isLatest: true, raises, planFile: null }, { json, text: UP_TO_DATE });
  const height = heightOf(options.height ?? HEIGHT_DEFAULT, list);
  const conflict = findPendingConflict(raises, list, height);
  if (conflict !== undefined) throw usageFailure(conflict);

  const entries = await Promise.all(raises.map((raise) => entryOf(raise, chain, options)));
  const { planned, mistakes } = encodeModules(entries, { modules, names: NO_NAMES });
  const [mistake] = mistakes;
  if (mistake !== undefined) {
    const [index, ...path] = mistake.path;
    const name = entries[Number(index)]?.name;
    throw usageFailure(`${name} cannot keep its ${path.join(".")} (${mistake.message}); upgrade it first: sealstone upgrade plan ${name}`);
  }
  const replaced = await fetchReplacedTables(planned, chain, options);
  const head = { name: "latest", sequence: list.nextSequence, height };
  const check = await checkPlan({ plan: { ...head, modules: planned }, signatures: [] }, options);
  const obstacle = findObstacle(check);
  if (obstacle !== undefined) throw usageFailure(`the chain would not activate the plan: ${obstacle}`);

  const plan = { chainId: list.chainId, ...head, modules: entries };
  if (out !== undefined) writeNewFile(out, planFileText(plan));
  const cautions = [...leftBehindOf(raises, all), ...cautionsOf(raises, list)];
  const ending =
    out === undefined
      ? "Nothing was written. To write the plan, add: --out plan.json"
      : `Wrote ${out}. Each validator signs it with: sealstone upgrade sign`;
  const paragraphs = [
    `From height ${head.height}, with the present parameters:\n${raisesText(raises)}`,
    replacedTablesText(replaced),
    ...cautions,
    check.trial && trialText(check.trial),
    ending,
  ];
  printResult(
    { ...plan, isLatest: false, raises, replaced, cautions, trial: check.trial, planFile: out ?? null },
    { json, text: paragraphs.filter((each) => each !== undefined).join("\n\n") },
  );
}

async function entryOf({ name, from, to }: Raise, { list, modules }: Chain, choice: NodeChoice) {
  const { api, planDraft, planPresent } = findModule(name, modules);
  if (api.legacy !== undefined) return { name, version: to, parameters: await planDraft?.(choice) };
  // A chain at revision 0 has no parameters of `revision` yet, and zeros stand for the defaults (RW3).
  const zeros = api.parameters.schema.write(api.parameters.decode(new Uint8Array(api.parameters.bytes), 0) ?? {});
  const listed = (list.modules.find((each) => each.name === name)?.parameters ?? zeros) as Readonly<Record<string, unknown>>;
  // MK72 does not cover a version with handlers of its own. It would open again what the last plan has listed, such as hidden pools.
  const draft = from < baseVersionOf(api) ? await planDraft?.(choice) : undefined;
  const emptyLists = Object.entries(draft ?? {}).filter(([, value]) => value === "");
  return { name, version: to, parameters: { ...(planPresent?.(listed) ?? listed), ...Object.fromEntries(emptyLists) } };
}
