/** BR46: lets requests wait for the certified state of a bridge. It keeps nothing on disk. */

import type { ActiveModule, FrozenModules, ModulesReader } from "../../../../ledger/modules/reader.ts";
import type { CertifiedState, ModuleService, ServiceContext } from "../../../../node/modules/service.ts";
import { type Budget, createBudget } from "../../../../p2p/rate_limiter.ts";
import type { BridgeRecord } from "../api.ts";
import { bridges } from "../api.ts";

/** One end of a bridge in the newest certified state. */
export interface CertifiedEnd {
  readonly state: CertifiedState;
  readonly frozen: FrozenModules;
  readonly record: BridgeRecord;
  readonly proof: Uint8Array;
}

export interface BridgesService extends ModuleService {
  /** Undefined: no certified state has the bridge yet. */
  endOf(bridge: string): CertifiedEnd | undefined;
  /** Resolves when `isReady` holds, after `waitMs`, or on abort. Undefined: too many wait already. */
  wait(isReady: () => boolean, options: { readonly waitMs: number; readonly signal: AbortSignal }): Promise<void> | undefined;
  /** The milliseconds that building proofs may still take. */
  readonly proofTime: Budget;
}

const WAITING_MAX = 256;
/** Consensus runs on the same thread. */
const PROOF_MS = { perSecond: 150, burst: 1_000 } as const;

export const activeOf = (modules: ModulesReader | undefined): ActiveModule | undefined =>
  modules?.active.find(({ api }) => api.id === bridges.id && api.name === bridges.name);

export function startService({ certified }: Pick<ServiceContext, "certified">): BridgesService {
  const waiting = new Map<() => void, () => boolean>();
  /** It holds only bridges that exist. */
  const ends = new WeakMap<CertifiedState, Map<string, CertifiedEnd>>();
  return {
    proofTime: createBudget({ ...PROOF_MS, nowMs: performance.now() }),
    endOf(bridge) {
      const state = certified();
      const frozen = state?.frozen.modules;
      if (state === undefined || frozen === undefined) return undefined;
      const known = ends.get(state) ?? new Map<string, CertifiedEnd>();
      ends.set(state, known);
      const proven = known.has(bridge) ? undefined : frozen.prove(bridges.name, "bridges", { bridge });
      if (proven?.value !== undefined) known.set(bridge, { state, frozen, record: proven.value as BridgeRecord, proof: proven.proof });
      return known.get(bridge);
    },
    wait(isReady, { waitMs, signal }) {
      if (waitMs === 0 || signal.aborted || isReady()) return Promise.resolve();
      if (waiting.size >= WAITING_MAX) return undefined;
      return new Promise((resolve) => {
        const end = (): void => {
          clearTimeout(timer);
          signal.removeEventListener("abort", end);
          waiting.delete(end);
          resolve();
        };
        const timer = setTimeout(end, waitMs);
        signal.addEventListener("abort", end);
        waiting.set(end, isReady);
      });
    },
    onFinal() {
      for (const [end, isReady] of waiting) if (isReady()) end();
    },
    stop() {
      for (const end of waiting.keys()) end();
    },
  };
}
