/** E17 to E19 on hand-made blocks, with the real suite: five parties, of which the first four hold the key and the last four are to. After every block each
 *  party is made anew from its bytes, as by a restart. */

import t from "tap";
import { ed25519PublicKeyOf, signEd25519, verifyEd25519 } from "../../../../crypto/ed25519_sodium.ts";
import { createCustody } from "../../../../engine/sealing/keygen/custody.ts";
import { createKeygen } from "../../../../engine/sealing/keygen/keygen.ts";
import { loadSealingBackend } from "../../../../node/machine/sealing_backend.ts";
import { assert } from "../../../../types/assert.ts";
import { bytesEqual, toHex } from "../../../../types/bytes.ts";
import { Epoch, Height, TimestampMs, ValidatorIndex } from "../../../../types/ids.ts";
import type { ProtocolRules } from "../../../../types/protocol_rules.ts";
import type { SigningDomain } from "../../../../types/votes/signing.ts";
import type { ValidatorSetContext } from "../../../../types/votes/validator_set.ts";

const suite = await loadSealingBackend();
const domain = { chainId: "aa".repeat(32), epoch: Epoch.ZERO, validatorSetHash: "bb".repeat(32) } as SigningDomain;
const KEYS = [1, 2, 3, 4, 5].map((byte) => {
  const seed = new Uint8Array(32).fill(byte);
  const sealingSecretKey = suite.deriveSecretKey(seed);
  const sign = (message: Uint8Array): Uint8Array => signEd25519(seed, message);
  return {
    ed25519PublicKey: toHex(ed25519PublicKeyOf(seed)),
    sealingPublicKey: suite.publicKeyOf(sealingSecretKey),
    sealingSecretKey,
    sign,
  };
});
const next = { set: { epoch: 1, validators: KEYS.slice(1) }, hash: "cc".repeat(32) } as unknown as ValidatorSetContext;
const BLOCK_MS = 100;
const OPTIONS = { suite, verify: verifyEd25519, domain, validators: KEYS.slice(0, 4), windowMs: BLOCK_MS, createKeygen };

/** With its first key made. */
function createChain(firstRules: ProtocolRules) {
  let parties = KEYS.map((own) => createCustody({ ...OPTIONS, own }));
  let height = Height.ZERO;
  const party = (index: number) => parties[index] as (typeof parties)[number];

  function restart(): void {
    const bytes = party(0).encode();
    assert(
      parties.every(({ custody }) => bytesEqual(custody.encoded, bytes)),
      "all have the same state",
    );
    parties = KEYS.map((own) => createCustody({ ...OPTIONS, own }));
    assert(
      parties.every((each) => each.restore(bytes) && bytesEqual(each.custody.encoded, bytes)),
      "a state is taken back as it was",
    );
  }

  function block({ silent = [] as readonly number[], rules = firstRules, isCut = true } = {}) {
    height = Height.next(height);
    const timeMs = TimestampMs.of(height * BLOCK_MS);
    const messages = parties.flatMap((each, index) => (silent.includes(index) ? [] : (each.due()?.message ?? [])));
    const [outcome] = parties.map((each) => {
      each.apply({ height, timeMs, rules, messages });
      return isCut
        ? each.custody.handOver({ next, newcomers: [ValidatorIndex.of(3)], height, timeMs, patienceMs: 2 * BLOCK_MS })
        : undefined;
    });
    restart();
    return outcome;
  }

  function attempt(how: Parameters<typeof block>[0] = {}) {
    for (;;) {
      const outcome = block(how);
      if (outcome?.type !== "working") return outcome;
    }
  }

  function close(): void {
    for (const { custody } of parties) custody.takeOver(Height.plus(height, 20));
    restart();
  }

  block({ isCut: false });
  block({ isCut: false });
  const first = party(0).live?.key;
  assert(first !== undefined, "deals and answers make a key");
  return { party, block, attempt, close, first, height: () => height };
}

t.test("E17, E18: a key of rules 1 is handed over whole, and the share of a silent member opens what was sealed before", async (t) => {
  const { party, attempt, close, first } = createChain(1);
  const plain = createKeygen({ ...OPTIONS, threshold: 3, resharing: undefined, self: undefined });
  t.ok(plain.restore(party(0).encode()), "until then its state is that of a chain without members");
  const given = { publicKey: first.publicKey, label: Uint8Array.of(1) };
  const sealed = suite.seal({ ...given, message: Uint8Array.of(7), randomness: new Uint8Array(64).fill(9) });
  t.same(attempt({ silent: [2] }), { type: "settled" });
  close();
  t.match(party(4).live, { isWhole: true, key: { keyId: first.keyId }, handed: { epoch: 1 } });
  t.same(party(4).live?.handed?.origin, first);
  t.equal(party(0).secretShare, undefined);
  const shares = [2, 3, 4].map((index) => ({
    validator: ValidatorIndex.of(index - 1),
    share: suite.shareOf(party(index).secretShare as Uint8Array, sealed),
  }));
  t.ok(suite.isSeedOf({ ...given, sealed, seed: suite.combine({ ...given, sealed, shares }) as Uint8Array }));
});

t.test("E3: isPausedAt: from the height that settles the shares up to the closing block", async (t) => {
  const { party, attempt, close, height } = createChain(2);
  attempt();
  const pausedAt = (...above: number[]) => above.map((more) => party(1).custody.isPausedAt(Height.of(height() + more)));
  t.same(pausedAt(-1, 0, 16), [false, true, true]);
  close();
  t.same(pausedAt(20, 21), [true, false]);
});

t.test("E18, E19: a silent newcomer is named, costs no key, and the next try deals other polynomials", async (t) => {
  const { party, block, attempt, close, first } = createChain(2);
  const deals = [0, 1].map(() => {
    block();
    const deal = party(1).due()?.message;
    assert(deal?.author !== undefined && deal.message.body.kind === "deal", "a holder deals");
    t.equal(party(2).check({ ...deal, author: { ...deal.author, key: "ee".repeat(32) } }), "unknownValidator");
    t.same(attempt({ silent: [4] }), { type: "failed", absent: [3] });
    return { deal, commitment: deal.message.body.deal.commitments[1] };
  });
  t.notSame(deals[0]?.commitment, deals[1]?.commitment);
  block();
  t.same(
    deals.map(({ deal }) => party(2).check(deal)),
    ["wrongSession", "wrongSession"],
  );
  attempt();
  close();
  t.equal(party(4).live?.key.keyId, first.keyId);
});

t.test("E19: after two tries with too few dealers the next set makes a fresh key, and the old one is remembered", async (t) => {
  const { party, attempt, close, first } = createChain(2);
  const failed = { type: "failed", absent: [] };
  t.same(
    [0, 1, 2].map(() => attempt({ silent: [0, 1] })),
    [failed, failed, { type: "settled" }],
  );
  t.same(party(4).live?.key, first, "the old key serves until its epoch ends");
  close();
  t.not(party(4).live?.key.keyId, first.keyId);
  t.same(party(4).custody.retiredKey(first.keyId), first.publicKey);
});

t.test("E17, KG8: rules 2 begin during a handover, which begins anew when the key is back", async (t) => {
  const { party, block, attempt, close, first } = createChain(1);
  block();
  t.same(attempt({ rules: 2 }), { type: "settled" });
  close();
  t.equal(party(4).live?.key.keyId, first.keyId);
});

t.test("restore: bytes that are no state change nothing", async (t) => {
  const { party, block } = createChain(2);
  block();
  const bytes = party(1).encode();
  for (const length of [0, 1, 200, bytes.length - 1]) t.notOk(party(1).restore(bytes.slice(0, length)));
  t.same(party(1).encode(), bytes);
});
