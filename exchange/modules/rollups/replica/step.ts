/** OR4: the step function. The sequencer and verifiers run it on the whole tree, and the chain on a witness. It is pure, and throws only
 *  `IncompleteWitness` and failures of the host. */

import { sha256 } from "../../../../crypto/hashes.ts";
import type { VerifyEd25519 } from "../../../../types/backends.ts";
import { asciiBytes, bytesEqual, concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { OPERATION_CODES } from "../../../../types/transactions/result_codes.ts";
import { type Host, type Prepared, run, trap } from "../../programs/vm/index.ts";
import * as keys from "../crypto/keys.ts";
import { hasLeaf, readTree, type Tree, writeTree } from "../crypto/tree.ts";
import type { BatchData, InboxEntry, RollupExit, RollupScope } from "../wire/entries.ts";
import { callAt, callSigningBytes, decodeCall, KEY_METHOD } from "../wire/entries.ts";
import { CALL_KEYS_MAX, LEAF_FUEL } from "../wire/terms.ts";

/** What is the same in all steps of a rollup. */
export interface Machine extends RollupScope {
  readonly program: Prepared;
  /** OR15: the leaves that its tree may have for free. 0 or left out: the state has no bound. */
  readonly freeLeaves?: number;
  readonly verifyEd25519: VerifyEd25519;
  /** AK13: a chain below revision 3 queues no keys, and takes a witness without the sender's leaf for a call with a false signature. */
  readonly hasNoKeys?: boolean;
}

/** A signed call as its bytes, or an inbox entry. */
export type Entry = Uint8Array | InboxEntry;

export interface StepResult {
  readonly tree: Tree;
  /** The last four change nothing. `failed` uses the nonce and refunds the deposit. */
  readonly outcome: "ok" | "failed" | "malformed" | "badSignature" | "badNonce" | "stateFull";
  /** Why the call has failed, for people. */
  readonly message: string;
  readonly output: Uint8Array;
  readonly fuelUsed: number;
  /** What the program has emitted. No root covers it. */
  readonly emitted: readonly Uint8Array[];
  /** What the step has appended to the outbox. */
  readonly exits: readonly (RollupExit & { readonly entry: number })[];
  /** The keys that it has read or written, which its witness needs. */
  readonly touched: readonly Uint8Array[];
}

const NOTHING = new Uint8Array();
const STATE_FULL = `the rollup's state is full; send the call through the inbox, where each ${LEAF_FUEL} fuel buy one more key`;

/** A batch's inbox entries run before its calls. */
export const entryAt = ({ inbox, calls }: BatchData, index: number): Entry => inbox[index] ?? callAt(calls, index - inbox.length);

/** OR30: the key under which the caller has verified the call's own signature. If that is still the sender's, the step does not verify it
 *  again. No check of the program is skipped. */
export interface Verified {
  readonly verifiedKey?: Uint8Array | undefined;
}

/** `timeMs` is that of the entry's batch. */
export function step(machine: Machine, tree: Tree, entry: Entry, timeMs: number, { verifiedKey }: Verified = {}): StepResult {
  const bought = entry instanceof Uint8Array ? 0 : 1 + Math.floor(entry.fuel / LEAF_FUEL);
  const draft = new Draft(tree, { free: machine.freeLeaves ?? 0, bought });
  if (!(entry instanceof Uint8Array)) return entry.method === KEY_METHOD ? setKey(draft, entry) : execute(machine, draft, entry, timeMs);
  const call = decodeCall(entry);
  if (call === undefined) return draft.result("malformed");
  const key = keys.nonceKey(call.sender);
  const signer = machine.hasNoKeys === true ? fromHex(call.sender) : keys.signerIn(draft.read(key), call.sender);
  const isVerified = verifiedKey !== undefined && bytesEqual(verifiedKey, signer);
  if (!isVerified && !machine.verifyEd25519(signer, callSigningBytes(machine, entry), call.signature)) return draft.result("badSignature");
  const sender = draft.read(key);
  if (keys.countIn(sender) !== call.nonce) return draft.result("badNonce");
  const before = draft.mark();
  draft.write(key, keys.senderBytes(call.nonce + 1, keys.storedKeyIn(sender)));
  if (!draft.isOverfull()) return execute(machine, draft, { ...call, asset: 0, amount: 0n }, timeMs);
  draft.rollBack(before);
  return { ...draft.result("stateFull"), message: STATE_FULL };
}

/** AK13. It adds at most the one leaf that every inbox entry buys (OR15). */
function setKey(draft: Draft, { sender, input }: InboxEntry): StepResult {
  const key = keys.nonceKey(sender);
  draft.write(key, keys.senderBytes(keys.countIn(draft.read(key)), input));
  return draft.result("ok");
}

/** OR15: whether a signed call may add a leaf to this tree. */
export function hasRoom({ freeLeaves = 0 }: Machine, tree: Tree): boolean {
  if (freeLeaves === 0) return true;
  const { leaves, bought } = keys.leafCountsIn(readTree(tree, keys.LEAF_COUNTS_KEY));
  return leaves < freeLeaves + bought;
}

/** What a program reads as `self`. No ledger account has this id. */
const selfOf = ({ chainId, rollup }: RollupScope): Uint8Array =>
  sha256(concatBytes([asciiBytes("sealstone rollup"), fromHex(chainId), keys.countBytes(rollup)]));

function execute(machine: Machine, draft: Draft, { sender, asset, amount, fuel, method, input }: InboxEntry, nowMs: number): StepResult {
  const before = draft.mark();
  if (amount > 0n) {
    const key = keys.balanceKey(asset);
    draft.write(key, keys.amountBytes(keys.amountIn(draft.read(key)) + amount));
  }
  const emitted: Uint8Array[] = [];
  const parties = { caller: fromHex(sender), self: selfOf(machine) };
  const payment = { asset: amount > 0n ? asset : 0, amount };
  const result = run({ program: machine.program, method, input, fuel, ...parties, payment, nowMs, host: hostOf(machine, draft, emitted) });
  if (result.ok && !draft.isOverfull()) return { ...draft.result("ok"), output: result.output, fuelUsed: result.fuelUsed, emitted };
  draft.rollBack(before);
  if (amount > 0n) draft.append({ to: sender, asset, amount }, (key) => key);
  return { ...draft.result("failed"), message: result.ok ? STATE_FULL : result.message, fuelUsed: result.fuelUsed };
}

/** OR31: a test compares all of these between sequencer, verifier and chain. */
function hostOf({ verifyEd25519 }: Machine, draft: Draft, emitted: Uint8Array[]): Host {
  const own = new Set<string>();
  /** OR5: the call fails before it touches one key too many. */
  const counted = (key: Uint8Array): Uint8Array => {
    if (own.add(toHex(key)).size > CALL_KEYS_MAX) trap(`a call in a rollup touches at most ${CALL_KEYS_MAX} keys`);
    return key;
  };
  const unavailable = (): never => trap("a rollup has no query, operate or timers");
  return {
    verifyEd25519,
    get: (name) => draft.read(counted(keys.cellKey(name))),
    put: (name, value) => draft.write(counted(keys.cellKey(name)), value),
    delete(name) {
      const key = counted(keys.cellKey(name));
      if (draft.read(key).some((byte) => byte !== 0)) draft.write(key, NOTHING);
    },
    balance: (asset) => keys.amountIn(draft.read(counted(keys.balanceKey(asset)))),
    transfer(to, asset, amount) {
      const key = counted(keys.balanceKey(asset));
      const balance = keys.amountIn(draft.read(key));
      if (balance < amount) return OPERATION_CODES.insufficientFunds;
      draft.write(key, keys.amountBytes(balance - amount));
      draft.append({ to: toHex<AccountId>(to), asset, amount }, counted);
      return 0;
    },
    emit: (data) => void emitted.push(data),
    query: unavailable,
    operate: unavailable,
    setTimer: unavailable,
  };
}

/** A tree, with the number of leaves that the step has added to it. */
interface Mark {
  readonly tree: Tree;
  readonly added: number;
}

/** The tree during a step. */
class Draft {
  tree: Tree;
  /** OR15: the rollup's free leaves, and those that this step's entry buys. */
  readonly #leaves: Readonly<Record<"free" | "bought", number>>;
  #added = 0;
  #exits: (RollupExit & { readonly entry: number })[] = [];
  readonly #touched: Uint8Array[] = [];

  constructor(tree: Tree, leaves: Readonly<Record<"free" | "bought", number>>) {
    this.tree = tree;
    this.#leaves = leaves;
  }

  read(key: Uint8Array): Uint8Array {
    this.#touched.push(key);
    return readTree(this.tree, key);
  }

  write(key: Uint8Array, value: Uint8Array): void {
    this.#touched.push(key);
    if (this.#leaves.free > 0 && !hasLeaf(this.tree, key)) this.#added++;
    this.tree = writeTree(this.tree, key, value);
  }

  /** OR15. A step that adds no leaf always fits. */
  isOverfull(): boolean {
    if (this.#added === 0) return false;
    const { leaves, bought } = this.#counts();
    return leaves > this.#leaves.free + bought;
  }

  /** With this step. */
  #counts(): ReturnType<typeof keys.leafCountsIn> {
    const { leaves, bought } = keys.leafCountsIn(this.read(keys.LEAF_COUNTS_KEY));
    return { leaves: leaves + this.#added, bought: bought + this.#leaves.bought };
  }

  mark(): Mark {
    return { tree: this.tree, added: this.#added };
  }

  /** `admit` sees each key before it is touched. */
  append(exit: RollupExit, admit: (key: Uint8Array) => Uint8Array): void {
    const entry = keys.countIn(this.read(admit(keys.OUTBOX_COUNT_KEY)));
    this.write(admit(keys.outboxKey(entry)), keys.exitBytes(exit));
    this.write(keys.OUTBOX_COUNT_KEY, keys.countBytes(entry + 1));
    this.#exits.push({ ...exit, entry });
  }

  /** The keys stay touched: the chain has to run a call to learn that it fails. */
  rollBack({ tree, added }: Mark): void {
    this.tree = tree;
    this.#added = added;
    this.#exits = [];
  }

  /** Ends the step. */
  result(outcome: StepResult["outcome"]): StepResult {
    if (this.#leaves.free > 0 && this.#added + this.#leaves.bought > 0) {
      const { leaves, bought } = this.#counts();
      this.tree = writeTree(this.tree, keys.LEAF_COUNTS_KEY, concatBytes([leaves, bought].map(keys.countBytes)));
    }
    return { tree: this.tree, outcome, message: "", output: NOTHING, fuelUsed: 0, emitted: [], exits: this.#exits, touched: this.#touched };
  }
}
