/** ZK13: the model of validity, which knows all secrets. It keeps plain balances in integers, and takes a batch only if its transfers give
 *  the new ones. With `state/` it shares the declaration and the hash function, and nothing of the circuit or the codecs. */

import { Buffer } from "node:buffer";
import { sha256 } from "../../../../crypto/hashes.ts";
import { decoded, type Handlers, implement, type ModuleContext, type ModuleState } from "../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { advanceDisputeTime, disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import type { VenueService } from "../../venue/state/service.ts";
import type { AccountRecord } from "../api.ts";
import { validity, validityV1 } from "../api.ts";
import { poseidon, poseidonPair } from "../crypto/poseidon.ts";
import { MODULUS } from "../wire/shapes.ts";
import { secretsIn } from "./tokens.ts";

type Context = ModuleContext<typeof validity> & { readonly venue: VenueService };

/** The plain balance behind each masked value that a true batch has written. A batch that is rolled back leaves entries that nothing
 *  refers to. */
export type Balances = Map<string, bigint>;

interface Row {
  readonly id: number;
  readonly value: string;
  readonly salt: bigint;
  readonly absorbed: bigint;
  /** Empty in version 1. */
  readonly commitment: string;
  /** Hash, expiry, withdrawal and signature. */
  readonly sheet: Buffer | undefined;
}

type Operations = Handlers<typeof validity>["operations"];
type ClaimError = "badElement" | "wrongKey" | "hasCommitment" | "noCommitment" | "wrongOpening";

const ZERO = "0".repeat(64);
const [ROW_BYTES, TERMS_BYTES, TRANSFER_BATCH_BYTES] = [68, 56, 120];
const LIMITS = { small: { rows: 4, proofBytes: 5_600 }, full: { rows: 64, proofBytes: 6_368 } };

const numberOf = (bytes: Uint8Array): bigint => bytes.reduceRight((high, byte) => 256n * high + BigInt(byte), 0n);
const numberIn = (hex: string): bigint => numberOf(Buffer.from(hex, "hex"));
const withdrawalOf = ({ sheet }: Row): bigint => numberOf(sheet?.subarray(40, TERMS_BYTES) ?? new Uint8Array(0));

export const plainBalanceOf = (balances: Balances, { value, salt }: AccountRecord): bigint | undefined =>
  salt === 0n ? 0n : balances.get(value);

function rowsIn(bytes: Buffer, { rows: max, proofBytes }: (typeof LIMITS)["small"], version: number): readonly Row[] | undefined {
  const headBytes = ROW_BYTES + (version === 1 ? 0 : 32);
  const rows: Row[] = [];
  let rest = bytes.subarray(0, Math.max(0, bytes.length - proofBytes));
  while (rest.length > 0) {
    const length = headBytes + (rest[0] === 1 ? TRANSFER_BATCH_BYTES : 0);
    if (rest.length < length || rest.readUInt8(0) > 1 || rest[3] !== 0) return undefined;
    const [salt, absorbed] = [numberOf(rest.subarray(36, 52)), numberOf(rest.subarray(52, ROW_BYTES))];
    const sheet = length > headBytes ? rest.subarray(headBytes, length) : undefined;
    const commitment = rest.toString("hex", ROW_BYTES, headBytes);
    if (numberIn(commitment) >= MODULUS) return undefined;
    rows.push({ id: rest.readUInt16LE(1), value: rest.toString("hex", 4, 36), salt, absorbed, commitment, sheet });
    rest = rest.subarray(length);
  }
  const isGood = (row: Row, at: number): boolean =>
    row.id > (rows[at - 1]?.id ?? 0) && row.salt > 0n && numberIn(row.value) < MODULUS && withdrawalOf(row) < 2n ** 64n;
  const hasGoodTransferBatch = ({ sheet }: Row): boolean =>
    sheet === undefined || (numberOf(sheet.subarray(0, 32)) < MODULUS && sheet.readBigUInt64LE(32) < 2n ** 53n);
  return rows.length >= 1 && rows.length <= max && rows.every(isGood) && rows.every(hasGoodTransferBatch) ? rows : undefined;
}

function messageOf({ chainId }: Context, rollup: number, { id, sheet }: Row, previous: string): Buffer {
  const numbers = Buffer.alloc(8);
  numbers.writeUInt32LE(rollup, 0);
  numbers.writeUInt16LE(id, 4);
  const parts = [Buffer.from("sls/sheet/1".padEnd(16, "\0")), Buffer.from(chainId, "hex"), numbers, Buffer.from(previous, "hex")];
  return Buffer.concat([...parts, (sheet as Buffer).subarray(0, TERMS_BYTES)]);
}

/** The new plain balances, if the secrets are those of the accounts and transfer batches, and explain the new values and commitments. */
function settledBalances(
  known: Balances,
  rows: readonly (Row & { readonly account: AccountRecord })[],
  { secrets, isRetired }: { readonly secrets: readonly bigint[]; readonly isRetired: boolean },
) {
  const places = [0, 1, 2, 3].map((at) => {
    const [key = 0n, salt = 0n, ...rest] = secrets.slice(12 * at, 12 * at + 12);
    return { key, salt, transfers: [0, 2, 4, 6, 8].map((from) => ({ payee: rest[from] as bigint, amount: rest[from + 1] as bigint })) };
  });
  const balances = new Map(
    rows.map((row) => [BigInt(row.id), (plainBalanceOf(known, row.account) ?? 0n) + row.absorbed - withdrawalOf(row)]),
  );
  for (const [at, { key, salt, transfers }] of places.entries()) {
    const row = rows[at];
    if (row === undefined ? key !== 0n : poseidon(1n, [key]) !== numberIn(row.account.tag)) return undefined;
    if (transfers.some(({ payee, amount }) => payee >= 2n ** 16n || amount >= 2n ** 48n)) return undefined;
    const words = transfers.map(({ payee, amount }) => (payee * 2n ** 48n + amount).toString(16).padStart(16, "0"));
    const packed = [salt, BigInt(`0x${words.slice(0, 3).join("")}`), BigInt(`0x${words.slice(3).join("")}`)];
    if (row?.sheet === undefined ? packed.some((each) => each > 0n) : poseidon(3n, packed) !== numberOf(row.sheet.subarray(0, 32)))
      return undefined;
    for (const { payee, amount } of transfers.filter((each) => each.amount > 0n)) {
      if (isRetired || row === undefined || !balances.has(payee)) return undefined;
      balances.set(BigInt(row.id), (balances.get(BigInt(row.id)) as bigint) - amount);
      balances.set(payee, (balances.get(payee) as bigint) + amount);
    }
  }
  const plain = [...balances.values()];
  const isMasked = ({ value, salt }: Row, at: number): boolean =>
    (poseidon(2n, [places[at]?.key ?? 0n, salt]) + (plain[at] as bigint)) % MODULUS === numberIn(value);
  const isCommitted = ({ commitment, salt }: Row, at: number): boolean =>
    commitment === "" || poseidon(4n, [plain[at] as bigint, poseidonPair(2n, [places[at]?.key ?? 0n, salt])[1]]) === numberIn(commitment);
  return plain.every((balance) => balance >= 0n && balance < 2n ** 64n) && rows.every(isMasked) && rows.every(isCommitted)
    ? plain
    : undefined;
}

function settleOf(context: Context, known: Balances) {
  const { tables, block, emit, bank, parameters } = context;
  return decoded(context, "settle", ({ rollup, number, batch }) => {
    const record = tables.rollups.get({ rollup });
    if (record === undefined) return "rollupNotFound";
    if (context.sender.id !== record.operator) return "notOperator";
    const [{ version }, { isRetired }] = [context.api, record];
    if (isRetired && version === 1) return "rollupRetired";
    if (record.batches !== number - 1) return "staleBatch";
    const retired = isRetired ? tables.rollups.list({ limit: 100 }).entries.filter(({ value }) => value.isRetired) : [];
    const sharing = record.escrow ? retired.filter(({ value }) => value.escrow) : retired;
    const everyMs = parameters.proofEveryMs || (context.changes.listedProofs ? 1 : 0);
    if (record.triedAtMs > 0 && block.timeMs - record.triedAtMs < everyMs * (sharing.length || 1)) return "tooSoon";
    const rows = rowsIn(Buffer.from(batch), LIMITS[record.shape], version)?.map((row) => ({
      ...row,
      account: tables.accounts.get({ rollup, id: row.id }) as AccountRecord,
    }));
    if (rows === undefined) return "badBatch";
    for (const row of rows) {
      const { account, sheet } = row;
      if (account === undefined) return "noAccount";
      if (account.isExiting && account.exitAtMs <= disputeTimeOf(tables.clock)) return "exiting";
      if (account.waiting < row.absorbed) return "staleBatch";
      if (sheet === undefined) continue;
      if (sheet.readBigUInt64LE(32) <= block.timeMs) return "sheetExpired";
      const message = messageOf(context, rollup, row, account.lastSheet);
      const key = Buffer.from(context.keyOf(account.owner), "hex");
      if (!context.verifyEd25519(key, message, sheet.subarray(TERMS_BYTES))) return "badSignature";
    }
    let { escrow } = record;
    if (rows.reduce((left, row) => left - withdrawalOf(row), escrow) < 0n) return "escrowTooSmall";
    const secrets = secretsIn(batch.subarray(-LIMITS.small.proofBytes));
    const plain = record.shape === "small" ? settledBalances(known, rows, { secrets, isRetired }) : undefined;
    const charge = (): void => tables.rollups.put({ rollup }, { ...(tables.rollups.get({ rollup }) ?? record), triedAtMs: block.timeMs });
    // A real job names the circuit. So in the block of a retirement or an upgrade it is not the job that was listed, and fails (GW8).
    const job = Uint8Array.of(plain === undefined ? 0 : 1, Number(isRetired), Math.min(version, 2));
    if (!context.isProven(job, charge)) return "badProof";
    for (const [at, row] of rows.entries()) {
      const [{ id, value, salt, account }, amount] = [row, withdrawalOf(row)];
      const isPaid = amount === 0n || bank.tryPay({ to: account.owner, amount, asset: record.asset }) === "ok";
      const link = row.sheet && Buffer.from(sha256(messageOf(context, rollup, row, account.lastSheet))).toString("hex");
      const waiting = account.waiting - row.absorbed + (isPaid ? 0n : amount);
      escrow -= isPaid ? amount : 0n;
      known.set(value, plain?.[at] as bigint);
      tables.accounts.put({ rollup, id }, { ...account, value, salt, waiting, lastSheet: link ?? account.lastSheet });
      if (version > 1) tables.commitments.put({ rollup, id }, { commitment: row.commitment });
      if (amount !== 0n) emit.withdrawn({ rollup, id, owner: account.owner, amount, isPaid });
    }
    tables.rollups.put({ rollup }, { ...record, escrow, batches: number, triedAtMs: block.timeMs });
    emit.settled({ rollup, number, accounts: rows.length, sheets: rows.filter(({ sheet }) => sheet).length });
    return "ok";
  });
}

function rollupOperations(context: Context) {
  const { tables, emit, venue, bank, sender } = context;
  return {
    create: decoded(context, "create", (terms) => {
      if (!venue.isApproved()) return "notApproved";
      const rollup = tables.rollups.count + 1;
      if (rollup > 100 || tables.rollups.list({ limit: 100 }).entries.filter(({ value }) => !value.isRetired).length > 3)
        return "tooManyRollups";
      bank.open(terms);
      const zeros = { escrow: 0n, lastId: 0, batches: 0, triedAtMs: 0 };
      tables.rollups.put({ rollup }, { ...terms, ...zeros, createdOn: context.chainId, url: "", isRetired: false });
      emit.created({ ...terms, rollup });
      return "ok";
    }),
    retire: decoded(context, "retire", ({ rollup }) => {
      const record = tables.rollups.get({ rollup });
      if (!venue.isApproved()) return "notApproved";
      if (record?.isRetired !== false) return record === undefined ? "rollupNotFound" : "rollupRetired";
      tables.rollups.put({ rollup }, { ...record, isRetired: true });
      emit.retired({ rollup });
      return "ok";
    }),
    setUrl: decoded(context, "setUrl", ({ rollup, url }) => {
      const record = tables.rollups.get({ rollup });
      if (record?.operator !== sender.id) return record === undefined ? "rollupNotFound" : "notOperator";
      tables.rollups.put({ rollup }, { ...record, url });
      return "ok";
    }),
    open: openOf(context),
    ...(context.api.version > 1 && { admit: decoded(context, "admit", (input) => admit(context, input)) }),
  };
}

interface OwnerKey {
  readonly rollup: number;
  readonly owner: AccountId;
}

/** Where an admission may stand. A new one goes to the first. */
function reservationsOf({ api, tables }: Context, key: OwnerKey) {
  const earlier = { table: tables.owners, key: { ...key, rollup: key.rollup + 2 ** 31 } };
  return api.version < 3 ? ([earlier] as const) : ([{ table: tables.admissions, key }, earlier] as const);
}

function admit(context: Context, { rollup, owner }: OwnerKey) {
  const { tables, sender, emit } = context;
  const record = tables.rollups.get({ rollup });
  if (record?.isRetired !== false) return record === undefined ? "rollupNotFound" : "rollupRetired";
  if (sender.id !== record.operator) return "notOperator";
  const reservations = reservationsOf(context, { rollup, owner });
  if (tables.owners.has({ rollup, owner }) || reservations.some(({ table, key }) => table.has(key))) return "accountExists";
  const id = record.lastId + 1;
  if (id > 65_535) return "rollupFull";
  tables.rollups.put({ rollup }, { ...record, lastId: id });
  reservations[0].table.put(reservations[0].key, { id });
  if (context.api.version >= 3) emit.admitted({ rollup, id, owner });
  return "ok";
}

function openOf(context: Context) {
  const { tables, emit, bank, sender, parameters, changes } = context;
  return decoded(context, "open", ({ rollup, tag, keyNonce }) => {
    const record = tables.rollups.get({ rollup });
    if (record?.isRetired !== false) return record === undefined ? "rollupNotFound" : "rollupRetired";
    if (changes.privatePlaces && sender.id === record.operator && keyNonce + 1n === 2n ** 128n)
      return admit(context, { rollup, owner: tag as AccountId });
    const owner = sender.id;
    if (sender.isInCall) return "needsKey";
    if (numberIn(tag) >= MODULUS) return "badElement";
    if (tables.owners.has({ rollup, owner })) return "accountExists";
    const reserved = reservationsOf(context, { rollup, owner }).find(({ table, key }) => table.has(key));
    const id = reserved?.table.get(reserved.key)?.id ?? record.lastId + 1;
    if (reserved === undefined && id > (changes.privatePlaces ? 32_768 : 65_535)) return "rollupFull";
    bank.take({ amount: parameters.accountFee });
    if (reserved === undefined) tables.rollups.put({ rollup }, { ...record, lastId: id });
    else reserved.table.delete(reserved.key);
    const zeros = { value: ZERO, salt: 0n, waiting: 0n, lastSheet: ZERO, isExiting: false, exitAtMs: 0 };
    tables.accounts.put({ rollup, id }, { ...zeros, owner, tag, keyNonce });
    tables.owners.put({ rollup, owner }, { id });
    emit.opened({ rollup, id, owner });
    return "ok";
  });
}

function ownerOperations(context: Context, known: Balances) {
  const { tables, emit, bank, sender, parameters } = context;
  const read = (rollup: number) => {
    const [owner, id] = [sender.id, tables.owners.get({ rollup, owner: sender.id })?.id ?? 0];
    return { own: { rollup, id, owner }, id, record: tables.rollups.get({ rollup }), account: tables.accounts.get({ rollup, id }) };
  };
  const leave = (rollup: number, findError: (account: AccountRecord, commitment?: string) => ClaimError | undefined) => {
    const { own, id, record, account } = read(rollup);
    if (record === undefined || account === undefined) return record === undefined ? "rollupNotFound" : "noAccount";
    if (!account.isExiting) return "notExiting";
    if (account.exitAtMs > disputeTimeOf(tables.clock)) return "exitTooEarly";
    const commitment = context.api.version === 1 ? undefined : tables.commitments.get({ rollup, id })?.commitment;
    const error = findError(account, commitment);
    if (error !== undefined) return error;
    const amount = (plainBalanceOf(known, account) as bigint) + account.waiting;
    bank.pay({ to: sender.id, amount, asset: record.asset });
    if (commitment !== undefined) tables.commitments.delete({ rollup, id });
    tables.accounts.delete({ rollup, id });
    tables.owners.delete({ rollup, owner: sender.id });
    tables.rollups.put({ rollup }, { ...record, escrow: record.escrow - amount });
    emit.exited({ ...own, amount });
    return "ok";
  };
  const claimBalance = ({ rollup, balance, blinding }: { rollup: number; balance: bigint; blinding: string }) =>
    leave(rollup, (account, commitment) => {
      if (numberIn(blinding) >= MODULUS) return "badElement";
      if (account.salt > 0n && commitment === undefined) return "noCommitment";
      const opens = commitment === undefined || poseidon(4n, [balance, numberIn(blinding)]) === numberIn(commitment);
      return opens && balance === plainBalanceOf(known, account) ? undefined : "wrongOpening";
    });
  return {
    deposit: decoded(context, "deposit", ({ rollup, amount }) => {
      const { own, id, record, account } = read(rollup);
      if (record === undefined || account === undefined) return record === undefined ? "rollupNotFound" : "noAccount";
      if (record.isRetired || account.isExiting) return record.isRetired ? "rollupRetired" : "exiting";
      if ((record.escrow + amount) >> 64n > 0n) return "escrowTooLarge";
      bank.take({ amount, asset: record.asset });
      tables.accounts.put({ rollup, id }, { ...account, waiting: account.waiting + amount });
      tables.rollups.put({ rollup }, { ...record, escrow: record.escrow + amount });
      emit.deposited({ ...own, amount });
      return "ok";
    }),
    exit: decoded(context, "exit", ({ rollup }) => {
      const { own, id, record, account } = read(rollup);
      if (record === undefined || account === undefined) return record === undefined ? "rollupNotFound" : "noAccount";
      if (account.isExiting) return "exiting";
      const exitAtMs = parameters.exitMs + disputeTimeOf(tables.clock);
      tables.accounts.put({ rollup, id }, { ...account, isExiting: true, exitAtMs });
      emit.exitRequested({ ...own, exitAtMs });
      return "ok";
    }),
    claim: decoded(context, "claim", ({ rollup, key }) =>
      leave(rollup, ({ salt, tag }, commitment) => {
        if (numberIn(key) >= MODULUS) return "badElement";
        if (commitment !== undefined) return "hasCommitment";
        return salt > 0n && poseidon(1n, [numberIn(key)]) !== numberIn(tag) ? "wrongKey" : undefined;
      }),
    ),
    ...(context.api.version > 1 && { claimBalance: decoded(context, "claimBalance", claimBalance) }),
  };
}

/** One for version 1, and one for the later ones. */
export const createModels = (known: Balances): readonly ModuleState[] =>
  [validityV1 as unknown as typeof validity, validity].map((api) => ({
    ...implement(api, (context: Context) => ({
      operations: { ...rollupOperations(context), ...ownerOperations(context, known), settle: settleOf(context, known) } as Operations,
      withProof: ["settle"],
      proofWork: 350_000,
      verify: { claim: () => true, ...(api.version > 1 && { claimBalance: () => true }) },
      queries: { status: () => undefined },
      beginBlock: ({ timeMs }) => advanceDisputeTime(context.tables.clock, timeMs),
    })),
    verifyProof: ([result]) => result === 1,
  }));
