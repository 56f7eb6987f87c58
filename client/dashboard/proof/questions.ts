/** The messages between the page and the worker that checks proofs. */

import type { BlockHeader } from "../../../types/blocks/block.ts";
import type { AccountId, ChainId, Height, TransactionHash } from "../../../types/ids.ts";
import type { LightFlaw, ProvenOutcome } from "../../light_client.ts";
import type { StateProofFlaw } from "../../receipt_proof.ts";
import type { Checkpoint } from "../../validator_sets.ts";

export type Question =
  | { readonly type: "head"; readonly pushed?: Readonly<Record<"header" | "certificate", Uint8Array>> }
  | { readonly type: "block"; readonly height: Height }
  | { readonly type: "place"; readonly hash: TransactionHash }
  | { readonly type: "balance"; readonly account: AccountId; readonly asset: number }
  | { readonly type: "receipt"; readonly hash: TransactionHash }
  | { readonly type: "content"; readonly hash: TransactionHash };

export interface Values {
  readonly head: Height;
  readonly block: { readonly hash: string; readonly transactions: readonly TransactionHash[] };
  readonly place: { readonly height: Height; readonly index: number };
  readonly balance: bigint | undefined;
  readonly receipt: { readonly height: Height } & NonNullable<ProvenOutcome["codes"]>;
  /** The operations as the node reports them. */
  readonly content: { readonly sender: AccountId; readonly slotCount: number; readonly operations: readonly unknown[] };
}

export type Verdict<Value> =
  | { readonly ok: true; readonly value: Value; readonly header: BlockHeader }
  | {
      readonly ok: false;
      readonly reason:
        | LightFlaw
        | StateProofFlaw
        | "wrongSubaccount"
        | "otherEvent"
        | "incomplete"
        | "changed"
        | "unanswered"
        | "noProof"
        | "otherOwner";
    };

export type Checked<Type extends Question["type"]> = Verdict<Values[Type]>;

/** A question, or a task that a panel has added to the worker. */
export interface Task {
  readonly type: string;
}

/** LG6: what a page knows about its chain without asking a node. */
export interface Trust {
  readonly chainId: ChainId;
  readonly checkpoint: Checkpoint | undefined;
  /** The URLs of all its nodes. */
  readonly nodes: readonly string[];
}

export interface WorkerRequest {
  readonly id: number;
  /** The URL of the node, without `/v1`. */
  readonly path: string;
  readonly task: Task;
  readonly trust: Trust | undefined;
}

export interface WorkerResponse {
  readonly id: number;
  readonly result: unknown;
}

/** The result of any task whose node does not respond, or that throws. */
export interface Unanswered {
  readonly ok: false;
  readonly reason: "unanswered";
  readonly text: string;
}
