/** CL15: a client reads its own writes, and its proven reads never go back. Every read of a client passes through `readCurrent`. */

import type { BlockHeader } from "../../types/blocks/block.ts";
import type { Height } from "../../types/ids.ts";
import { meantHint } from "../../types/near.ts";
import type { NodeLightClient, Proven } from "../light_client.ts";
import { type Failure, fail } from "./failures.ts";
import type { ProvenReadOptions, ReadOptions } from "./interface.ts";
import type { Node } from "./nodes.ts";
import { askCurrent, renewProgress } from "./progress.ts";

export type BarrierResult = { readonly ok: true; readonly height: Height } | Failure;
/** Finds a height that includes every block that was final when it was called (CL48). */
export type Barrier = (signal: AbortSignal | undefined, read?: { readonly isUnproven?: boolean }) => Promise<BarrierResult>;

/** The block of a transaction as one node has reported it, and when. */
interface Claim {
  readonly height: number;
  readonly atMs: number;
}

/** A node that is still current so long after a block was reported has that block, if it exists. */
const CLAIM_MS = 5_000;
const NO_CLAIM: Claim = { height: 0, atMs: 0 };
/** Most reads have only these, and need no search for a similar name. */
const OTHER_OPTIONS = ["signal", "urgent", "isUnproven"];

/** What a client has written and read. */
export class SeenHeights {
  #proven = 0;
  #highest = NO_CLAIM;
  #last = NO_CLAIM;
  #read: BlockHeader | undefined;

  /** The block of the client's last transaction. */
  get written(): number {
    return Math.max(this.#proven, this.#highest.height);
  }

  noteWritten({ height, isProven }: { readonly height: number; readonly isProven: boolean }): void {
    if (isProven) this.#proven = Math.max(this.#proven, height);
    else this.#last = { height, atMs: performance.now() };
    if (this.#last.height > this.#highest.height) this.#highest = this.#last;
  }

  /** What a read that begins now must include. Later results do not count, or a busy client's reads would never end. */
  boundsFor({ minHeight, urgent }: ReadOptions) {
    const claim = minHeight === undefined && urgent !== true ? this.#highest : NO_CLAIM;
    return { certain: minHeight ?? this.#proven, claim, read: this.#read };
  }

  /** Replaces a false height by that of a current node, which includes what was really written then. */
  refute(claim: Claim, height: number): Claim {
    const corrected = { height, atMs: claim.atMs };
    if (this.#last.height >= claim.height) this.#last = corrected;
    if (this.#highest.height >= claim.height) this.#highest = this.#last.height > height ? this.#last : corrected;
    return corrected;
  }

  noteRead(header: BlockHeader): void {
    if (!isOlder(header, this.#read)) this.#read = header;
  }
}

/** CL10: a later epoch is newer than any height that an earlier set has signed. */
const isOlder = (header: BlockHeader, than: BlockHeader | undefined): boolean =>
  than !== undefined && header.epoch <= than.epoch && header.executedHeight < than.executedHeight;

export interface Reading {
  /** The question fails as "behind" if the node's response does not include this block. */
  readonly minHeight: number;
  /** The node's light client. It refuses a state from before one that the client has proven. */
  readonly light: NodeLightClient;
}

/** A read that ignored such a key would silently promise less. Other keys pass, since programs give one object to calls and reads alike. */
export function findMisspelling(options: object, names: readonly string[]): Failure | undefined {
  for (const key of Object.keys(options)) {
    const hint = names.includes(key) || OTHER_OPTIONS.includes(key) ? "" : meantHint(key, names);
    if (hint !== "") return fail("badInput", `There is no option "${key}"${hint}.`);
  }
  return undefined;
}

export async function readCurrent<Success extends { readonly ok: true }>(
  session: Parameters<typeof askCurrent>[0] & { readonly seen: SeenHeights; readonly barrier: Barrier },
  options: ProvenReadOptions & { readonly isUnproven?: boolean },
  question: (node: Node, reading: Reading) => Promise<Success | Failure>,
): Promise<Success | Failure> {
  const [{ seen }, { signal }] = [session, options];
  const misspelling = findMisspelling(options, ["linearizable", "minHeight"]);
  if (misspelling !== undefined) return misspelling;
  const bounds = seen.boundsFor(options);
  const { linearizable = false } = options;
  if (typeof linearizable !== "boolean") return fail("badInput", "`linearizable` must be true or false.");
  if (linearizable) {
    const barrier = await session.barrier(signal, options);
    if (!barrier.ok) return barrier;
    bounds.certain = Math.max(bounds.certain, barrier.height);
  }

  async function askNode(node: Node): Promise<Success | Failure> {
    const { certain, claim, read } = bounds;
    let isOld = false;
    function admit<Value>(proven: Proven<Value>): Proven<Value> {
      if (!proven.ok) return proven;
      isOld = isOlder(proven.header, read);
      seen.noteRead(proven.header);
      return isOld ? { ok: false, reason: "behind" } : proven;
    }
    const light: NodeLightClient = {
      ...node.light,
      balance: async (query) => admit(await node.light.balance(query)),
      verifyBalance: async (shown) => admit(await node.light.verifyBalance(shown)),
      verifyStateRoot: async (shown) => admit(await node.light.verifyStateRoot(shown)),
    };
    const answered = await question(node, { minHeight: Math.max(certain, claim.height), light });
    const result = isOld ? fail("behind") : answered;
    if (result.ok || result.reason !== "behind" || claim.height <= certain || performance.now() - claim.atMs < CLAIM_MS) return result;
    const { progress } = node;
    if ((await renewProgress(node, signal)) === undefined && progress.isCurrent && progress.height < claim.height)
      bounds.claim = seen.refute(claim, progress.height);
    return result;
  }

  return askCurrent(session, askNode, { signal });
}
