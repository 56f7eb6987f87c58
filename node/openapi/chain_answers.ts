/** Answers about the chain: blocks, certificates, genesis, accounts. */

import * as z from "zod";
import { createSchema } from "zod-openapi";
import { genesisSchema } from "../config/genesis_file.ts";
import { amount, builder, count, flag, hash, height, hex, lane, ms, paid, sentence, validator } from "./values.ts";

const header = {
  epoch: count("of the validator set"),
  height: height(),
  view: count("view in which it was proposed"),
  proposer: validator(),
  parentHash: hash("block before it"),
  parentView: count("view of that block"),
  timeMs: ms("time since 1970 that the validators agreed on"),
  bodyRoot: hash("over the hashes of its transactions"),
  transactionCount: count("transactions, without those of a bundle"),
  bodyBytes: count("their size in bytes"),
  executedHeight: height("height whose state the header names"),
  executedRoot: hash("root of that state"),
  sealedCount: count("sealed transactions, which come first"),
  listsRoot: hash("over the inclusion lists"),
  keyId: hash("sealing key; zeros while there is none"),
  bidHash: hash("the bid that it was built by; zeros: none"),
  bundleCount: count("1 where the bid has a bundle"),
  rules: count("version of the protocol's rules"),
};

const result = {
  hash: hash("the transaction's"),
  code: count("0: success"),
  operationCodes: z.array(z.int()).meta({ description: "one for each operation; none where the transaction as a whole was refused" }),
  codeName: sentence("the code in a word"),
  operationCodeNames: z.array(z.string()),
  lane,
  position: count("place in the lane"),
};

const opening = z.union([
  z.object({ type: z.literal("seed"), seed: hex("opens it for anybody") }),
  z.object({
    type: z.literal("failed"),
    shares: z
      .array(z.object({ validator: validator(), share: hex("share"), proof: hex("proof of the share") }))
      .meta({ description: "show that nobody can open it; none: it was given back" }),
  }),
]);

const summary = z
  .object({
    ...{ builder, paid, height: height(), hash: hash("the block's"), view: header.view },
    stateRoot: hash("state after it; missing until it is executed").optional(),
    transactionCount: header.transactionCount,
    sealedCount: header.sealedCount,
    sealedFailed: count("sealed ones without content that could run").optional(),
    keygenCount: count("messages that make the sealing key"),
    bundleTransactions: count("transactions of the builder's bundle").optional(),
    ...{ timeMs: header.timeMs, proposer: header.proposer },
  })
  .meta({ id: "BlockSummary" });

export const blocksAnswer = z.object({ blocks: z.array(summary) });

export const blockAnswer = z
  .object({
    ...header,
    ...{ hash: hash("the block's"), builder, paid },
    transactions: z.array(hash("hash")).meta({ description: "in the order of the block" }),
    stateRoot: summary.shape.stateRoot,
    openings: z.array(opening).optional(),
    receipts: z.array(z.object(result)).optional().meta({ description: "one for each transaction; missing until it is executed" }),
    bundleReceipts: z.array(z.object(result)).optional().meta({ description: "of the builder's bundle" }),
  })
  .meta({ id: "Block" });

export const certificateAnswer = z.object({
  certificate: z.object({
    hex: hex("certificate"),
    ballot: z.object({
      kind: sentence("what was voted for"),
      ...{ epoch: header.epoch, view: header.view, height: height(), blockHash: hash("the block's") },
    }),
    signers: z.array(validator()),
    signature: hex("their common BLS signature"),
  }),
  blockHash: hash("the block's"),
  header: z.object(header),
  encodedHeader: hex("header, whose hash is the block's"),
});

/** As a genesis file has it, which is read by this schema. */
const asWritten = createSchema(genesisSchema, { io: "input" }).schema;
export const genesisAnswer = z.object({ chainId: hash("hash of the genesis"), genesis: z.unknown().meta({ override: asWritten }) });

const record = z.object({
  account: hash("the account"),
  asset: count("number of the asset"),
  isIssuer: flag("may it issue the asset?"),
  debitsPending: amount("reserved by it for others"),
  debitsPosted: amount("paid by it"),
  creditsPending: amount("reserved for it by others"),
  creditsPosted: amount("paid to it"),
  available: amount("what it can spend"),
});

const builderRecord = z.object({
  bond: amount("bond"),
  feeRecipient: hash("account that gets its fees"),
  endpoint: z.object({ address: z.string(), port: z.int() }).nullable(),
  unbondingHeight: height("where it unbonded").nullable(),
  boxedUntil: height("up to here it may not build").nullable(),
});

export const accountAnswer = z
  .object({
    account: hash("the account"),
    asset: count("number of the asset"),
    record: record.nullable().meta({ description: "after `executedHeight`; null: not open in this asset" }),
    nonces: z
      .object({ base: count("the lowest that may be unused"), used: z.array(z.int()).meta({ description: "above it" }) })
      .nullable()
      .meta({ description: "only with the fee asset" }),
    builder: builderRecord.nullable().meta({ description: "null: it is none" }),
    executedHeight: height("the newest state here"),
    root: hash("state that the proof leads to"),
    height: height("of that state"),
    proof: hex("proof of the record, or that there is none"),
    header: hex("header that names the root").nullable(),
    certificate: hex("commit certificate over that header").nullable(),
  })
  .meta({ id: "Account" });

const operation = z.object({
  position: count("in its transaction"),
  kind: sentence("what it does"),
  flags: count("1: linked to the next one"),
  ...{ index: count("of a pending transfer"), asset: count("number of the asset"), account: hash("whom it names") },
  amount: amount("amount"),
  reference: count("of a pending transfer"),
  terms: z
    .record(z.string(), z.union([z.string(), z.int()]))
    .optional()
    .meta({ description: "of an operation on markets: its own fields" }),
  code: count("0: success; null: it did not run").nullable(),
  codeName: sentence("what became of it; null: it did not run").nullable(),
});

const listed = z.object({
  ...{ height: height(), index: count("place in the block"), timeMs: header.timeMs, hash: result.hash, lane },
  sender: hash("who sent it").nullable(),
  ...{ code: result.code, codeName: result.codeName },
  operations: z
    .array(operation)
    .nullable()
    .meta({ description: "in a history those that name the account, or all if it sent them; null: not readable" }),
  operationCount: count("how many the transaction has").nullable(),
});

const time = (description: string) => ms(`${description}, since 1970; null: this node was not there, or has forgotten it`).nullable();

export const detailsAnswer = listed
  .extend({
    encoded: hex("the transaction as it was submitted, whose SHA-256 is its hash; null: it came in a bundle").nullable(),
    times: z.object({
      accepted: time("when a client gave it to this node"),
      listed: time("of a sealed one: when this node first named it to a leader"),
      opened: time("of a sealed one: when it could be read here"),
      ...{ proposed: time("when its block was proposed"), certified: time("when that had the votes of a quorum") },
      ...{ final: time("when it had the commit votes of a quorum"), executed: time("when it was executed here") },
    }),
  })
  .meta({ id: "TransactionDetails" });

export const historyAnswer = z
  .object({
    account: hash("the account"),
    toHeight: height("what was executed later is missing yet"),
    transactions: z.array(listed),
    next: sentence("`before` of the next page; null: there is none").nullable(),
  })
  .meta({ id: "History" });
