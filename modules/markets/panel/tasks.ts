/** The tasks that the panel sends to the dashboard's worker. */

import { runTask, useVerdict } from "../../../client/dashboard/proof/prove.ts";
import type { NewOrder } from "../../../client/market_operations.ts";
import type { ProvenEvent, ProvenHolding } from "../../../client/market_proof.ts";
import type { AccountId } from "../../../types/ids.ts";

/** Proves what subaccount 0 of an account holds. */
export interface HoldingsQuestion {
  readonly type: "holdings";
  readonly owner: AccountId;
}

/** Proves a trade, and that this subaccount was its buyer or seller. */
export interface FillQuestion {
  readonly type: "fill";
  readonly height: number;
  readonly index: number;
  readonly party: "buyer" | "seller";
  readonly owner: AccountId;
  readonly number: number;
}

/** An action signed with a seed. `identify` sends nothing and returns the account as its text. */
export type Act = { readonly seed: string } & (
  | { readonly type: "identify" }
  | { readonly type: "deposit" | "withdraw"; readonly asset: number; readonly grains: number }
  | { readonly type: "place"; readonly order: NewOrder }
  | { readonly type: "cancel"; readonly market: number; readonly id: number }
);

export interface TradeTask {
  readonly type: "trade";
  readonly act: Act;
}

export interface Done {
  readonly isDone: boolean;
  /** Shown to the user. */
  readonly text: string;
  /** Of an order that was accepted. */
  readonly orderId?: number;
}

const HOLDINGS_EVERY_MS = 2_000;

export function useHoldingsProof(path: string, owner: AccountId) {
  const question: HoldingsQuestion = { type: "holdings", owner };
  return useVerdict<readonly ProvenHolding[]>(path, question, owner, HOLDINGS_EVERY_MS);
}

export const useFillProof = (path: string, question: FillQuestion) => useVerdict<ProvenEvent>(path, question, question.party);

export async function act(path: string, action: Act): Promise<Done> {
  const task: TradeTask = { type: "trade", act: action };
  const result = await runTask<Done>(path, task);
  return "isDone" in result ? result : { isDone: false, text: `Failed: ${result.text}.` };
}
