/** The declaration of the programs module: users' WebAssembly on the ledger (SPEC.md). */

import { toHex, writeHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";
import * as limits from "./wire/limits.ts";

const ID_BYTES = 32;
const name = t.text(limits.NAME_BYTES_MAX);
const method = t.text(limits.METHOD_BYTES_MAX);
const program = t.indexed(t.account);
const data = t.bytes(limits.EVENT_DATA_BYTES_MAX);
const payment = { asset: t.u32, amount: t.u128 };
/** MK37 reads these in the operation's first slot. */
const prepaid = { gasPriceMax: t.u64, fuel: t.u32 };
/** `depositMax` is the most of the fee asset that the program may take from its caller for new storage slots and its timer. */
const terms = { ...payment, depositMax: t.u128 };
const tried = { caller: t.account, ...payment, input: t.bytes(limits.VIEW_INPUT_BYTES_MAX) };
/** `result` is "ok" or the name of the error, and `message` says for people why a program has failed. */
const trial = {
  result: t.string,
  message: t.string,
  output: t.hex(limits.OUTPUT_BYTES_MAX),
  fuelUsed: t.u32,
  deposit: t.u128,
  gasPrice: t.u64,
};

/** The module of programs in its own units. `program` of the SDK wraps it in names, symbols and decimals. */
export const programs = defineModule({
  id: 19,
  name: "programs",
  version: 1,
  maturity: "beta",
  alone: ["install", "create", "call"],
  gas: { upload: 128, install: 256, create: 48, call: 32 },
  hookWork: 16_384,
  hasCache: true,
  /** `deployers` is what `encodeDeployers` returns; with `isOpen` anybody may deploy. Deposits are in the fee asset: `deposit` for each
   *  code and each program and `byteDeposit` for each byte of code, both for good, and `cellDeposit` while a storage slot exists. */
  parameters: {
    deposit: t.u128,
    byteDeposit: t.u128,
    cellDeposit: t.u128,
    isOpen: t.bool,
    deployers: t.bytes(ID_BYTES * limits.DEPLOYERS_MAX),
  },
  tables: {
    /** The code that an account is still sending. Its chunks stand under `number`. */
    uploads: { key: { owner: t.account }, value: { number: t.u32, size: t.u32, deposit: t.u128 }, depth: 12 },
    chunks: { key: { number: t.u32, index: t.u32 }, value: { bytes: t.bytes(limits.CHUNK_BYTES) }, depth: 22 },
    /** By the SHA-256 of the bytes. */
    codes: { key: { hash: t.hash }, value: { number: t.u32, size: t.u32, deposit: t.u128, owner: t.account }, depth: 9, ordered: true },
    /** By the id of the program's accounts. `timerMs` is 0 without a timer. */
    instances: {
      key: { program: t.account },
      value: { code: t.hash, deployer: t.account, deposit: t.u128, height: t.u64, timerMs: t.u64, cells: t.u32, name },
      depth: 20,
      ordered: true,
    },
    cells: {
      key: { program: t.account, key: t.hash },
      value: { depositor: t.account, deposit: t.u128, value: t.bytes(limits.CELL_BYTES) },
      ordered: true,
    },
    timers: { key: { atMs: t.u64, program: t.account }, value: { fuel: t.u32 }, depth: 20, ordered: true },
    /** The fuel that each bucket lacked at `timeMs`. */
    buckets: { key: {}, value: { timeMs: t.u64, calls: t.u32, timers: t.u32 }, depth: 4 },
    /** The last number that an upload got. */
    sequence: { key: {}, value: { number: t.u32 }, depth: 4 },
  },
  rows: {
    // RW7: the last places of these two are for the plan's `deployers`.
    uploads: { stake: 1 },
    chunks: { follows: "uploads", max: (limits.UPLOADS_MAX + limits.CODES_MAX) * (limits.CODE_BYTES_MAX / limits.CHUNK_BYTES) },
    codes: { stake: 1, max: limits.CODES_MAX },
    instances: { stake: 1 },
    cells: { stake: 0.01 },
    timers: { follows: "instances" },
  },
  operations: {
    /** An `offset` of 0 begins anew, and refunds what the sender has uploaded before. */
    upload: { offset: t.u32, bytes: t.trailingBytes(limits.CHUNK_BYTES_MAX) },
    install: { gasPriceMax: t.u64, hash: t.hash },
    create: { ...prepaid, code: t.hash, ...terms, name, input: t.trailingBytes(limits.INPUT_BYTES_MAX) },
    call: { ...prepaid, program: t.account, ...terms, method, input: t.trailingBytes(limits.INPUT_BYTES_MAX) },
  },
  events: {
    installed: { hash: t.hash, owner: t.indexed(t.account), size: t.u32 },
    created: { program, deployer: t.indexed(t.account), code: t.hash, name },
    /** `output` is the beginning of `outputBytes` bytes. */
    called: { program, caller: t.indexed(t.account), fuelUsed: t.u32, outputBytes: t.u16, method, output: data },
    emitted: { program, data },
    timerRan: { program, dueMs: t.u64, fuelUsed: t.u32, isOk: t.bool },
  },
  queries: {
    status: {
      input: {},
      output: {
        isOpen: t.bool,
        deployers: t.list(t.account, limits.DEPLOYERS_MAX),
        deposit: t.u128,
        byteDeposit: t.u128,
        cellDeposit: t.u128,
        gasPrice: t.u64,
        codes: t.u32,
        programs: t.u32,
        cells: t.u32,
        timers: t.u32,
        /** What calls may still draw. */
        fuel: t.u32,
      },
    },
    code: { input: { hash: t.hash }, output: { bytes: t.hex(limits.CODE_BYTES_MAX) } },
    /** `description` is the output of the code's method `describe` (VM23), or empty. */
    methods: { input: { hash: t.hash }, output: { methods: t.list(t.string, 64), description: t.string } },
    /** Why `install` would refuse what this account has uploaded; empty if it would not. */
    inspect: { input: { owner: t.account }, output: { refusal: t.string } },
    view: { input: { program: t.account, method, ...tried }, output: trial },
    viewCreation: { input: { code: t.hash, name, ...tried }, output: trial },
  },
  errors: {
    notDeployer: "Only the accounts that the chain lists may deploy. Ask its operators; `sealstone program list` shows who they are.",
    badPiece: `Send the code in order, in pieces of whole KiB but for the last, and at most ${limits.CODE_BYTES_MAX} bytes in all.`,
    wrongHash: "What this account has uploaded does not have this hash. Upload the code again.",
    badCode: "The chain does not accept this WebAssembly. `sealstone program build` says why.",
    codeExists: "This code is installed already. Create a program from it.",
    tooManyCodes: `The chain holds its ${limits.CODES_MAX} codes. Create a program from one of them.`,
    codeNotFound: "No code has this hash. Upload and install it first.",
    badName: `Choose a name of ${limits.NAME_RULE}.`,
    nameTaken: "A program has this name, and none is ever changed or removed. Choose another name.",
    programNotFound: "There is no such program. See: sealstone program list",
    noMethod: "The program has no such method, or only the chain may run it. See: sealstone program show",
    badFuel: `Give from the least fuel that the program's code needs up to ${limits.FUEL_MAX}.`,
    gasPriceAbove: "Gas costs more now than the operation allows, so no fuel was charged. Send it again.",
    bucketEmpty: "Other calls have used up the chain's fuel for the moment. Send it again in a second.",
    trapped:
      "The program has refused the call, or has run out of fuel, and only fee and fuel were paid. `sealstone program view` says why.",
    depositAbove: "The program's new cells and its timer cost more than the call allows. Send it again with a higher limit.",
    notOpened: "Programs cannot run this operation. See the manual's page Programs.",
  },
});

/** The parameter `deployers`. */
export function encodeDeployers(ids: readonly string[]): Uint8Array {
  const bytes = new Uint8Array(ID_BYTES * ids.length);
  for (const [index, id] of ids.entries()) writeHex(id, bytes, ID_BYTES * index);
  return bytes;
}

/** Undefined unless the bytes are whole ids. */
export function decodeDeployers(bytes: Uint8Array): readonly AccountId[] | undefined {
  if (bytes.length % ID_BYTES !== 0) return undefined;
  return Array.from({ length: bytes.length / ID_BYTES }, (_, at) => toHex<AccountId>(bytes.subarray(ID_BYTES * at, ID_BYTES * (at + 1))));
}
