/** Shares that workers computed ahead, through whole replicas: the machine does the same with them as without, a share of another key is
 *  passed over, and nothing leaves early. Two clusters of one seed are compared effect by effect. */

import t from "tap";
import type { ReplicaInput } from "../../../../engine/replica/interface.ts";
import { createFastSealing } from "../../../../simulator/cluster/fast_sealing.ts";
import type { OwnShare, ParsedTransaction } from "../../../../types/application.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { KeyId } from "../../../../types/sealing/sealing.ts";
import type { ClusterNode } from "../../../support/cluster.ts";
import { createSealedCluster, type SealedCluster } from "../../../support/sealed_cluster.ts";

const fast = createFastSealing();

/** As a signature worker does it, once the key is live. */
function ownShareOf({ keygen }: ClusterNode, { sealed: envelope }: ParsedTransaction): OwnShare | undefined {
  const secretShare = keygen?.secretShare;
  if (envelope === undefined || secretShare === undefined) return undefined;
  return { keyId: envelope.keyId, share: fast.shareOf(secretShare, envelope.sealed) };
}

/** Shares that each node has stored, as text. */
type Stored = Map<number, string>;

type Ahead = (node: ClusterNode, transaction: ParsedTransaction) => OwnShare | undefined;

interface Watched {
  readonly cluster: SealedCluster;
  readonly stored: Stored;
  /** Shares that each node's machine computed. */
  computedBy(): readonly number[];
}

function clusterWith(ahead: Ahead): Watched {
  const computed = new Map<string, number>();
  const stored: Stored = new Map();
  const count = (secretShare: Uint8Array, by: number): void => {
    const name = toHex(secretShare);
    computed.set(name, (computed.get(name) ?? 0) + by);
  };
  const shareOf = (secretShare: Uint8Array, sealed: Uint8Array): Uint8Array => {
    count(secretShare, 1);
    return fast.shareOf(secretShare, sealed);
  };
  const prepare = (node: ClusterNode, transaction: ParsedTransaction): ParsedTransaction => {
    const { ownShare: byWorker, ...rest } = transaction;
    if (byWorker !== undefined) count(node.keygen?.secretShare as Uint8Array, -1);
    const ownShare = ahead(node, transaction);
    return ownShare === undefined ? rest : { ...rest, ownShare };
  };
  const receive = (node: ClusterNode, input: ReplicaInput): ReplicaInput =>
    input.type === "transactions" ? { ...input, transactions: input.transactions.map((each) => prepare(node, each)) } : input;
  const cluster = createSealedCluster({
    count: 4,
    seed: 5,
    fixture: (fixture) => ({ ...fixture, suite: { ...fixture.suite, shareOf } }),
    receive,
    observer(event) {
      if (event.type !== "saved") return;
      stored.set(event.validator, (stored.get(event.validator) ?? "") + textOf(event.durable));
    },
  });
  cluster.generateKey();
  const secretOf = ({ keygen }: ClusterNode): string => toHex(keygen?.secretShare ?? new Uint8Array(0));
  return { cluster, stored, computedBy: () => cluster.nodes.map((node) => computed.get(secretOf(node)) ?? 0) };
}

/** Some load, a restart of the last node in the middle of it if asked for, and the end. */
function drive({ cluster }: { readonly cluster: SealedCluster }, { restarts }: { readonly restarts: boolean }): void {
  for (let index = 0; index < 40; index++) {
    cluster.submitSealed(index % 3, index % 8);
    if (index % 4 === 3) cluster.run({ forMs: 10 });
    if (restarts && index === 20) cluster.crash(3);
    if (restarts && index === 30) cluster.restart(3);
  }
  cluster.run({ forMs: 2_000 });
}

const textOf = (given: unknown): string =>
  JSON.stringify(given, (_, value: unknown) =>
    value instanceof Uint8Array ? toHex(value) : typeof value === "bigint" ? `${value}` : value,
  );
const finalHeights = ({ nodes }: SealedCluster) => nodes.map(({ replica }) => replica.status.executedHeight);
const effectsOf = ({ nodes }: SealedCluster) => nodes.map(({ effects }) => effects);

for (const restarts of [false, true]) {
  const title = restarts ? "a restart, only what it lost is computed again" : "none is computed again";
  t.test(`shares that come ready: ${title}, and every effect is as if all had been computed`, async (t) => {
    const plain = clusterWith(() => undefined);
    const ahead = clusterWith(ownShareOf);
    for (const each of [plain, ahead]) drive(each, { restarts });
    const plainCount = plain.computedBy().reduce((sum, count) => sum + count);
    t.ok(plainCount >= 120, `${plainCount} shares computed without`);
    const [first, second, third, last = 0] = ahead.computedBy();
    t.same([first, second, third], [0, 0, 0]);
    t.ok(restarts ? last > 0 && last < 40 : last === 0, `${last} computed by the last node`);
    t.same(finalHeights(ahead.cluster), finalHeights(plain.cluster));
    t.same(effectsOf(ahead.cluster), effectsOf(plain.cluster));
  });
}

t.test("shares under another key: passed over, ours are computed", async (t) => {
  const plain = clusterWith(() => undefined);
  const other = clusterWith((_, { sealed }) =>
    sealed === undefined ? undefined : { keyId: "f".repeat(64) as KeyId, share: new Uint8Array(32).fill(1) },
  );
  for (const each of [plain, other]) drive(each, { restarts: true });
  t.same(other.computedBy(), plain.computedBy());
  t.same(effectsOf(other.cluster), effectsOf(plain.cluster));
});

t.test("SL3: shares that come ready, none is in any effect or on disk while no CC is held", async (t) => {
  const shares = new Map<string, Set<string>>();
  const { cluster, stored } = clusterWith((node, transaction) => {
    const ownShare = ownShareOf(node, transaction);
    if (ownShare !== undefined) shares.set(node.peer, (shares.get(node.peer) ?? new Set()).add(toHex(ownShare.share)));
    return ownShare;
  });
  const leaked = (): readonly string[] =>
    cluster.nodes.flatMap(({ index, peer, effects }) => {
      const own = [...(shares.get(peer) ?? [])];
      const left = textOf(effects) + stored.get(index);
      return own.filter((share) => left.includes(share));
    });
  // Proposals are held, voted and commit-voted for; without the commit votes of others there is no CC.
  cluster.filter = ({ kind }) => kind !== "commit" && kind !== "certificate";
  for (let index = 0; index < 12; index++) cluster.submitSealed(index % 4, index % 8);
  cluster.run({ forMs: 3_000 });
  t.equal(shares.size, 4, "everybody has shares");
  t.ok(
    cluster.nodes.some(({ replica }) => (replica.status.sealing?.openings.length ?? 0) > 0),
    "a block with sealed transactions is held",
  );
  t.ok(cluster.nodes.every(({ effects }) => effects.some((effect) => effect.type === "signVote" && effect.ballot.kind === "commit")));
  t.same(leaked(), []);
  cluster.filter = undefined;
  cluster.run({ forMs: 3_000 });
  t.equal(leaked().length, 48, "afterwards all leave");
});
