/** Upgrade plans for people. Operators sign what they read here, so a plan shows all its parameters. */

import { describeValue } from "../command/result.ts";
import type { ModulesResponse } from "../types/rpc/module_routes.ts";
import type { Trial } from "./upgrade_check.ts";
import type { DraftHint } from "./upgrade_draft.ts";

interface Plan {
  readonly name: string;
  readonly sequence: number;
  readonly height: number;
  readonly planHash?: string;
  readonly modules: readonly {
    readonly id: number;
    readonly name: string | null;
    readonly version: number;
    readonly parameters: unknown;
  }[];
}

interface Proposal extends Plan {
  readonly signatures: { readonly signedWeight: number; readonly neededWeight: number; readonly missing: readonly string[] };
  readonly result: string;
  readonly advice?: string | undefined;
  readonly trial?: Trial | undefined;
}

/** Whole lines, or nothing. */
export function hintText({ toFillIn, examples, notes }: DraftHint): string {
  const listOf = (title: string, fields: readonly string[]): string[] =>
    fields.length === 0 ? [] : [title, ...fields.map((field) => `  ${field}: ${JSON.stringify(examples[field])}`)];
  const optional = Object.keys(examples).filter((field) => !toFillIn.includes(field));
  return [
    ...listOf(`Fill in ${toFillIn.join(", ")}. For example:`, toFillIn),
    ...listOf("These may stay empty. For example:", optional),
    ...Object.entries(notes).map(([name, note]) => `The plan activates ${name}. ${note}`),
  ]
    .map((line) => `${line}\n`)
    .join("");
}

export function trialText({ type, reason }: Trial): string {
  if (type === "applied") return "The node has tried the plan on a copy of its state, where it worked.";
  return type === "dropped" ? `The present state would drop the plan: ${reason}` : `The plan could not be tried on a node: ${reason}.`;
}

export function planText({ name, sequence, height, planHash, modules }: Plan): string {
  const lines = modules.map((module) => {
    const parameters = describeValue({ parameters: module.parameters }).replace(/^/gm, "    ");
    return `  ${module.name ?? `module ${module.id}`}, version ${module.version}\n${parameters}`;
  });
  const hash = planHash === undefined ? [] : [`Plan hash: ${planHash}`];
  return [`Plan ${JSON.stringify(name)} (sequence ${sequence}) activates at height ${height}:`, ...lines, ...hash].join("\n");
}

const NO_REASON = "This node has no record of the reason. Ask one that executed that block with this release, or see the log.";

export function upgradesText({ height, nextSequence, modules, plan, lastPlan }: ModulesResponse, proposal: Proposal | undefined): string {
  const active = modules.map(({ name, version }) => `${name} (version ${version})`).join(", ") || "none";
  const outcome = lastPlan?.isApplied === true ? "was applied" : "could not be applied, and was dropped";
  const chain = [
    `The chain is at height ${height}. The next plan needs sequence ${nextSequence}.`,
    `Activated by plans: ${active}.`,
    ...(lastPlan === null ? [] : [`The last plan, ${JSON.stringify(lastPlan.name)} for height ${lastPlan.height}, ${outcome}.`]),
    ...(lastPlan?.isApplied === false ? [lastPlan.reason === undefined ? NO_REASON : `Reason: ${lastPlan.reason}`] : []),
  ];
  const pending = plan === null ? "No plan is pending." : `Pending: ${planText(plan)}`;
  return [chain.join("\n"), pending, ...(proposal === undefined ? [] : [proposalText(proposal)])].join("\n\n");
}

function proposalText(proposal: Proposal): string {
  const { signedWeight, neededWeight, missing } = proposal.signatures;
  return [
    `In the files: ${planText(proposal)}`,
    `The signatures have weight ${signedWeight}, and a quorum needs ${neededWeight}.`,
    ...missing.map((key) => `  not signed by ${key}`),
    proposal.result === "ok" ? "The chain would accept it." : `The chain would refuse it (${proposal.result}). ${proposal.advice ?? ""}`,
    ...(proposal.trial === undefined ? [] : [trialText(proposal.trial)]),
  ].join("\n");
}
