/** Serves the genesis, blocks and certificates. */

import { hashTransaction } from "../../../crypto/hashes.ts";
import type { TransactionReceipt } from "../../../types/application.ts";
import { type Block, blockHeaderCodec } from "../../../types/blocks/block.ts";
import { type BlockHash, Height, parseHash } from "../../../types/ids.ts";
import { blockRoute, blockSummary, blocksRoute, certificateRoute, genesisRoute } from "../../../types/rpc/chain.ts";
import type { ResponseOf } from "../../../types/rpc/route.ts";
import type { Infer } from "../../../types/schema/index.ts";
import { SEALING_SUITES } from "../../../types/sealing/sealing.ts";
import { Signers } from "../../../types/votes/validator_set.ts";
import { type Certificate, certificateCodec } from "../../../types/votes/vote.ts";
import { genesisToJson } from "../../config/genesis_file.ts";
import { ask } from "../../threads/ask.ts";
import type { BlockOutline, NodeCore, StoredBlock } from "../core.ts";
import { busy, failureResponse, notFound, pruned } from "../http/errors.ts";
import { type ServedRoute, serveConstant } from "../http/serve.ts";
import { serveStored } from "../http/serve_stored.ts";
import { nameResults } from "../modules/results.ts";
import { type BlockSummary, summaryOf } from "../readers/block_summaries.ts";

/** Blocks decoded before the event loop gets its turn. */
const LIST_SLICE = 16;
/** The response for a client that has not asked for fast certificates, while there is no other (FF14). */
const NO_COMMIT_YET = {
  ...busy("the block is final by a fast certificate, and this node has no commit certificate above it yet"),
  advice: "ask again in a moment, or add fast=1 (to a command, --fast) if you can verify fast certificates",
};

export const chainRoutes = (core: NodeCore): ServedRoute[] => [
  serveConstant(genesisRoute, () => ({ chainId: core.chainId, genesis: genesisToJson(core.genesis) })),

  serveStored(core, blocksRoute, async ({ from, count }) => {
    const first = Height.of(Math.max(1, from));
    return isPruned(first, core) ? failureResponse(pruned(first, core)) : { blocks: await listBlocks(core, from, count) };
  }),

  serveStored(core, blockRoute, async ({ heightOrHash }) => {
    const hash = parseHash<BlockHash>(heightOrHash);
    const height = hash === undefined ? Height.of(Number(heightOrHash)) : await ask(core, "heightOf", hash);
    // Only a ledger needs the body, for the names of results.
    const recent = height === undefined || core.contents !== undefined ? undefined : await ask(core, "recentOutline", height);
    if (recent !== undefined) return blockOf(recent, undefined, core);
    const stored = height === undefined ? undefined : await ask(core, "blockAt", height);
    return stored === undefined
      ? failureResponse(missingBlock(heightOrHash, height, core))
      : blockOf(outlineOf(stored), stored.block, core);
  }),

  serveStored(core, certificateRoute, async ({ height, fast }, { req }) => {
    // A waiting request must not hold the block's body or its receipts.
    const outline = await outlineAt(core, height);
    if (outline === undefined) return failureResponse(missingBlock(String(height), height, core));
    const { blockHash, header, finality } = outline;
    const shown = { blockHash, header };
    if (fast === 1 || finality.certificate.ballot.kind === "commit") return certificateOf(shown, finality.certificate);
    return core.commitCertificates
      .wait(height, req.raw.signal)
      .then((certificate) => (certificate === undefined ? failureResponse(NO_COMMIT_YET) : certificateOf(shown, certificate)));
  }),
];

const outlineOf = ({ block: { header, bid }, ...rest }: StoredBlock): BlockOutline => ({ ...rest, header, bid });

async function outlineAt(core: NodeCore, height: Height): Promise<BlockOutline | undefined> {
  const recent = await ask(core, "recentOutline", height);
  if (recent !== undefined) return recent;
  const stored = await ask(core, "blockAt", height);
  return stored && outlineOf(stored);
}

type ListedBlock = Infer<typeof blockSummary>;

async function listBlocks(core: NodeCore, from: Height, count: number): Promise<ListedBlock[]> {
  const blocks: ListedBlock[] = [];
  for (let offset = 0; offset < count; offset++) {
    const summary = from + offset === 0 ? undefined : await summaryAt(core, Height.plus(from, offset));
    if (summary === undefined && from + offset > 0) break;
    if (summary !== undefined) blocks.push(listedBlockOf(summary, core));
    if (offset % LIST_SLICE === LIST_SLICE - 1) await new Promise<void>((resolve) => setImmediate(resolve));
  }
  return blocks;
}

async function summaryAt(core: NodeCore, height: Height): Promise<BlockSummary | undefined> {
  const recent = await ask(core, "recentSummary", height);
  if (recent !== undefined) return recent;
  const stored = await ask(core, "blockAt", height);
  return stored && summaryOf(stored);
}

export const summaryJson = (stored: StoredBlock, core: NodeCore): object =>
  blockSummary.write(listedBlockOf(summaryOf(stored), core)) as object;

function listedBlockOf(summary: BlockSummary, core: NodeCore): ListedBlock {
  const { blockHash, header, executed } = summary;
  const { height, view, transactionCount, sealedCount, timeMs, proposer } = header;
  const keygenCount = core.genesis.parameters.sealingSuite === SEALING_SUITES.none ? 0 : summary.keygenCount;
  const sealedFailed = executed?.sealedCodes.filter((code) => core.isFailedContent(code)).length;
  const counts = { transactionCount, sealedCount, sealedFailed, keygenCount, bundleTransactions: executed?.bundleCount };
  return { ...builtBy(summary), height, hash: blockHash, view, stateRoot: executed?.stateRoot, ...counts, timeMs, proposer };
}

/** `block` may be undefined if it is executed, and the chain has no ledger. */
function blockOf(
  { blockHash, header, bid, operation }: BlockOutline,
  block: Block | undefined,
  core: NodeCore,
): ResponseOf<typeof blockRoute> {
  const { sealedCount } = header;
  const contents = block && operation && core.contents?.({ block, operation });
  const withNames = (receipt: TransactionReceipt, index: number) => {
    const { codeName, operationCodeNames } = nameResults(core, receipt, () => contents?.(index));
    return { ...receipt, codeName, operationCodeNames };
  };
  return {
    ...header,
    hash: blockHash,
    ...builtBy({ bid }),
    transactions: operation?.receipts.map(({ hash }) => hash) ?? block?.transactions.map(hashTransaction) ?? [],
    stateRoot: operation?.stateRoot,
    openings: operation?.openings,
    receipts: operation?.receipts.map((receipt, index) => ({ ...withNames(receipt, index), ...lanePositionOf({ sealedCount, index }) })),
    bundleReceipts: operation?.bundleReceipts.map((receipt, position) => ({
      ...withNames(receipt, header.transactionCount + position),
      lane: "bundle",
      position,
    })),
  };
}

function builtBy({ bid }: Partial<Pick<BlockSummary, "bid">>): Pick<ListedBlock, "builder" | "paid"> {
  return { builder: bid?.builder ?? null, paid: bid?.value ?? 0n };
}

/** For the block's own transactions, not those of its bundle. */
function lanePositionOf({ sealedCount, index }: { readonly sealedCount: number; readonly index: number }) {
  return index < sealedCount ? ({ lane: "sealed", position: index } as const) : ({ lane: "open", position: index - sealedCount } as const);
}

function certificateOf(
  { blockHash, header }: Pick<BlockSummary, "blockHash" | "header">,
  certificate: Certificate,
): ResponseOf<typeof certificateRoute> {
  const { ballot, signers, signature } = certificate;
  return {
    certificate: { hex: certificateCodec.encode(certificate), ballot, signers: Signers.indices(signers), signature },
    blockHash,
    header,
    encodedHeader: blockHeaderCodec.encode(header),
  };
}

/** E36: whether this node has pruned the height. */
const isPruned = (height: Height, { oldestHeight }: NodeCore): boolean => height > 0 && height < oldestHeight;

function missingBlock(name: string, height: Height | undefined, core: NodeCore) {
  if (height !== undefined && isPruned(height, core)) return pruned(height, core);
  const { provenHeight } = core.replica;
  const range = provenHeight === 0 ? "nothing is final yet" : `this node holds heights ${core.oldestHeight} to ${provenHeight}`;
  return notFound(`no final block ${name.slice(0, 80)}: ${range}`, "ask for a height in that range, or another node");
}
