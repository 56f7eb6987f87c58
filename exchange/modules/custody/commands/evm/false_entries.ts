/** CU87: a witness stops credits when all its providers show that the module has applied a false entry. One that lags shows nothing. */

import { type ContractReader, type EvmProvider, readContract } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { hasControls } from "../../versions.ts";
import type { LogHead } from "../../wire/log.ts";
import type { Locate, ServiceOptions } from "./service.ts";

/** A state of the module's log, and when this process first saw it. */
interface Applied extends LogHead {
  readonly round: number;
  readonly seenMs: number;
}

/** By how much the EVM chain's clock may be ahead of ours. */
const CLOCK_MS_MAX = 60_000;

export function verifyTask({ custody, log }: ServiceOptions, providers: readonly EvmProvider[], locate: Locate) {
  /** It stays until it is confirmed, so a thief gains no time by adding entries. */
  let open: Applied | undefined;

  return async (signal: AbortSignal): Promise<void> => {
    const { status, terms } = await locate(signal);
    const { count, logHash, round } = status;
    if (open?.round !== round) open = { count, logHash, round, seenMs: Date.now() };
    const applied = open;
    const verdicts = await Promise.all(providers.map((evm) => verdictOf(applied, readContract(evm, terms))));
    if (verdicts.includes("true")) open = undefined;
    if (verdicts.some((verdict) => verdict !== "false")) return;
    // A node that catches up passes through states that were repaired long ago. A proven one is recent.
    if ((await custody.proveLog({ signal })).value.round !== round) return;
    if (hasControls(status.version) && (await custody.stop({ signal })) !== "known") log("stopped credits");
    throw new EvmError("otherLog", `The contract does not have the module's entry ${applied.count}. Run \`sealstone custody status\`.`);
  };
}

async function verdictOf({ count, logHash, seenMs }: Applied, reader: ContractReader): Promise<"true" | "false" | "unknown"> {
  const latest = await reader.entries({ after: count, max: 0, at: "latest" });
  if (latest.logHash === logHash) return "true";
  // A successor has no log before it takes over.
  if ((await reader.summary()).phase === "unopened") return "unknown";
  // A true entry was finalized before the module applied it, so every later block has it.
  if (latest.timeMs > seenMs + CLOCK_MS_MAX) return "false";
  const finalized = await reader.entries({ after: count, max: 0, at: "finalized" });
  return finalized.logHash === undefined || finalized.logHash === logHash ? "unknown" : "false";
}
