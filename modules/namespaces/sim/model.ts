/** The model of namespaces. It shares only the declaration with `state/`: it has its own parser and hashes, and it checks all parts
 *  before it writes any, so it needs no rollback. */

import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { namespaces } from "../api.ts";

export interface ModelPart {
  readonly name: string;
  readonly data: Uint8Array;
}

export const ZERO = "0".repeat(64);

const hashOf = (...pieces: readonly Uint8Array[]): string => createHash("sha256").update(Buffer.concat(pieces)).digest("hex");
const isValidName = (name: string): boolean => name.length <= 32 && /^[a-z\d]/.test(name) && !/[^a-z\d._-]/.test(name);

export const modelBundleHash = (parts: readonly ModelPart[]): string =>
  hashOf(...parts.flatMap(({ name, data }) => [Buffer.from(name.padEnd(32, "\0"), "latin1"), Buffer.from(hashOf(data), "hex")]));

export function modelHead(
  head: string,
  entry: Readonly<Record<"height" | "timeMs", number> & Record<"sender" | "bundleHash", string>> & { readonly data: Uint8Array },
): string {
  const numbers = Buffer.alloc(16);
  numbers.writeBigUInt64LE(BigInt(entry.height), 0);
  numbers.writeBigUInt64LE(BigInt(entry.timeMs), 8);
  return hashOf(Buffer.from(head, "hex"), numbers, Buffer.from(entry.sender + hashOf(entry.data) + entry.bundleHash, "hex"));
}

export function modelParts(bytes: Uint8Array): readonly ModelPart[] | undefined {
  const parts: ModelPart[] = [];
  for (let rest = Buffer.from(bytes); rest.length > 0;) {
    const nameEnd = 1 + rest.readUInt8(0);
    if (rest.length < nameEnd + 2) return undefined;
    const end = nameEnd + 2 + rest.readUInt16LE(nameEnd);
    const padding = Buffer.alloc(Math.max(0, 48 - end));
    if (rest.length < end || !rest.subarray(end, end + padding.length).equals(padding)) return undefined;
    parts.push({ name: rest.toString("latin1", 1, nameEnd), data: new Uint8Array(rest.subarray(nameEnd + 2, end)) });
    rest = rest.subarray(end + padding.length);
  }
  const fits = parts.length >= 1 && parts.length <= 16 && Buffer.concat(parts.map(({ data }) => data)).length <= 49_152;
  return fits && parts.every(({ name }) => isValidName(name)) ? parts : undefined;
}

export const model = implement(namespaces, (context) => {
  const { tables, bank, block, emit, sender, parameters } = context;
  const { logs } = tables;
  return {
    funds: { liabilities: () => [], keepsFees: true },
    operations: {
      open: decoded(context, "open", ({ name, writer }) => {
        if (!isValidName(name)) return "badName";
        if (logs.get({ name }) !== undefined) return "nameTaken";
        bank.take({ amount: parameters.deposit });
        logs.put({ name }, { owner: sender.id, writer, count: 0, head: ZERO, lastHeight: block.height });
        emit.opened({ name, owner: sender.id, writer });
        return "ok";
      }),
      sequence: decoded(context, "sequence", (input) => {
        context.work.charge(Math.ceil(input.parts.length / 32));
        const parts = modelParts(input.parts);
        if (parts === undefined) return "badParts";
        const refused = parts.map(({ name }) => logs.get({ name })?.writer ?? "").find((writer) => writer !== ZERO && writer !== sender.id);
        if (refused !== undefined) return refused === "" ? "namespaceNotFound" : "notWriter";
        const entry = { height: block.height, timeMs: block.timeMs, sender: sender.id, bundleHash: modelBundleHash(parts) };
        for (const { name, data } of parts) {
          const log = logs.get({ name }) as NonNullable<ReturnType<typeof logs.get>>;
          logs.put({ name }, { ...log, count: log.count + 1, head: modelHead(log.head, { ...entry, data }), lastHeight: block.height });
          emit.appended({ ...entry, name, index: log.count, dataHash: hashOf(data), previous: log.head });
        }
        return "ok";
      }),
    },
    service: {
      access(name: string, account: string) {
        const log = logs.get({ name });
        return log === undefined ? "namespaceNotFound" : [ZERO, account].includes(log.writer) ? "ok" : "notWriter";
      },
      append({ name, sender: account, data }: ModelPart & { readonly sender: typeof sender.id }): number {
        const log = logs.get({ name }) as NonNullable<ReturnType<typeof logs.get>>;
        const entry = { height: block.height, timeMs: block.timeMs, sender: account, bundleHash: ZERO };
        logs.put({ name }, { ...log, count: log.count + 1, head: modelHead(log.head, { ...entry, data }), lastHeight: block.height });
        emit.appended({ ...entry, name, index: log.count, dataHash: hashOf(data), previous: log.head });
        return log.count;
      },
    },
    queries: { status: () => ({ deposit: parameters.deposit, namespaces: logs.count }) },
  };
});
