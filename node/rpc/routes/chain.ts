/** Reading the chain: blocks, certificates, accounts with proofs, genesis. */

import type { Hono } from "hono";
import * as z from "zod";
import { hashTransaction } from "../../../crypto/hashes.ts";
import type { TransactionReceipt } from "../../../types/application.ts";
import { blockHeaderCodec } from "../../../types/blocks/block.ts";
import { toHex } from "../../../types/bytes.ts";
import { type BlockHash, Height, parseHash, ValidatorIndex } from "../../../types/ids.ts";
import { SEALING_SUITES } from "../../../types/sealing/sealing.ts";
import { Signers } from "../../../types/votes/validator_set.ts";
import { type Certificate, certificateCodec } from "../../../types/votes/vote.ts";
import { genesisToJson } from "../../config/genesis_file.ts";
import type { NodeCore, StoredBlock } from "../core.ts";
import { failureResponse, notFound, pruned } from "../http/errors.ts";
import { accountText, heightFrom, readParameters, wholeNumber } from "../http/parameters.ts";
import { type BlockSummary, summaryOf } from "../readers/block_summaries.ts";
import { openingJson } from "./sealing.ts";

/** Blocks in one listing. */
export const LIST_BLOCKS_MAX = 1_000;
/** Blocks decoded before the event loop gets its turn. */
const LIST_SLICE = 16;

const RANGE = `from must be a height and count from 1 to ${LIST_BLOCKS_MAX}`;
export const blocksParameters = {
  query: z.object({
    from: heightFrom(0, RANGE).default(Height.of(1)),
    count: wholeNumber({ min: 1, max: LIST_BLOCKS_MAX, error: RANGE }).default(100),
  }),
};

const isHeight = (text: string): boolean => /^(0|[1-9][0-9]{0,14})$/.test(text);
const shown = (input: unknown): string => JSON.stringify(String(input).slice(0, 80));
export const blockParameters = {
  path: z.object({
    heightOrHash: z
      .string()
      .refine((text) => isHeight(text) || parseHash(text) !== undefined, {
        error: ({ input }) => `${shown(input)} is neither a height nor a block hash`,
      })
      .meta({ override: { type: "string", pattern: "^(0|[1-9][0-9]{0,14}|[0-9a-f]{64})$" } }),
  }),
};
export const certificateParameters = {
  path: z.object({
    height: z
      .string()
      .refine(isHeight, { error: ({ input }) => `${shown(input)} is no height` })
      .meta({ override: { type: "integer", minimum: 0 } }),
  }),
};

const ACCOUNT = "an account is 64 lower-case hex digits, an asset a number below 2^32";
export const accountParameters = {
  path: z.object({ id: accountText(ACCOUNT) }),
  query: z.object({ asset: wholeNumber({ min: 0, max: 2 ** 32 - 1, error: ACCOUNT }).default(0) }),
};

export function addChainRoutes(app: Hono, core: NodeCore): void {
  app.get("/v1/genesis", (context) => context.json({ chainId: core.chainId, genesis: genesisToJson(core.genesis) }));

  app.get("/v1/blocks", async (context) => {
    const asked = readParameters(context, blocksParameters, "for example ?from=1&count=100");
    if (asked instanceof Response) return asked;
    const first = Height.of(Math.max(1, asked.from));
    if (isPruned(first, core)) return failureResponse(pruned(first, core));
    return context.json({ blocks: await listBlocks(core, asked.from, asked.count) });
  });

  app.get("/v1/blocks/:heightOrHash", (context) => {
    const asked = readParameters(context, blockParameters, "give a decimal height or 64 lower-case hex digits");
    if (asked instanceof Response) return asked;
    const name = asked.heightOrHash;
    const hash = parseHash<BlockHash>(name);
    const height = hash === undefined ? Height.of(Number(name)) : core.heightOf(hash);
    const stored = height === undefined ? undefined : core.blockAt(height);
    return stored === undefined ? failureResponse(missingBlock(name, height, core)) : context.json(blockJson(stored, core));
  });

  app.get("/v1/certificates/:height", (context) => {
    const asked = readParameters(context, certificateParameters, "give a decimal height");
    if (asked instanceof Response) return asked;
    const height = Height.of(Number(asked.height));
    const stored = core.blockAt(height);
    if (stored === undefined) return failureResponse(missingBlock(asked.height, height, core));
    const { blockHash, block, finality } = stored;
    const { header } = block;
    return context.json({
      certificate: certificateJson(finality.certificate),
      ...{ blockHash, header, encodedHeader: toHex(blockHeaderCodec.encode(header)) },
    });
  });

  app.get("/v1/accounts/:id", (context) => {
    const asked = readParameters(context, accountParameters, "for example /v1/accounts/<key>?asset=0");
    if (asked instanceof Response) return asked;
    const answer = core.account({ account: asked.id, asset: asked.asset });
    if (answer.ok) return context.json(answer.account);
    return failureResponse(notFound("this chain's application has no accounts", "ask a chain that runs the ledger"));
  });
}

async function listBlocks(core: NodeCore, from: Height, count: number): Promise<Readonly<Record<string, unknown>>[]> {
  const blocks: Readonly<Record<string, unknown>>[] = [];
  for (let offset = 0; offset < count; offset++) {
    const summary = from + offset === 0 ? undefined : summaryAt(core, Height.plus(from, offset));
    if (summary === undefined && from + offset > 0) break;
    if (summary !== undefined) blocks.push(listedJson(summary, core));
    if (offset % LIST_SLICE === LIST_SLICE - 1) await new Promise<void>((resolve) => setImmediate(resolve));
  }
  return blocks;
}

function summaryAt(core: NodeCore, height: Height): BlockSummary | undefined {
  const recent = core.recentSummary(height);
  if (recent !== undefined) return recent;
  const stored = core.blockAt(height);
  return stored && summaryOf(stored);
}

export const summaryJson = (stored: StoredBlock, core: NodeCore): Readonly<Record<string, unknown>> => listedJson(summaryOf(stored), core);

function listedJson(summary: BlockSummary, core: NodeCore): Readonly<Record<string, unknown>> {
  const { blockHash, header, executed } = summary;
  const { height, view, transactionCount, sealedCount, timeMs, proposer } = header;
  const keygenCount = core.genesis.parameters.sealingSuite === SEALING_SUITES.none ? 0 : summary.keygenCount;
  // They paid and had no content that could run.
  const sealedFailed = executed?.sealedCodes.filter((code) => core.isFailedContent(code)).length;
  const counts = { transactionCount, sealedCount, sealedFailed, keygenCount, bundleTransactions: executed?.bundleCount };
  return { ...builtJson(summary), height, hash: blockHash, view, stateRoot: executed?.stateRoot, ...counts, timeMs, proposer };
}

function blockJson({ blockHash, block, operation }: StoredBlock, core: NodeCore): Readonly<Record<string, unknown>> {
  const { sealedCount } = block.header;
  const receiptJson = (receipt: TransactionReceipt) => ({
    ...receipt,
    codeName: core.describeCode(receipt.code),
    operationCodeNames: receipt.operationCodes.map((each) => core.describeCode(each)),
  });
  return {
    ...block.header,
    hash: blockHash,
    ...builtJson(block),
    transactions: operation?.receipts.map(({ hash }) => hash) ?? block.transactions.map(hashTransaction),
    stateRoot: operation?.stateRoot,
    openings: operation?.openings.map(openingJson),
    receipts: operation?.receipts.map((receipt, index) => ({ ...receiptJson(receipt), ...placeIn({ sealedCount, index }) })),
    bundleReceipts: operation?.bundleReceipts.map((receipt, position) => ({ ...receiptJson(receipt), lane: "bundle", position })),
  };
}

/** Who built everything but the sealed lane, null being the proposer, and what it promised for that. */
function builtJson({ bid }: Partial<Pick<BlockSummary, "bid">>): Readonly<Record<string, unknown>> {
  if (bid === undefined) return { builder: null, paid: "0" };
  return { builder: bid.builder, paid: bid.value.toString() };
}

/** Of a transaction of the block itself. */
function placeIn({ sealedCount, index }: { readonly sealedCount: number; readonly index: number }) {
  return index < sealedCount ? { lane: "sealed", position: index } : { lane: "open", position: index - sealedCount };
}

function certificateJson(certificate: Certificate): Readonly<Record<string, unknown>> {
  return {
    hex: toHex(certificateCodec.encode(certificate)),
    ballot: certificate.ballot,
    signers: Signers.indices(certificate.signers).map((index) => ValidatorIndex.of(index)),
    signature: toHex(certificate.signature),
  };
}

/** E36. */
const isPruned = (height: Height, { oldestHeight }: NodeCore): boolean => height > 0 && height < oldestHeight;

function missingBlock(name: string, height: Height | undefined, core: NodeCore) {
  if (height !== undefined && isPruned(height, core)) return pruned(height, core);
  const { executedHeight } = core.replica;
  const range = executedHeight === 0 ? "nothing is final yet" : `this node holds heights ${core.oldestHeight} to ${executedHeight}`;
  return notFound(`no final block ${name.slice(0, 80)}: ${range}`, "ask for a height in that range, or another node");
}
