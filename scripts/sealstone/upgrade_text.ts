/** Upgrade plans for people. Operators sign what they read here, so a plan shows all its parameters. */

import { describeValue } from "../../node/command/result.ts";
import type { ModulesResponse } from "../../types/rpc/module_routes.ts";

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
}

export function planText({ name, sequence, height, planHash, modules }: Plan): string {
  const lines = modules.map((module) => {
    const parameters = describeValue({ parameters: module.parameters }).replace(/^/gm, "    ");
    return `  ${module.name ?? `module ${module.id}`}, version ${module.version}\n${parameters}`;
  });
  const hash = planHash === undefined ? [] : [`Plan hash: ${planHash}`];
  return [`Plan ${JSON.stringify(name)} (sequence ${sequence}) activates at height ${height}:`, ...lines, ...hash].join("\n");
}

export function upgradesText({ height, nextSequence, modules, plan, lastPlan }: ModulesResponse, proposal: Proposal | undefined): string {
  const active = modules.map(({ name, version }) => `${name} (version ${version})`).join(", ") || "none";
  const outcome = lastPlan?.isApplied === true ? "was applied" : "could not be applied, and was dropped";
  const chain = [
    `The chain is at height ${height}. The next plan needs sequence ${nextSequence}.`,
    `Activated by plans: ${active}.`,
    ...(lastPlan === null ? [] : [`The last plan, ${JSON.stringify(lastPlan.name)} for height ${lastPlan.height}, ${outcome}.`]),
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
  ].join("\n");
}
