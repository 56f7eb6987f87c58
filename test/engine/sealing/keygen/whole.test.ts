/** KG7 and KG8: a key of which every honest validator holds its share, whoever was away and whoever dealt badly, and what becomes of a key that
 *  was made under rules 1. Dealer 0 cheats validator 3, which is away; afterwards dealer 0 keeps its shares to itself. */

import t, { type Test } from "tap";
import { createSealingBackend } from "../../../../crypto/sealing/backend.ts";
import { nobleGroup } from "../../../../crypto/sealing/noble_group.ts";
import type { Keygen } from "../../../../engine/sealing/keygen/interface.ts";
import { createFastSealing } from "../../../../simulator/cluster/fast_sealing.ts";
import { bytesEqual, toHex } from "../../../../types/bytes.ts";
import { ValidatorIndex } from "../../../../types/ids.ts";
import type { ProtocolRules } from "../../../../types/protocol_rules.ts";
import { type KeygenBody, keygenMessageCodec } from "../../../../types/sealing/keygen.ts";
import type { SealingBackend } from "../../../../types/sealing/sealing.ts";
import { createNetwork, doesOpen, dueOf, type KeygenNetwork, overTheWire, runUntilLive, thresholdOf, WINDOW_MS } from "./network.ts";

const fast = createFastSealing();
const machines = ({ keygens }: KeygenNetwork, indices: readonly number[]): Keygen[] => indices.map((index) => keygens[index] as Keygen);
const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index);

/** n − f honest validators, all but the dealers 0 … f − 1, have the key of all and open with it alone. */
function opensWithoutDealers(t: Test, network: KeygenNetwork): void {
  const { suite, observer, keygens } = network;
  const live = observer.live;
  if (live === undefined) return void t.fail("a key is live");
  t.ok(live.isWhole);
  const honest = range(keygens.length - thresholdOf(keygens.length), keygens.length);
  for (const index of honest) {
    const { secretShare, live: own } = keygens[index] as Keygen;
    t.equal(own?.key.keyId, live.key.keyId);
    t.ok(
      secretShare !== undefined && bytesEqual(suite.publicKeyOf(secretShare), live.key.shareKeys[index] as Uint8Array),
      `x_${index}·G = Y_${index}`,
    );
  }
  const holders = honest.map((validator) => ({ validator, secretShare: keygens[validator]?.secretShare }));
  t.ok(doesOpen(suite, live.key, holders), "n − f honest open while f withhold");
}

/** Deals, the last f dealt nothing by the first f; the victims are away until `comeBack`. */
function cheatedWhileAway({ suite = fast, count = 4, rules = 2 }: { suite?: SealingBackend; count?: number; rules?: ProtocolRules } = {}): {
  readonly network: KeygenNetwork;
  readonly present: readonly Keygen[];
  readonly away: readonly Keygen[];
  comeBack(): void;
} {
  const network = createNetwork({ suite, count, rules });
  const faulty = count - thresholdOf(count);
  const victims = range(count - faulty, count);
  const away = machines(network, victims);
  const cheats = range(0, faulty).map((dealer) => network.messageOf(dealer, { kind: "deal", deal: network.cheatingDeal(dealer, victims) }));
  network.block([...cheats, ...dueOf(machines(network, range(faulty, count - faulty)))], { away });
  const comeBack = (): void => {
    for (const keygen of away) for (const block of network.blocks) keygen.apply(block);
  };
  return { network, present: machines(network, range(0, count - faulty)), away, comeBack };
}

for (const { name, suite, count } of [
  { name: "fast", suite: fast, count: 4 },
  { name: "fast", suite: fast, count: 7 },
  { name: "noble", suite: createSealingBackend(nobleGroup), count: 4 },
]) {
  t.test(`KG7: f of ${count} cheat f that are away, on ${name}, everybody honest has its share, and f may withhold`, async (t) => {
    const { network, present, comeBack } = cheatedWhileAway({ suite, count });
    // What a cheat's machine reveals is of the deal that it should have made: wrong, and it is barred.
    const isLive = runUntilLive(network, present);
    comeBack();
    t.ok(isLive);
    t.ok(network.observer.status.barred.length > 0);
    opensWithoutDealers(t, network);
  });
}

t.test("KG7: a cheat that reveals nothing, its deal leaves the key when the window has passed", async (t) => {
  const { network, present, comeBack } = cheatedWhileAway({ count: 7 });
  const away = network.keygens.filter((keygen) => !present.includes(keygen));
  while (network.observer.status.phase !== "revealing") network.block(dueOf(present), { away });
  network.block(dueOf(present.slice(2)), { away });
  t.match(network.observer.status, { phase: "revealing", missing: [0, 1] });
  network.block([], { away, afterMs: WINDOW_MS });
  comeBack();
  t.match(network.observer.status, { phase: "live", barred: { length: 0 }, revealed: [5, 6], round: 0 });
  opensWithoutDealers(t, network);
});

t.test("KG7: fewer than f + 1 reveal, the phase waits for them however long it takes", async (t) => {
  const { network, present, comeBack } = cheatedWhileAway();
  const away = network.keygens.filter((keygen) => !present.includes(keygen));
  while (network.observer.status.phase !== "revealing") network.block(dueOf(present), { away });
  network.block(dueOf(present.slice(1, 2)), { away, afterMs: 10 * WINDOW_MS });
  t.match(network.observer.status, { phase: "revealing", deals: 3, missing: [0, 2] });
  network.block(dueOf(present.slice(2)), { away });
  comeBack();
  opensWithoutDealers(t, network);
});

t.test("KG7: nobody silent, nothing is revealed; the key is whole at once", async (t) => {
  const network = createNetwork({ suite: fast, count: 4 });
  network.block(dueOf(network.keygens));
  network.block(dueOf(network.keygens));
  t.match(network.observer.status, { phase: "live", revealed: { length: 0 } });
  t.equal(network.observer.live?.isWhole, true);
});

t.test("KG7: shares for others than the silent, too few, wrong ones; badReveal, and the dealer is barred", async (t) => {
  const shareOf = (network: KeygenNetwork, recipient: number) => {
    const [reveal] = dueOf(machines(network, [1]));
    const { body } = (reveal as NonNullable<typeof reveal>).message;
    return {
      recipient: ValidatorIndex.of(recipient),
      share: body.kind === "reveal" ? (body.shares[0]?.share as Uint8Array) : new Uint8Array(32),
    };
  };
  const table: readonly (readonly [string, (network: KeygenNetwork) => KeygenBody])[] = [
    ["another's share", (network) => ({ kind: "reveal", shares: [{ ...shareOf(network, 3), share: new Uint8Array(32) }] })],
    ["for one who answered", (network) => ({ kind: "reveal", shares: [shareOf(network, 2)] })],
    ["one too many", (network) => ({ kind: "reveal", shares: [shareOf(network, 2), shareOf(network, 3)] })],
    ["no scalar", (network) => ({ kind: "reveal", shares: [{ ...shareOf(network, 3), share: new Uint8Array(32).fill(0xff) }] })],
  ];
  for (const [name, bodyOf] of table) {
    const network = createNetwork({ suite: fast, count: 4 });
    const present = machines(network, [0, 1, 2]);
    while (network.observer.status.phase !== "revealing") network.block(dueOf(present));
    t.same(network.block([network.messageOf(1, bodyOf(network))]), ["badReveal"], name);
    t.match(network.observer.status, { barred: [1], missing: [0, 2] }, name);
    t.ok(runUntilLive(network, present), name);
    t.ok(
      doesOpen(
        fast,
        (network.observer.live as NonNullable<Keygen["live"]>).key,
        [0, 1, 2].map((validator) => ({ validator, secretShare: network.keygens[validator]?.secretShare })),
      ),
      name,
    );
  }
});

t.test("KG7: a reveal in another phase, of no dealer, twice; its validation result and no change", async (t) => {
  const network = createNetwork({ suite: fast, count: 4 });
  const present = machines(network, [0, 1, 2]);
  const early = network.messageOf(3, { kind: "reveal", shares: [{ recipient: ValidatorIndex.of(0), share: new Uint8Array(32) }] });
  t.same(network.block([early]), ["wrongPhase"]);
  network.block(dueOf(present), { afterMs: 1 });
  network.block([], { afterMs: WINDOW_MS });
  t.same(network.block([early]), ["wrongPhase"]);
  while (network.observer.status.phase !== "revealing") network.block(dueOf(present));
  t.same(network.block([early]), ["unknownValidator"]);
  const [first] = dueOf(present.slice(0, 1));
  t.same(network.block([first, first].flatMap((message) => message ?? [])), ["counted", "duplicate"]);
  t.same(network.observer.status.barred, []);
});

t.test(
  "rules 1: a reveal in any phase, the validation result and state of a complaint that proves nothing, as the first release has it",
  async (t) => {
    const reveal = { kind: "reveal", shares: [{ recipient: ValidatorIndex.of(1), share: new Uint8Array(32).fill(1) }] } as const;
    const network = createNetwork({ suite: fast, count: 4, rules: 1 });
    t.same(network.block([network.messageOf(2, reveal)]), ["wrongPhase"]);
    network.block(dueOf(network.keygens));
    t.same(network.block([network.messageOf(2, reveal)]), ["groundless"]);
    t.match(network.observer.status, { phase: "answering", answers: 1, barred: { length: 0 } });
  },
);

t.test("keygenMessageCodec: a reveal comes back as it was, with the form of complaints without a proof", async (t) => {
  const network = createNetwork({ suite: fast, count: 4 });
  const present = machines(network, [0, 1, 2]);
  while (network.observer.status.phase !== "revealing") network.block(dueOf(present));
  const [signed] = dueOf(present);
  const { message } = signed as NonNullable<typeof signed>;
  t.same(overTheWire(signed as NonNullable<typeof signed>), signed);
  t.equal(keygenMessageCodec.encode(message)[0], 3);
});

t.test(
  "KG8: a key of rules 1 that nothing is missing of, out of use with the first block of rules 2, back after the responses as it was",
  async (t) => {
    const network = createNetwork({ suite: fast, count: 4, rules: 1 });
    t.ok(runUntilLive(network, network.keygens));
    const before = network.observer.live;
    t.equal(before?.isWhole, false);
    network.block([]);
    t.equal(network.observer.live, before, "rules 1 leave it alone");
    const oldAcks = network.blocks.flatMap(({ messages }) => messages.filter(({ message }) => message.body.kind === "ack"));
    network.block([], { rules: 2 });
    t.equal(network.observer.live, undefined);
    t.same(new Set(network.block(oldAcks)), new Set(["wrongRound"]), "who answered then says nothing of now");
    t.ok(runUntilLive(network, network.keygens));
    const after = network.observer.live;
    t.same(after?.key, before?.key);
    t.match(after, { isWhole: true, activationHeight: network.blocks.length + 1 });
    t.same(
      network.keygens.map(({ secretShare }) => secretShare !== undefined),
      [true, true, true, true],
    );
    network.block([]);
    t.equal(network.observer.live, after, "once is enough");
  },
);

t.test(
  "KG8: a validator that was cheated while it was away, rules 2, its late complaint bars the dealer and a new key is made",
  async (t) => {
    const { network, present, comeBack } = cheatedWhileAway({ rules: 1 });
    t.ok(runUntilLive(network, present));
    const before = network.observer.live?.key.keyId;
    comeBack();
    t.equal(network.keygens[3]?.status.ownShare, "lost");
    network.block([], { rules: 2 });
    t.same(
      dueOf(machines(network, [3])).map(({ message }) => message.body.kind),
      ["complaint"],
    );
    t.ok(runUntilLive(network, network.keygens.slice(1)));
    t.same(network.observer.status.barred, [0]);
    t.not(network.observer.live?.key.keyId, before);
    opensWithoutDealers(t, network);
  },
);

t.test(
  "KG8: the cheated one still away, the cheat shows nothing, its deal leaves the key; a restart from any snapshot agrees",
  async (t) => {
    const { network, present, comeBack } = cheatedWhileAway({ rules: 1 });
    t.ok(runUntilLive(network, present));
    const away = machines(network, [3]);
    network.block([], { rules: 2, away });
    for (let count = 0; count < 40 && network.observer.live === undefined; count++) {
      const messages = network.observer.status.phase === "revealing" ? dueOf(present.slice(1)) : dueOf(present);
      network.block(messages, { away });
      const restarted = network.createValidator(1);
      t.ok(restarted.restore(network.observer.encode()), network.observer.status.phase);
      t.equal(toHex(restarted.encode()), toHex(network.observer.encode()));
      t.same(restarted.due(), network.keygens[1]?.due());
      t.same(restarted.live, network.observer.live);
    }
    comeBack();
    opensWithoutDealers(t, network);
  },
);
