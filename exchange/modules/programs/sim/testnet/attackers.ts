/** VM14: deploys compile bombs, endless loops and mutated vaults on a testnet, and keeps calling them with all the fuel that a call may have. */

import type { Client } from "../../../../../client/modules/client.ts";
import type { Senders } from "../../../../../testnet/modules/senders.ts";
import type { Operation } from "../../../../../types/transactions/transaction.ts";
import { programs } from "../../api.ts";
import { exampleCode } from "../../examples/index.ts";
import { assemble } from "../../vm/assembler.ts";
import { HOSTILE_PROGRAMS, hostileNameOf } from "../../wire/hostile.ts";
import { FUEL_MAX } from "../../wire/limits.ts";
import { BOMBS, ENDLESS, mutantOf } from "../hostile.ts";
import { callOf, creationOf, installOf, uploadsOf } from "../operations.ts";

export interface HostileSummary {
  /** Mutated codes that the chain has not installed. */
  refused: number;
  /** Calls that have ended in a trap. */
  trapped: number;
  /** Results that no rule allows, such as the success of an endless loop. */
  unexpected: number;
}

const EVERY_MS = 50;
const { badCode, bucketEmpty, codeExists, nameTaken, trapped, wrongHash } = programs.errors;
const TEXTS = [
  ...["nestedLoops", "backEdges", "divisions", "inlining"].map((name) => () => BOMBS[name]?.() ?? ""),
  ...["empty", "recursion", "pointers", "largeCopies", "ed25519Verify"].map((name) => () => ENDLESS[name] ?? ""),
];

/** The even ones are mutants, so the last one is always installed. */
export function startAttacker(senders: Senders, client: Client, feeAsset: number): HostileSummary {
  const summary = { refused: 0, trapped: 0, unexpected: 0 };
  const vault = exampleCode("vault");
  const callable: number[] = [];
  let [next, turn] = [0, 0];
  const codeOf = async (slots: readonly Operation[]) => (await senders.send(client, slots))?.status.operationCodes.at(-1);

  async function deploy(number: number): Promise<void> {
    const isMutant = number % 2 === 0;
    const code = isMutant ? mutantOf(vault, 1 + number) : assemble(TEXTS[(number - 1) / 2]?.() ?? "");
    for (const piece of uploadsOf(code)) if ((await codeOf(piece)) !== 0) return;
    const installed = await codeOf(installOf(code));
    if (installed === undefined || installed === bucketEmpty.code || installed === wrongHash.code) return;
    const isInstalled = installed === 0 || installed === codeExists.code;
    const created = isInstalled ? await codeOf(creationOf(hostileNameOf(number), code)) : installed;
    if (created === undefined || created === bucketEmpty.code) return;
    next++;
    if (created === 0 || created === nameTaken.code) callable.push(number);
    else summary[isMutant && (created === badCode.code || created === trapped.code) ? "refused" : "unexpected"]++;
  }

  async function call(number: number): Promise<void> {
    const terms = number % 2 === 0 ? { method: "deposit", asset: feeAsset, amount: 5n } : { method: "go" };
    const code = await codeOf(callOf(hostileNameOf(number), { ...terms, fuel: FUEL_MAX }));
    if (code === trapped.code) summary.trapped++;
    else if (code !== undefined && code !== bucketEmpty.code && (number % 2 === 1 || (code > 0 && code < badCode.code)))
      summary.unexpected++;
  }

  senders.repeat(EVERY_MS, async () => (next < HOSTILE_PROGRAMS ? deploy(next) : undefined));
  senders.repeat(EVERY_MS, async () => (callable.length > 0 ? call(callable[turn++ % callable.length] as number) : undefined));
  return summary;
}
