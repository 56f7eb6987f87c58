/** D11: under load a proposal overtakes the batches that it names, which are still in transit or in signature verification. Requesting
 *  them at once would make the busiest node receive and verify them twice. So while batches are arriving, a request for transactions
 *  waits briefly, and then asks only for what is still missing. So does a request for whole blocks near the tip. */

import type { Replica, ReplicaInput } from "../../engine/replica/interface.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { RequestEffect } from "./sync_client.ts";

export interface AwaitedBatches {
  /** Records an arrived batch. `verdict` never rejects, and is returned. */
  note(result: Promise<boolean>): Promise<boolean>;
  /** Resolves when the request is passed on, or is completed locally because nothing is missing any more. */
  perform(effect: RequestEffect, ask: (effect: RequestEffect) => void): Promise<void>;
}

/** How many times during a wait the missing transactions are looked up again. */
const LOOKS = 5;
/** Checks still running at the end of a wait get this many further waits. */
const CHECKS_WAITS_MAX = 4;

export function createAwaitedBatches(options: {
  readonly waitMsMax: number;
  readonly isPending: (hash: TransactionHash) => boolean;
  readonly bodyStateOf: Replica["bodyStateOf"];
  readonly submit: (input: ReplicaInput) => void;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}): AwaitedBatches {
  const { waitMsMax, nowMs, bodyStateOf } = options;
  const checking = new Set<Promise<boolean>>();
  let checkedAtMs = Number.NEGATIVE_INFINITY;
  const areArriving = (): boolean => checking.size > 0 || nowMs() - checkedAtMs < waitMsMax;

  async function stillMissing(wanted: readonly TransactionHash[]): Promise<readonly TransactionHash[]> {
    const endMs = nowMs() + waitMsMax;
    let missing = wanted;
    const look = async (): Promise<void> => {
      await options.sleep(waitMsMax / LOOKS);
      missing = missing.filter((hash) => !options.isPending(hash));
    };
    while (missing.length > 0 && nowMs() < endMs && areArriving()) await look();
    // A response would be verified after these batches anyway. Later batches are not waited for.
    const ahead = [...checking];
    while (missing.length > 0 && ahead.some((batch) => checking.has(batch)) && nowMs() < endMs + CHECKS_WAITS_MAX * waitMsMax) await look();
    return missing;
  }

  /** Undefined unless the checks under way may make this request for blocks needless. */
  function blockWaitOf({ request, candidates }: RequestEffect): { readonly ms: number; isNeedless(): boolean } | undefined {
    // A certificate from one peer has overtaken the proposal from another.
    if (request.type === "block" && candidates.length === 0 && bodyStateOf(request.hash) === undefined)
      return { ms: waitMsMax, isNeedless: () => bodyStateOf(request.hash) !== undefined };
    if (request.type !== "blocks" || request.openingsFrom > 0 || request.hashes.some((hash) => bodyStateOf(hash) !== "incomplete"))
      return undefined;
    return { ms: CHECKS_WAITS_MAX * waitMsMax, isNeedless: () => request.hashes.every((hash) => bodyStateOf(hash) === "valid") };
  }

  async function askForBlocks(effect: RequestEffect, ask: (effect: RequestEffect) => void): Promise<void> {
    const wait = blockWaitOf(effect);
    if (wait === undefined) return ask(effect);
    const ahead = [...checking];
    for (const endMs = nowMs() + wait.ms; nowMs() < endMs && ahead.some((batch) => checking.has(batch));) {
      await options.sleep(waitMsMax / LOOKS);
      if (wait.isNeedless()) return options.submit({ type: "requestFailed", requestId: effect.requestId, unhelpful: [] });
    }
    ask(effect);
  }

  return {
    note(result) {
      checking.add(result);
      void result.then(() => {
        checking.delete(result);
        checkedAtMs = nowMs();
      });
      return result;
    },
    async perform(effect, ask) {
      const { request, requestId } = effect;
      if (!areArriving()) return ask(effect);
      if (request.type !== "transactions") return askForBlocks(effect, ask);
      const hashes = await stillMissing(request.hashes);
      if (hashes.length > 0) ask({ ...effect, request: { ...request, hashes } });
      else options.submit({ type: "requestFailed", requestId, unhelpful: [] });
    },
  };
}
