/** A chain of raw bytes behind the `fetch` that clients use, with real certificates and no network. The test decides what is ordered. */

import { bodyRootOf, chainIdOf, hashHeader, hashTransaction } from "../../crypto/hashes.ts";
import { genesisToJson } from "../../node/config/genesis_file.ts";
import { blockCodec, blockHeaderCodec, PLAIN_BLOCK } from "../../types/blocks/block.ts";
import { concatBytes, toHex } from "../../types/bytes.ts";
import { transactionBatchCodec } from "../../types/message.ts";
import { certificateCodec } from "../../types/votes/vote.ts";
import { certify, genesisWith, header } from "./fake_node.ts";

export const refusal = (status, code) => Response.json({ error: { code } }, { status });

const withLength = (bytes) => concatBytes([new Uint8Array(Uint32Array.of(bytes.length).buffer), bytes]);
/** The response of `/v1/replay`. A reader skips the entries of the operation log. */
export const pageOf = (blocks) =>
  new Response(concatBytes(blocks.flatMap((block) => [withLength(blockCodec.encode(block)), withLength(Uint8Array.of(1))])));

export function blockAfter(parent, transactions, afterMs = 10) {
  const height = (parent?.header.height ?? 0) + 1;
  const place = {
    height,
    view: height,
    parentView: height - 1,
    executedHeight: height - 1,
    timeMs: (parent?.header.timeMs ?? 5_000) + afterMs,
  };
  const body = { bodyRoot: bodyRootOf(transactions.map(hashTransaction)), transactionCount: transactions.length };
  const parentHash = parent === undefined ? "ab".repeat(32) : hashHeader(parent.header);
  const rest = { parentCertificate: undefined, timeoutCertificates: [], lists: [], signature: new Uint8Array(64) };
  return { header: header({ ...PLAIN_BLOCK, ...place, ...body, parentHash }), transactions, ...rest };
}

/** `say(node, path, truth)` may return another response. `node` is the host name, and `path` stands behind `/v1/`. */
export function createRawChain(change = {}) {
  const genesis = { ...genesisWith([]), application: "null", ...change };
  const certificates = new Map();
  const chain = {
    chainId: chainIdOf(genesis),
    blocks: [],
    /** Every transaction that a node has read, and those of them that wait. */
    submitted: [],
    pool: [],
    /** False: only `order` makes blocks. */
    isRunning: true,
    say: undefined,
    order(transactions = chain.pool.splice(0), afterMs = undefined) {
      return chain.blocks.push(blockAfter(chain.blocks.at(-1), transactions, afterMs));
    },
    async fetch(address, { body }) {
      const url = new URL(address);
      const path = url.pathname.slice("/v1/".length);
      const truth = () => truthAt(path, url.searchParams, body) ?? refusal(404, "notFound");
      const reported = (await chain.say?.(url.hostname, path, truth)) ?? truth();
      return reported instanceof Response ? reported : Response.json(reported);
    },
  };

  function accept(bytes) {
    chain.submitted.push(bytes);
    chain.pool.push(bytes);
    return { hash: hashTransaction(bytes), status: "accepted" };
  }

  function truthAt(path, query, body) {
    const [kind, name] = path.split("/");
    const { chainId, blocks } = chain;
    const block = blocks[Number(name) - 1];
    if (kind === "genesis") return { chainId, genesis: genesisToJson(genesis) };
    if (kind === "status") return { chainId, finalHeight: blocks.length, executedHeight: blocks.length };
    if (kind === "replay") return pageOf(blocks.slice(Number(query.get("from")) - 1).slice(0, 8));
    if (kind === "blocks") return block && { transactions: block.transactions.map(hashTransaction) };
    if (kind === "certificates") {
      if (block === undefined) return undefined;
      if (!certificates.has(block))
        certificates.set(block, certificateCodec.encode(certify(genesis, block.header, { signers: [0, 1, 2] })));
      return { encodedHeader: toHex(blockHeaderCodec.encode(block.header)), certificate: { hex: toHex(certificates.get(block)) } };
    }
    if (name === "batch") return { results: transactionBatchCodec.decode(body).value.map(accept) };
    if (chain.isRunning && chain.pool.length > 0) chain.order();
    const height = blocks.findLastIndex(({ transactions }) => transactions.map(hashTransaction).includes(name)) + 1;
    return height === 0 ? { status: "pending" } : { status: "final", height };
  }

  chain.order([]);
  return chain;
}
