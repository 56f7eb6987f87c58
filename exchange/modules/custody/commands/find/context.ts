/** CU89: what a search for deposits and withdrawals reads, and what it returns. */

import type { AmountView } from "../../../../../client/modules/amounts.ts";
import type { Client } from "../../../../../client/modules/client.ts";
import type { CustodyContext } from "../../client/context.ts";
import type { ContractReader, ContractSummary, EvmProvider } from "../../client/contract.ts";
import type { CustodyClient } from "../../client/index.ts";
import type { CustodyStatus } from "../../client/reads.ts";

export interface Standing {
  readonly stage: string;
  /** Whose move it is. "time" is a delay or the daily limit, and "evm" the EVM chain. */
  readonly waitsFor: "nobody" | "time" | "evm" | "validators" | "witnesses" | "relayer" | "venue" | "owner" | "issuer" | "customer";
  /** Sentences for people. */
  readonly detail: string;
}

/** A deposit, a withdrawal, a plain transfer to the contract, or a transaction that has made none of them. */
export interface FoundTransfer extends Standing {
  readonly type: "deposit" | "withdrawal" | "transfer" | "transaction";
  /** A deposit's entry, a withdrawal's id, or a transaction's hash. */
  readonly id: string;
  readonly amount?: AmountView;
  readonly account?: string;
  /** The sender or recipient on the EVM chain, where it is known. */
  readonly address?: string | undefined;
}

export interface Search {
  readonly client: Client;
  readonly custody: CustodyClient;
  readonly raw: CustodyContext["raw"];
  readonly evm: EvmProvider;
  readonly reader: ContractReader;
  readonly status: CustodyStatus;
  readonly summary: ContractSummary;
  /** The contract and its predecessors. */
  readonly contracts: readonly string[];
  /** How many of the newest entries and events it reads. */
  readonly depth: number;
  /** Sentences on what could not be searched. */
  readonly gaps: Set<string>;
}

const PAGE_COUNT = 100;

export const standing = (stage: string, waitsFor: Standing["waitsFor"], detail: string): Standing => ({ stage, waitsFor, detail });

/** Yields the pages of a history, newest first, and notes where it ends early. */
export async function* pagesOf<Page extends { readonly next: string | undefined; readonly fromHeight: number }>(
  { depth, gaps }: Search,
  read: (page: { readonly before: string | undefined; readonly count: number }) => Promise<Page>,
): AsyncGenerator<Page, void, undefined> {
  let before: string | undefined;
  for (let left = depth; left > 0; left -= PAGE_COUNT) {
    const page = await read({ before, count: Math.min(left, PAGE_COUNT) });
    yield page;
    before = page.next;
    if (before !== undefined) continue;
    if (page.fromHeight > 1) gaps.add(`This node has no events from before block ${page.fromHeight}.`);
    return;
  }
  gaps.add(`Only the newest ${depth} events were searched; see --depth.`);
}

/** Of an entry that the contract has and the module has not applied. */
export function reportingOf({ status }: Search, stage: string, done: string): Standing {
  if (status.stoppedBy.length > 0) return standing(stage, "venue", `${done} Credits are stopped until the venue resumes them.`);
  return standing(stage, "witnesses", `${done} It is credited when ${status.quorum} witnesses have reported it.`);
}
