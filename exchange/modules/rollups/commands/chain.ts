/** OR23: connects a sequencer or verifier to nodes. Each view comes from the next of them, so one honest node is enough. */

import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, orThrow } from "../../../../client/modules/errors.ts";
import { readFees } from "../../../../client/modules/fee_reserve.ts";
import type { ModuleOperation, ReadResult } from "../../../../client/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { rollups } from "../api.ts";
import { ChainError, type ChainView, isTimed, type RollupChain, type RollupOperation } from "../node/offchain/chain.ts";
import { decodeBatch } from "../wire/batch_bytes.ts";
import { isCallFuel } from "../wire/entries.ts";
import { batchesRoute } from "../wire/routes.ts";
import { ROLLUP_LISTED_MAX } from "../wire/terms.ts";

const READ = { what: "The rollup cannot be read" } as const;
const READ_MS_MAX = 5_000;
const SEND_MS_MAX = 15_000;
/** How long a node that has failed is passed over, if there is another. */
const RESTING_MS = 5_000;
/** Pages of claims or disputes in one view. Each entry has cost a bond or a stake. */
const PAGES_MAX = 256;

/** Of a claim over up to 2^40 steps. */
const BISECTIONS_MAX = 40;

const nodeOf = (client: Client) => ({ client, raw: client.use(rollups).rollups, restsUntilMs: 0, provenHeight: 0 });
type Node = ReturnType<typeof nodeOf>;

export class NodeChain implements RollupChain {
  readonly account: AccountId;
  readonly #rollup: number;
  readonly #nodes: Node[];
  readonly #signal: AbortSignal;

  /** The clients are of one account. `signal` ends all requests. */
  constructor(clients: readonly Client[], rollup: number, signal: AbortSignal) {
    this.account = clients[0]?.account as AccountId;
    this.#rollup = rollup;
    this.#nodes = clients.map(nodeOf);
    this.#signal = signal;
  }

  view(): Promise<ChainView> {
    const [nodes, rollup] = [this.#nodes, this.#rollup];
    for (let turns = 0; turns === 0 || (turns <= nodes.length && (nodes[0] as Node).restsUntilMs > Date.now()); turns++)
      nodes.push(nodes.shift() as Node);
    return this.#ask(async ({ raw }, options) => {
      const view = found(await raw.stateOf({ rollup }, options));
      if (!view.hasMore) return view;
      const claims = await readOn(view.claims, async ({ claim }) => found(await raw.claimsOf({ rollup, claim }, options)).claims);
      const disputes = await readOn(view.disputes, async ({ claim, challenger }) => {
        return found(await raw.disputesOf({ rollup, claim, challenger }, options)).disputes;
      });
      return { ...view, claims, disputes };
    });
  }

  inbox(entry: number) {
    return this.#ask(async ({ raw }, options) => {
      const { entries } = found(await raw.inboxOf({ rollup: this.#rollup, entry }, options));
      if (!entries.every(({ fuel }) => isCallFuel(fuel)))
        throw new ChainError("wrongView", "A node has reported an impossible inbox entry.");
      return entries;
    });
  }

  batches(from: number) {
    return this.#ask(async ({ client }, options) => {
      const page = await client.read((_, call) => call(batchesRoute, { rollup: this.#rollup, from }, options), options);
      const batches = page.batches.map(decodeBatch);
      if (batches.every((data) => data !== undefined)) return batches;
      throw new ChainError("wrongBatch", "A node has sent bytes that are no batch.");
    });
  }

  isPaid(entry: number) {
    return this.#ask(async ({ raw }, options) => found(await raw.isPaid({ rollup: this.#rollup, entry }, options)).isPaid);
  }

  balance() {
    return this.#ask(async ({ client }, options) => {
      const asked = { account: this.account, asset: (await client.chain()).genesis.parameters.feeAsset };
      return (await client.read((rpc) => rpc.account(asked, { ...options, nonces: 0 }), options)).available ?? 0n;
    });
  }

  defenceFee() {
    return this.#ask(async ({ client }, options) => {
      const fees = await readFees(client, options);
      return BigInt(BISECTIONS_MAX) * fees.highestOf(rollups, "bisect") + fees.highestOf(rollups, "prove");
    });
  }

  provenRecord() {
    return this.#ask(async (node, options) => {
      const proven = await node.raw.rollups.prove({ rollup: this.#rollup }, { ...options, minHeight: node.provenHeight });
      if (proven.ok) node.provenHeight = proven.height;
      return found(proven);
    });
  }

  provenBatch(batch: number) {
    return this.#ask(async ({ raw, provenHeight: minHeight }, { signal }) => {
      const [rollup, options] = [this.#rollup, { signal, minHeight }];
      const record = found(await raw.batches.prove({ rollup, batch }, options));
      return { record, inbox: record.inbox === 0 ? [] : found(await raw.inboxOfBatch({ rollup, batch }, options)).entries };
    }, SEND_MS_MAX);
  }

  send(operations: readonly RollupOperation[]) {
    return this.#ask(async ({ client }, { signal }) => {
      const sent = operations.map(({ operation: name, input }): ModuleOperation => ({ api: rollups, name, input }));
      // FE16: also a proof that is too long for the priority lane needs the fee cap of a priority call.
      const urgent = operations.every(isTimed);
      try {
        return (await client.send(sent, { sealed: false, prove: false, atomic: false, urgent, signal })).results;
      } catch (error) {
        if (error instanceof ClientError && error.receipt !== undefined && error.receipt.results.length > 0) return error.receipt.results;
        throw error;
      }
    }, SEND_MS_MAX);
  }

  async #ask<Value>(
    request: (node: Node, options: { readonly signal: AbortSignal }) => Promise<Value>,
    limitMs = READ_MS_MAX,
  ): Promise<Value> {
    const [node, ending] = [this.#nodes[0] as Node, new AbortController()];
    const end = (): void => ending.abort();
    const timer = setTimeout(end, this.#signal.aborted ? 0 : limitMs);
    this.#signal.addEventListener("abort", end);
    try {
      return await request(node, { signal: ending.signal });
    } catch (error) {
      node.restsUntilMs = Date.now() + RESTING_MS;
      if (!(error instanceof ClientError)) throw error;
      if (ending.signal.aborted) throw new ChainError("deadline", `A node gave no result within ${limitMs / 1_000} s.`);
      const { code = error.reason } = (error.cause ?? {}) as { readonly code?: string };
      throw new ChainError(code, error.message);
    } finally {
      clearTimeout(timer);
      this.#signal.removeEventListener("abort", end);
    }
  }
}

function found<Value>(result: ReadResult<Value | undefined>): Value {
  const { value } = orThrow(result, READ);
  if (value === undefined) throw new ChainError("notFound", "A node lacks a record of the rollup. It may be behind.");
  return value;
}

/** Each page begins with the last entry of the one before, if that is still there. A move that is found twice is refused once. */
async function readOn<Entry>(first: readonly Entry[], next: (last: Entry) => Promise<readonly Entry[]>): Promise<readonly Entry[]> {
  const entries = [...first];
  for (let [page, pages] = [first, 1]; page.length === ROLLUP_LISTED_MAX && pages < PAGES_MAX; pages++) {
    page = await next(entries.pop() as Entry);
    entries.push(...page);
  }
  return entries;
}
