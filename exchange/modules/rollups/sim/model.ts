/** OR14: the model of a rollup that runs the bank program. It has no VM, no tree and none of the product's codecs: its state is a map, it
 *  states the program's effects itself, and it computes each root from all keys. */

import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import type { VerifyEd25519 } from "../../../../types/backends.ts";
import type { InboxEntry, RollupExit, RollupScope } from "../wire/entries.ts";

type Cells = ReadonlyMap<string, Buffer>;
type Call = Omit<InboxEntry, "fuel">;
type Terms = RollupScope & { readonly asset: number; readonly freeLeaves?: number; readonly verifyEd25519: VerifyEd25519 };

const hash = (...parts: readonly Uint8Array[]): Buffer => createHash("sha256").update(Buffer.concat(parts)).digest();
const padded = (bytes: Uint8Array, length: number): Buffer => Buffer.concat([bytes], length);
const hex = (text: string): Buffer => Buffer.from(text, "hex");
const bytesOf = (value: bigint | number, length: number): Buffer => hex(value.toString(16).padStart(2 * length, "0")).reverse();
const keyOf = (prefix: number, name: Uint8Array): string => hash(Buffer.of(prefix), padded(name, 32)).toString("hex");
const numberIn = (value: Buffer | undefined): bigint =>
  BigInt(
    `0x0${Buffer.from(value ?? [])
      .reverse()
      .toString("hex")}`,
  );
const [COUNT, LEAVES] = [keyOf(4, Buffer.of()), keyOf(5, Buffer.of())];
const leavesOf = (cells: Cells): number => cells.size - Number(cells.has(LEAVES));

export function modelRoot(cells: Cells): string {
  const below = (keys: readonly string[], bit: number): Buffer => {
    const [first = ""] = keys;
    if (keys.length === 1) return hash(Buffer.of(0), hex(first), padded(cells.get(first) as Buffer, 64));
    const isSet = (key: string): boolean => (Number.parseInt(key[bit >> 2] as string, 16) & (8 >> (bit % 4))) > 0;
    const halves = [keys.filter((key) => !isSet(key)), keys.filter(isSet)];
    if (halves.some((half) => half.length === 0)) return below(keys, bit + 1);
    return hash(Buffer.of(1, bit), ...halves.map((half) => below(half, bit + 1)));
  };
  return cells.size === 0 ? "0".repeat(64) : below([...cells.keys()], 0).toString("hex");
}

export class ModelRollup {
  readonly #terms: Terms;
  /** After each number of steps. */
  readonly #states: Cells[] = [new Map()];

  constructor(terms: Terms) {
    this.#terms = terms;
  }

  rootAt(steps: number): string | undefined {
    const cells = this.#states[steps];
    return cells && modelRoot(cells);
  }

  exitAt(steps: number, entry: number): RollupExit | undefined {
    const value = this.#states[steps]?.get(keyOf(3, bytesOf(entry, 8)));
    const to = value?.toString("hex", 0, 32) as RollupExit["to"];
    return value && { to, asset: value.readUInt32LE(32), amount: numberIn(value.subarray(36)) };
  }

  step(entry: InboxEntry | Uint8Array, timeMs: number): void {
    const [before, { freeLeaves = 0 }] = [this.#states.at(-1) as Cells, this.#terms];
    const paid = entry instanceof Uint8Array ? 0 : Math.floor((entry.fuel + 500_000) / 500_000);
    const bought = Number(numberIn(before.get(LEAVES)?.subarray(8))) + paid;
    /** The state may grow only to the free leaves and those that inbox entries have bought (OR15). */
    const fits = (state: Cells): boolean => freeLeaves === 0 || leavesOf(state) <= Math.max(leavesOf(before), freeLeaves + bought);
    const cells = new Map(before);
    const call = entry instanceof Uint8Array ? this.#accept(cells, Buffer.from(entry)) : entry;
    if (!fits(cells)) return void this.#states.push(before);
    const changed = new Map(cells);
    const isOk = call !== undefined && this.#run(changed, call, timeMs) && fits(changed);
    if (!isOk && call !== undefined && call.amount > 0n) appendExit(cells, { ...call, to: call.sender });
    const after = isOk ? changed : cells;
    if (freeLeaves > 0 && leavesOf(after) + bought > 0) after.set(LEAVES, Buffer.concat([bytesOf(leavesOf(after), 8), bytesOf(bought, 8)]));
    this.#states.push(after);
  }

  /** Uses the nonce of a call that counts. */
  #accept(cells: Map<string, Buffer>, bytes: Buffer): Call | undefined {
    const { chainId, rollup, verifyEd25519 } = this.#terms;
    const [name, input] = [bytes.subarray(45, 45 + bytes.readUInt8(44)), bytes.subarray(78, 78 + bytes.readUInt8(77))];
    const method = name.toString("latin1");
    if (!/^\w{1,32}$/.test(method) || /^(init|onTimer|_start)$/.test(method) || input.length > 114) return undefined;
    if (!padded(name, 32).equals(bytes.subarray(45, 77)) || !padded(input, 114).equals(bytes.subarray(78, 192))) return undefined;
    const sender = bytes.subarray(0, 32);
    const message = Buffer.concat([padded(Buffer.from("sls/rollup/1"), 16), hex(chainId), bytesOf(rollup, 4), bytes.subarray(0, 192)]);
    const [key, nonce] = [keyOf(1, sender), bytes.readBigUInt64LE(32)];
    const leaf = cells.get(key) ?? Buffer.alloc(8);
    const signer = leaf.length > 8 ? leaf.subarray(8) : sender;
    if (!verifyEd25519(signer, message, bytes.subarray(192)) || leaf.readBigUInt64LE(0) !== nonce) return undefined;
    cells.set(key, Buffer.concat([bytesOf(nonce + 1n, 8), leaf.subarray(8)]));
    return { sender: sender.toString("hex") as Call["sender"], asset: 0, amount: 0n, method, input };
  }

  #run(cells: Map<string, Buffer>, { sender, asset, amount, method, input }: Call, timeMs: number): boolean {
    const add = (key: string, change: bigint): void => {
      if (change !== 0n) cells.set(key, bytesOf(numberIn(cells.get(key)) + change, 16));
    };
    const [own, signer, given] = [keyOf(0, hex(sender)), keyOf(1, hex(sender)), padded(input, 40)];
    const named = given.readBigUInt64LE(0);
    add(keyOf(2, bytesOf(asset, 8)), amount);
    if (method === "init") cells.set(keyOf(0, Buffer.of(255)), hex(sender));
    else if (method === "set-key") cells.set(signer, Buffer.concat([padded(cells.get(signer) ?? Buffer.of(), 8), input]));
    else if (method === "touch" && given.readUInt8(0) <= 12) cells.set(keyOf(0, Buffer.of(1)), bytesOf(timeMs, 8));
    else if (method === "deposit" && amount > 0n && asset === this.#terms.asset) add(own, amount);
    else if ((method === "move" || method === "withdraw") && named <= numberIn(cells.get(own))) {
      add(own, -named);
      if (method === "move") add(keyOf(0, given.subarray(8)), named);
      else add(keyOf(2, bytesOf(this.#terms.asset, 8)), -named);
      if (method === "withdraw" && named > 0n) appendExit(cells, { to: sender, asset: this.#terms.asset, amount: named });
    } else return false;
    return true;
  }
}

function appendExit(cells: Map<string, Buffer>, { to, asset, amount }: RollupExit): void {
  const count = numberIn(cells.get(COUNT));
  cells.set(keyOf(3, bytesOf(count, 8)), Buffer.concat([hex(to), bytesOf(asset, 4), bytesOf(amount, 16)]));
  cells.set(COUNT, bytesOf(count + 1n, 8));
}
