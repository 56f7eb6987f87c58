/** E25 to E30 on simulated clusters: what common heights promise, who begins with a snapshot, and what its headers have to meet. */

import t from "tap";
import type { TraceEvent } from "../../../../chaos/trace/events.ts";
import { bidHashOf, bodyRootOf, hashHeader, hashTransaction, listsRootOf } from "../../../../crypto/hashes.ts";
import type { Checkpoint } from "../../../../engine/replica/state_sync/interface.ts";
import { knownBlocksOf } from "../../../../engine/replica/state_sync/known_blocks.ts";
import { createLoading } from "../../../../engine/replica/state_sync/loading.ts";
import { type OfferRules, validateOffer } from "../../../../engine/replica/state_sync/offers.ts";
import { assert } from "../../../../types/assert.ts";
import { blockCodec } from "../../../../types/blocks/block.ts";
import { type BlockHash, Height } from "../../../../types/ids.ts";
import type { SyncResponse } from "../../../../types/sync/sync.ts";
import { block as sample } from "../../../conformance/samples.ts";
import { readCorpusScenario, runScenario } from "../../../support/simulator.ts";

const APART = 16;
const rules: OfferRules = {
  planOf: () => ({ names: [], isChunk: () => true }),
  isFinalityProven: () => true,
  commonHeightsApart: APART,
};

type Offered = Extract<SyncResponse, { type: "snapshot" }>;
type Page = Extract<SyncResponse, { type: "headers" }>;

const named = new Set<number>();
const restored: number[] = [];
let offered: Offered | undefined;
let page: Page | undefined;

function note(event: TraceEvent): void {
  if (event.type === "finalized") for (const { header } of event.blocks) named.add(header.executedHeight);
  if (event.type === "started" && event.restoredHeight !== undefined) restored.push(event.restoredHeight);
  if (event.type !== "sent" || event.message.type !== "response") return;
  const { response, requestId } = event.message;
  if (response.type === "snapshot" && response.headers.length > 0) offered ??= response;
  if (response.type === "headers" && requestId >= 2 ** 40) page ??= response;
}

const { violation } = runScenario(readCorpusScenario("joins_by_snapshot").scenario, { observers: [note] });

t.test("E26, E30: whoever is far behind begins at a common height, and headers name each of them", async (t) => {
  t.equal(violation, undefined);
  t.ok(restored.length > 0 && restored.every((height) => height % APART === 0), `restored at ${restored.join(", ")}`);
  const highest = Math.max(...named);
  for (let height = APART; height <= highest; height += APART) t.ok(named.has(height), `height ${height}`);
});

t.test("E27: validateOffer: a root, a proof or a chain that is not what was certified, proves nothing", async (t) => {
  const offer = offered as Offered;
  const [naming] = offer.headers;
  t.equal(validateOffer(offer, rules)?.snapshot.height, naming?.executedHeight);
  const wrong: readonly Offered[] = [
    { ...offer, headers: offer.headers.map((header) => ({ ...header, executedRoot: header.bodyRoot as never })) },
    { ...offer, certificate: undefined },
    { ...offer, manifest: [new Uint8Array(31), ...offer.manifest.slice(1)] },
  ];
  for (const each of wrong) t.equal(validateOffer(each, rules), undefined);
  t.equal(validateOffer(offer, { ...rules, isFinalityProven: () => false }), undefined);
  t.equal(validateOffer(offer, { ...rules, planOf: () => undefined }), undefined);
  t.equal(validateOffer(offer, { ...rules, commonHeightsApart: 4_096 }), undefined);
});

t.test("FN5: createLoading: a block comes with a KC for its parent, it is kept without its justification", async (t) => {
  const offer = validateOffer(offered as Offered, rules);
  const succession = { ends: [], validatorsAt: () => ({ set: { epoch: 0 } }) };
  const known = offer && knownBlocksOf(offer, { succession, checkpoint: undefined, finalHeight: Height.ZERO });
  const { parentCertificate: parent, transactions, lists, bid } = sample;
  assert(offer !== undefined && known !== undefined && parent !== undefined, "the fixtures are good");
  const roots = { bodyRoot: bodyRootOf(transactions.map(hashTransaction)), listsRoot: listsRootOf(lists), bidHash: bidHashOf(bid) };
  const header = { ...sample.header, ...roots };
  const block = { ...sample, header, parentCertificate: { ...parent, ballot: { ...parent.ballot, kind: "keep" as const } } };
  const name = hashHeader(header);
  const request = { type: "blocks", fromHeight: header.height, hashes: [name], openingsFrom: 0 } as const;
  const kept = createLoading(offer, { known, ends: [] }).accept(request, { type: "blocks", blocks: [block], openings: [[]] });
  t.same(kept, [{ name, bytes: blockCodec.encode({ ...block, parentCertificate: undefined, timeoutCertificates: [] }) }]);
});

t.test("E25: createLoading: the checkpoint is on the chain or the snapshot is foreign", async (t) => {
  const offer = validateOffer(offered as Offered, rules);
  const headers = page as Page;
  assert(offer !== undefined, "the offer is good");
  const answer = (checkpoint: Checkpoint | undefined) => {
    const succession = { ends: [], validatorsAt: () => ({ set: { epoch: 0 } }) };
    const known = knownBlocksOf(offer, { succession, checkpoint, finalHeight: Height.ZERO });
    if (known === undefined) return "foreign";
    const loading = createLoading(offer, { known, ends: [] });
    loading.noteFound(new Set(loading.takeUnsought()));
    const request = [loading.next(), loading.next()].find((each) => each?.type === "headers");
    return request === undefined ? "nothing asked" : loading.accept(request, headers);
  };
  const last = headers.headers.at(-1);
  const [height, hash] = [last?.height ?? Height.ZERO, offer.last];
  t.same(answer(undefined), []);
  t.same(answer({ height, hash }), []);
  t.equal(answer({ height, hash: offer.snapshot.root as string as BlockHash }), "foreign");
  t.equal(answer({ height: Height.previous(height), hash }), "foreign", "further down");
});
