/** CS13: finds an id's cold leaves at f + 1 nodes, and proves each against the certified record of its segment. A node can hide a leaf, but
 *  cannot make one up. */

import { hashPair } from "../../crypto/hashes.ts";
import { toHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import { isSpent, type ProvenLeaf, rootOfProof } from "../../types/rent/leaf.ts";
import { rent } from "../../types/rent/rent.ts";
import { type Failure, fail } from "../modules/failures.ts";
import type { ModuleClient, ReadOptions } from "../modules/interface.ts";
import type { Endpoint, Node, Nodes } from "../modules/nodes.ts";
import { createQueryMethod, createRead, createTableClient } from "../modules/reads.ts";
import type { Session } from "../modules/session.ts";

export interface ColdLeaves {
  readonly ok: true;
  /** Unspent in a certified state, the largest amount first. */
  readonly leaves: readonly ProvenLeaf[];
  /** The word of the first node that answered. */
  readonly nextNonce: number;
  /** How many nodes answered. It is below f + 1 if the client knows or reaches fewer. */
  readonly nodes: number;
}

interface Search extends ReadOptions {
  /** The first position to look at. From NO_POSITION on, a node reads no leaf and reports only the nonce. */
  readonly from?: number;
}

export const NO_POSITION = 2 ** 32 - 1;

type Raw = ModuleClient<typeof rent>;

/** So many responses of 16 leaves are read from one node. */
const PAGES_MAX = 256;
/** A node that is behind holds up the others for this long. */
const PATIENCE_MS = 3_000;
const PAUSE_MS = 50;

export const positionOf = ({ segment, index }: ProvenLeaf): number => segment + index;

export async function findCold(session: Session, account: AccountId, options: Search): Promise<ColdLeaves | Failure> {
  const endpoints = session.nodes.inOrder();
  const connected = await session.nodes.ask((node) => Promise.resolve(node), options.signal);
  if (!connected.ok) return connected;
  const wanted = Math.floor((Math.max(connected.chain.genesis.validators.length, endpoints.length) - 1) / 3) + 1;
  const answers: ColdLeaves[] = [];
  const failures: Failure[] = [];
  for (let asked = 0; answers.length < wanted && asked < endpoints.length;) {
    const round = endpoints.slice(asked, asked + wanted - answers.length);
    asked += round.length;
    const patienceMs = endpoints.length === 1 ? session.options.deadlineMs : PATIENCE_MS;
    const read = (endpoint: Endpoint) => readFrom({ ...session, nodes: only(endpoint, patienceMs) }, account, options);
    for (const result of await Promise.all(round.map(read))) {
      if (result.ok) answers.push(result);
      else failures.push(result);
    }
  }
  const [first] = answers;
  if (first === undefined) return failures[0] as Failure;
  const leaves = new Map(answers.flatMap((answer) => answer.leaves.map((leaf) => [positionOf(leaf), leaf] as const)));
  return { ...first, leaves: [...leaves.values()].sort((left, right) => Number(right.amount - left.amount)), nodes: answers.length };
}

/** Keeps the leaves that are unspent. Fails if one does not lead to its segment's root. */
export async function proveLeaves(
  session: Session,
  leaves: readonly ProvenLeaf[],
  options: ReadOptions,
): Promise<{ readonly ok: true; readonly leaves: readonly ProvenLeaf[] } | Failure> {
  const segments = createTableClient(rent, rent.tables.segments, createRead(session, rent)) as Raw["segments"];
  const unspent: ProvenLeaf[] = [];
  for (const leaf of leaves) {
    const record = await segments.prove({ segment: leaf.segment }, options);
    if (!record.ok) return record;
    if (record.value === undefined) continue;
    const root = rootOfProof(leaf, hashPair);
    if (root === undefined || toHex(root) !== record.value.root) return fail("wrongRoot");
    if (!isSpent(record.value.spent, leaf.index)) unspent.push(leaf);
  }
  return { ok: true, leaves: unspent };
}

async function readFrom(session: Session, account: AccountId, options: Search): Promise<ColdLeaves | Failure> {
  const cold = createQueryMethod(rent, rent.queries.cold, createRead(session, rent)) as Raw["cold"];
  const leaves: ProvenLeaf[] = [];
  for (let pages = 1, from = options.from ?? 0; ; pages++) {
    const page = await cold({ account, from }, options);
    if (!page.ok) return page;
    if (page.value === undefined || page.value.leaves.some((leaf) => leaf.account !== account)) return fail("wrongKey");
    const proven = await proveLeaves(session, page.value.leaves, { ...options, minHeight: page.height });
    if (!proven.ok) return proven;
    leaves.push(...proven.leaves);
    from = page.value.next;
    if (from === 0 || pages === PAGES_MAX) return { ok: true, leaves, nextNonce: page.value.nextNonce, nodes: 1 };
  }
}

/** One node without failover. It is asked again while it is only behind. */
function only(endpoint: Endpoint, patienceMs: number): Nodes {
  return {
    inOrder: () => [endpoint],
    prefer: () => undefined,
    async ask(question, signal) {
      const node: Node | Failure = await endpoint.connect();
      if (!node.ok) return node;
      for (const endMs = performance.now() + patienceMs; ; await new Promise((resolve) => setTimeout(resolve, PAUSE_MS))) {
        const result = await question(node);
        const isPassing = !result.ok && (result.reason === "behind" || result.reason === "notCertified");
        if (!isPassing || signal?.aborted === true || performance.now() >= endMs) return result;
      }
    },
  };
}
