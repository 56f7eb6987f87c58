/** The model of blobs. It shares only the declaration and the codec of validator sets with `state/`: it has its own arithmetic and bytes.
 *  Its hook must count the same work, since that enters the price of gas (GW9). */

import { Buffer } from "node:buffer";
import { validatorSetContext } from "../../../../crypto/hashes.ts";
import { decoded, implement, type ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { NamespaceService } from "../../../../modules/namespaces/state/service.ts";
import { type Validator, validatorSetCodec } from "../../../../types/votes/validator_set.ts";
import type { BlobRecord } from "../api.ts";
import { blobs } from "../api.ts";

type Context = ModuleContext<typeof blobs> & { readonly namespaces: NamespaceService };

const [ANNOUNCEMENT_AT, SIGNERS_AT, SIGNATURE_AT, SET_AT] = [48, 204, 220, 316];
const weightOf = (validators: readonly Validator[]): bigint => validators.reduce((sum, { weight }) => sum + BigInt(weight), 0n);

const kibOf = (size: number): number => [64, 128, 256, 512].find((kib) => size <= 1_024 * kib) ?? 1_024;

function modelChunks(validators: readonly Validator[]): number {
  const total = weightOf(validators);
  const faulty = (total - 1n) / 3n;
  const honest = total - faulty - faulty;
  return validators.reduce((sum, { weight }) => sum + Number((1_024n * BigInt(weight) + honest - 1n) / honest), 0);
}

function modelAnnouncement(number: number, record: BlobRecord): Buffer {
  const bytes = Buffer.alloc(SIGNERS_AT - ANNOUNCEMENT_AT);
  bytes.writeBigUInt64LE(BigInt(number), 0);
  bytes.writeUInt8(bytes.write(record.name, 9), 8);
  bytes.write(record.sender + record.root, 44, "hex");
  bytes.writeUInt32LE(record.size, 108);
  bytes.writeUInt16LE(record.pieces, 112);
  bytes.writeBigUInt64LE(BigInt(record.epoch), 116);
  bytes.write(record.validators, 124, "hex");
  return bytes;
}

function announceOf(context: Context) {
  const { tables, bank, block, emit, sender, parameters } = context;
  return decoded(context, "announce", (input) => {
    const { set, hash } = context.validators();
    if (set.validators.length <= 3) return "tooFewValidators";
    if (input.size < 1 || input.size > 2 ** 20) return "badSize";
    if (input.epoch !== set.epoch) return "wrongEpoch";
    const access = context.namespaces.access(input.name, sender.id);
    if (access !== "ok") return access;
    const fee = BigInt(kibOf(input.size)) * parameters.feePerKib;
    if (fee >> 128n > 0n) return "insufficientFunds";
    bank.take({ amount: fee });
    const { announced = 0, certified = 0 } = tables.counters.get({ id: 0 }) ?? {};
    const [number, certifyByMs] = [announced + 1, block.timeMs + parameters.certifyMs];
    const added = { sender: sender.id, validators: hash, pieces: modelChunks(set.validators), isCertified: false };
    tables.counters.put({ id: 0 }, { announced: number, certified });
    tables.records.put({ number }, { ...input, ...added, certifyByMs, keptUntilMs: certifyByMs + parameters.keepMs });
    if (context.changes.pricedBlobSpace) {
      const space = spaceOf(context) ?? { keptKib: 0, firstBlob: number };
      setSpace(context, { ...space, keptKib: space.keptKib + kibOf(input.size) });
    }
    emit.announced({ ...input, number, fee, sender: sender.id });
    return "ok";
  });
}

/** The set follows its length. A certificate of another size than the padded one has none. */
function setIn(bytes: Buffer): ReturnType<typeof validatorSetCodec.decode> {
  const end = bytes.length < 6_144 ? 0 : SET_AT + 2 + bytes.readUInt16LE(SET_AT);
  return validatorSetCodec.decode(bytes.subarray(SET_AT + 2, bytes.length === Math.max(6_144, end) ? end : 0));
}

function certifyOf(context: Context) {
  const { tables, block, emit } = context;
  return decoded(context, "certify", ({ certificate }) => {
    const bytes = Buffer.from(certificate);
    const set = setIn(bytes);
    const number = set.ok ? Number(bytes.readBigUInt64LE(ANNOUNCEMENT_AT)) : Number.NaN;
    if (!set.ok || !Number.isSafeInteger(number)) return "badCertificate";
    const record = tables.records.get({ number });
    if (record === undefined) return "blobNotFound";
    const data = modelAnnouncement(number, record);
    const message = Buffer.concat([Buffer.from("sls/blob/1".padEnd(16, "\0")), Buffer.from(context.chainId, "hex"), data]);
    if (!message.equals(bytes.subarray(0, SIGNERS_AT)) || validatorSetContext(set.value).hash !== record.validators)
      return "badCertificate";
    if (record.isCertified) return "alreadyCertified";
    if (record.certifyByMs <= block.timeMs - lostMsOf(context, number)) return "tooLate";
    if (!context.isVerified()) return "badCertificate";
    const { announced = 0, certified = 0 } = tables.counters.get({ id: 0 }) ?? {};
    tables.counters.put({ id: 0 }, { announced, certified: certified + 1 });
    tables.records.put({ number }, { ...record, isCertified: true });
    emit.certified({ ...record, number, index: context.namespaces.append({ name: record.name, sender: record.sender, data }) });
    return "ok";
  });
}

/** DA14: the time that halts have taken since the announcement. */
function lostMsOf({ tables: { clock, halts } }: Context, lastBlob: number): number {
  const before = halts.count === 0 ? undefined : halts.list({ from: { lastBlob }, limit: 1 }).entries[0]?.value;
  const now = before && clock.get({});
  return before === undefined || now === undefined ? 0 : now.timeMs - now.disputeMs - before.lagMs;
}

function countTime({ tables }: Context, timeMs: number): void {
  const lastBlob = tables.counters.get({ id: 0 })?.announced ?? 0;
  const last = tables.clock.get({}) ?? { timeMs, disputeMs: 0 };
  tables.clock.put({}, { timeMs, disputeMs: last.disputeMs + Math.min(2_000, timeMs - last.timeMs) });
  if (timeMs - last.timeMs <= 2_000 || tables.records.count === 0 || tables.halts.has({ lastBlob })) return;
  tables.halts.put({ lastBlob }, { lagMs: last.timeMs - last.disputeMs });
}

function spaceOf({ api, tables }: Context, version = api.version) {
  if (version > 1) return tables.space.get({});
  const row = tables.counters.get({ id: 1 });
  return row && { keptKib: row.announced, firstBlob: row.certified };
}

function setSpace({ api, tables }: Context, { keptKib, firstBlob }: Readonly<Record<"keptKib" | "firstBlob", number>>): void {
  if (api.version > 1) tables.space.put({}, { keptKib, firstBlob });
  else tables.counters.put({ id: 1 }, { announced: keptKib, certified: firstBlob });
}

export const model = implement(blobs, (context: Context) => ({
  operations: { announce: announceOf(context), certify: certifyOf(context) },
  verify: {
    certify(words, at, bls) {
      const bytes = Buffer.from(words.buffer, words.byteOffset + 4 * at + 2, (words[at] as number) % 2 ** 16);
      const set = setIn(bytes);
      const validators = set.ok ? set.value.validators : [];
      const bits = bytes.readBigUInt64LE(SIGNERS_AT) + (bytes.readBigUInt64LE(SIGNERS_AT + 8) << 64n);
      const signers = validators.filter((_, index) => (bits >> BigInt(index)) % 2n === 1n);
      if (bits >> BigInt(validators.length) > 0n || 3n * weightOf(signers) <= 2n * weightOf(validators)) return false;
      const keys = signers.map(({ blsPublicKey }) => blsPublicKey);
      return bls.verifyAggregate(keys, bytes.subarray(0, SIGNERS_AT), bytes.subarray(SIGNATURE_AT, SET_AT));
    },
  },
  fullness: { records: () => ({ used: spaceOf(context)?.keptKib ?? 0, max: 58_720_256 }) },
  queries: { status: () => undefined },
  migrate() {
    const space = spaceOf(context, 1);
    context.tables.counters.delete({ id: 1 });
    if (space !== undefined) setSpace(context, space);
  },
  beginBlock({ timeMs }) {
    const { records, halts } = context.tables;
    if (context.api.version > 2) countTime(context, timeMs);
    while (context.work.canStep) {
      const { key, value } = records.list({ limit: 1 }).entries[0] ?? {};
      if (key === undefined || value === undefined || value.keptUntilMs > timeMs - lostMsOf(context, key.number)) break;
      context.work.charge(16);
      records.delete(key);
      if (halts.count > 0) halts.delete({ lastBlob: key.number });
      const space = context.changes.pricedBlobSpace ? spaceOf(context) : undefined;
      if (space !== undefined && space.firstBlob <= key.number) setSpace(context, { ...space, keptKib: space.keptKib - kibOf(value.size) });
    }
  },
}));
