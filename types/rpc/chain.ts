/** Routes that read the chain: genesis, blocks, certificates and accounts. */

import type { BlockHeader } from "../blocks/block_header.ts";
import type { ChainId, Height } from "../ids.ts";
import { BLOCK_DECRYPTIONS_MAX, BLOCK_TRANSACTIONS_MAX, VALIDATORS_MAX } from "../limits.ts";
import { t } from "../schema/index.ts";
import { defineRoute, parameter } from "./route.ts";
import {
  accountParameter,
  blockHash,
  builtBy,
  certifiedProof,
  component,
  count,
  documentedAs,
  encodedCertificate,
  encodedHeader,
  fast,
  HEIGHT_MAX,
  height,
  lane,
  PRUNED,
  result,
  timestamp,
  transactionHash,
  validator,
  validators,
} from "./values.ts";

/** Blocks in one listing. */
export const LIST_BLOCKS_MAX = 1_000;
const NONCES_MAX = 4_096;

const RANGE = `from must be a height and count from 1 to ${LIST_BLOCKS_MAX}`;
const ACCOUNT = "an account is 64 lower-case hex digits, an asset a number below 2^32";
const NO_BLOCK = { notFound: "the node has no such final block", pruned: PRUNED };
const quoted = (text: string): string => JSON.stringify(text.slice(0, 80));
/** A key, share, proof or signature. */
const cryptographic = t.hex(1_024);

export const genesisRoute = defineRoute({
  method: "GET",
  path: "/v1/genesis",
  summary: "The genesis as its file has it, and the chain id, which is its hash",
  response: t.object({ chainId: t.id<ChainId>(), genesis: documentedAs(t.json, component("Genesis")) }),
});

const header = {
  epoch: count,
  height,
  view: count,
  proposer: validator,
  parentHash: blockHash,
  parentView: count,
  timeMs: timestamp,
  bodyRoot: t.hash.describe("root over the transaction hashes"),
  transactionCount: count.describe("without those of a bundle"),
  bodyBytes: count,
  executedHeight: height.describe("the height whose state root the header names"),
  executedRoot: t.hash,
  sealedCount: count.describe("sealed transactions, which come first"),
  listsRoot: t.hash.describe("root over the inclusion lists"),
  keyId: t.hash.describe("the sealing key; zeros while there is none"),
  bidHash: t.hash.describe("the builder's bid; zeros: none"),
  bundleCount: count.describe("1 if the bid has a bundle"),
  rules: count.describe("version of the protocol rules"),
  end: t
    .optional(t.object({ nextSetHash: t.hash, closingHash: blockHash.describe("zeros: this is the closing block") }))
    .describe("in the closing block of an epoch and the tail blocks above it"),
} satisfies Record<keyof BlockHeader, unknown>;
const stateRoot = t.optional(t.hash).describe("after this block; missing until it is executed");

export const blockSummary = t
  .object({
    ...builtBy,
    height,
    hash: blockHash,
    view: count,
    stateRoot,
    transactionCount: header.transactionCount,
    sealedCount: header.sealedCount,
    sealedFailed: t.optional(count).describe("sealed transactions whose content could not run"),
    keygenCount: count.describe("messages of the distributed key generation"),
    bundleTransactions: t.optional(count).describe("transactions of the builder's bundle"),
    timeMs: timestamp,
    proposer: validator,
  })
  .named("BlockSummary");

export const blocksRoute = defineRoute({
  method: "GET",
  path: "/v1/blocks",
  summary: "Summaries of consecutive final blocks",
  parameters: {
    from: parameter(t.integer<Height>(0, HEIGHT_MAX).describe("the first height"), { default: 1 as Height, error: RANGE }),
    count: parameter(t.integer(1, LIST_BLOCKS_MAX).describe("how many blocks to return at most"), { default: 100, error: RANGE }),
  },
  advice: "for example ?from=1&count=100",
  response: t.object({ blocks: t.list(blockSummary, LIST_BLOCKS_MAX) }),
  errors: { pruned: PRUNED },
});

const shares = t.list(t.object({ validator, share: cryptographic, proof: cryptographic }), VALIDATORS_MAX);
const opening = t.union(
  "type",
  t.object({ type: t.literal("seed"), seed: cryptographic.describe("lets anybody decrypt the transaction") }),
  t.object({ type: t.literal("failed"), shares: shares.describe("prove that it cannot be decrypted; empty: it was returned") }),
);
const receipts = t.optional(t.list(t.object({ hash: transactionHash, ...result, lane, position: count }), BLOCK_TRANSACTIONS_MAX));

export const blockRoute = defineRoute({
  method: "GET",
  path: "/v1/blocks/:heightOrHash",
  summary: "A final block with its receipts",
  parameters: {
    heightOrHash: parameter(t.matching(/^(0|[1-9][0-9]{0,14}|[0-9a-f]{64})$/).describe("the block's height, or its hash in hex"), {
      error: (text) => `${quoted(text)} is neither a height nor a block hash`,
    }),
  },
  advice: "give a decimal height or 64 lower-case hex digits",
  response: t
    .object({
      ...header,
      hash: blockHash,
      ...builtBy,
      transactions: t.list(transactionHash, BLOCK_TRANSACTIONS_MAX).describe("in the order of the block"),
      stateRoot,
      openings: t.optional(t.list(opening, BLOCK_DECRYPTIONS_MAX)),
      receipts: receipts.describe("one for each transaction; missing until the block is executed"),
      bundleReceipts: receipts.describe("of the builder's bundle"),
    })
    .named("Block"),
  errors: NO_BLOCK,
});

export const certificateRoute = defineRoute({
  method: "GET",
  path: "/v1/certificates/:height",
  summary: "The commit certificate and the header of a height",
  parameters: {
    height: parameter(
      documentedAs(t.integer<Height>(0, HEIGHT_MAX), { type: "integer", minimum: 0 }).describe("the height of a final block"),
      {
        error: (text) => `${quoted(text)} is no height`,
      },
    ),
    fast,
  },
  advice: "give a decimal height",
  response: t.object({
    certificate: t.object({
      hex: encodedCertificate,
      ballot: t.object({ kind: t.string, epoch: count, view: count, height, blockHash }),
      signers: validators,
      signature: cryptographic.describe("their aggregate BLS signature"),
    }),
    blockHash,
    header: t.object(header),
    encodedHeader,
  }),
  errors: NO_BLOCK,
});

const OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
export const builderRecord = {
  bond: t.u128.describe("the most that its bids may promise together"),
  feeRecipient: t.account.describe("receives the fees and tips of its blocks"),
  endpoint: t.nullable(t.object({ address: t.matching(new RegExp(`^(${OCTET}\\.){3}${OCTET}$`)), port: t.integer(1, 65_535) })),
};

const record = t.object({
  account: t.account,
  asset: count,
  isIssuer: t.bool,
  debitsPending: t.u128.describe("reserved by the account for others"),
  debitsPosted: t.u128.describe("paid by the account"),
  creditsPending: t.u128.describe("reserved for the account by others"),
  creditsPosted: t.u128.describe("paid to the account"),
  available: t.signedAmount.describe("what it can spend; negative for an issuer that has issued"),
});
const nonces = t.object({
  base: count.describe("the lowest nonce that may be unused"),
  used: t.list(count, NONCES_MAX).describe("those above it that are used, or taken by pending transactions"),
});
const builder = t.object({
  ...builderRecord,
  unbondingHeight: t.nullable(height).describe("where it began to unbond"),
  boxedUntil: t.nullable(height).describe("it is suspended up to this height"),
});

export const accountRoute = defineRoute({
  method: "GET",
  path: "/v1/accounts/:id",
  summary: "An account in one asset, with a proof of its record or of its absence",
  parameters: {
    id: accountParameter(ACCOUNT),
    asset: parameter(t.u32.describe("the number of the asset"), { default: 0, error: ACCOUNT }),
    stale: parameter(t.integer(0, 1).describe("1: an old proof will do, so the node asks the validators for no new header"), {
      isOptional: true,
      error: "stale must be 0 or 1",
    }),
    pendingNonce: parameter(count.describe("also prove the account's pending transfer from the transaction with this nonce"), {
      isOptional: true,
      error: "pendingNonce must be a whole number",
    }),
    pendingIndex: parameter(t.u16.describe("of that transfer among the operations"), {
      default: 0,
      error: "pendingIndex must be 0 to 65535",
    }),
    fast,
  },
  advice: "for example /v1/accounts/<key>?asset=0",
  response: t
    .object({
      account: t.account,
      asset: count,
      record: t.nullable(record).describe("after `executedHeight`; null: not open in this asset"),
      nonces: t.nullable(nonces).describe("only with the fee asset"),
      builder: t.nullable(builder).describe("null: the account is no builder"),
      lease: t
        .optional(t.enum("paid", "lapsed", "closed"))
        .describe("of the id's account in the fee asset; only on a chain with rent, where the id may have cold money"),
      executedHeight: height,
      root: t.hash.describe("the state root that the proof leads to"),
      height: height.describe("of that root"),
      proof: certifiedProof.shape.proof,
      pendingProof: t
        .optional(t.nullable(certifiedProof.shape.proof))
        .describe("with `pendingNonce`; null: it is not open in that state, or has ended since"),
      header: t.nullable(encodedHeader).describe("encoded header that names the root; null: none does yet"),
      certificate: t.nullable(encodedCertificate),
    })
    .named("Account"),
  errors: { notFound: "the chain's application has no accounts" },
});
