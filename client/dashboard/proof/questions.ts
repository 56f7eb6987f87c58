/** What the page asks the thread that checks proofs, and what it hears. */

import type { BlockHeader } from "../../../types/blocks/block.ts";
import type { AccountId, Height, TransactionHash } from "../../../types/ids.ts";
import type { LightFlaw, ProvenOutcome } from "../../light_client.ts";
import type { NewOrder } from "../../market_operations.ts";
import type { MarketProofFlaw, ProvenEvent, ProvenHolding } from "../../market_proof.ts";

export type Question =
  | { readonly type: "head" }
  | { readonly type: "block"; readonly height: Height }
  | { readonly type: "place"; readonly hash: TransactionHash }
  | { readonly type: "balance"; readonly account: AccountId; readonly asset: number }
  | { readonly type: "receipt"; readonly hash: TransactionHash }
  | { readonly type: "content"; readonly hash: TransactionHash }
  /** Of subaccount 0. */
  | { readonly type: "holdings"; readonly owner: AccountId }
  /** A trade by its place, in which this subaccount is said to have bought or sold. */
  | {
      readonly type: "fill";
      readonly height: number;
      readonly index: number;
      readonly party: "buyer" | "seller";
      readonly owner: AccountId;
      readonly number: number;
    };

export interface Values {
  readonly head: Height;
  readonly block: { readonly hash: string; readonly transactions: readonly TransactionHash[] };
  readonly place: { readonly height: Height; readonly index: number };
  readonly balance: bigint | undefined;
  readonly receipt: { readonly height: Height } & NonNullable<ProvenOutcome["codes"]>;
  /** Operations as a node tells them. */
  readonly content: { readonly sender: AccountId; readonly operations: readonly unknown[] };
  readonly holdings: readonly ProvenHolding[];
  readonly fill: ProvenEvent;
}

export type Checked<Type extends Question["type"]> =
  | { readonly ok: true; readonly value: Values[Type]; readonly header: BlockHeader }
  | { readonly ok: false; readonly reason: LightFlaw | MarketProofFlaw | "unanswered" | "noProof" | "otherOwner" };

/** What is done in the name of an account, by its seed. */
export type Act = { readonly seed: string } /** Sends nothing; its text is the account. */ & (
  | { readonly type: "identify" }
  | { readonly type: "deposit" | "withdraw"; readonly asset: number; readonly grains: number }
  /** Without a price it takes what the book has. */
  | { readonly type: "place"; readonly order: Omit<NewOrder, "price"> & { readonly price: number | undefined } }
  | { readonly type: "cancel"; readonly market: number; readonly id: number }
);

export interface Done {
  readonly isDone: boolean;
  /** For people. */
  readonly text: string;
  /** In which block. */
  readonly height?: number;
}

/** `path`: of the node that is asked, in front of `/v1`. */
export interface Asked {
  readonly id: number;
  readonly path: string;
  readonly message: Question | Act;
}

export interface Told {
  readonly id: number;
  readonly answer: Checked<Question["type"]> | Done;
}
