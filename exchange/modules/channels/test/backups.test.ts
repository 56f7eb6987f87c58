/** CH15 to CH18: a party whose store is restored from a backup, while the other party is gone or cheats. The tests compare what it is
 *  paid with and without towers. */

import t from "tap";
import { sharedSecretOf } from "../../../../crypto/ed25519_noble.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import { REVISIONS } from "../../../../types/revisions.ts";
import { createTower } from "../client/tower.ts";
import { nativeSuite as suite } from "../commands/services.ts";
import { stateHashOf, ZEROS } from "../crypto/channel_state.ts";
import { contentSigningBytes } from "../crypto/encrypted_content.ts";
import { move, TERMS } from "../sim/ledger_chain.ts";
import { Fixture } from "./fixture.ts";

t.setTimeout(120_000);

const OWN = { client: ["tower"] };
const BOTH = ["tower", "secondTower"];
/** The client buys 3 for 30, pays 1, and sells the 3 for 27. */
const STEPS = [
  async (client) => client.accept(await client.quote({ asset: 0, amount: -3n })),
  (client) => client.pay([0n, 1n]),
  async (client) => client.accept(await client.quote({ asset: 0, amount: 3n })),
];
/** The client's gain at the newest state. */
const DUE = [0n, -4n];
const close = (fixture, name) => move(fixture.ledger, name, { name: "channelClose", input: { channel: 1 } });
const watchesOf = (fixture) => fixture.wire.flatMap(({ request }) => (request.type === "watch" ? [request] : []));

/** After all steps, `role` has its store as it was after `kept` of them. Both parties are down. */
async function restored(options, { kept = 1, role = "client", prepare } = {}) {
  const fixture = await Fixture.opened({}, options);
  prepare?.(fixture);
  let backup = new Map(fixture.disks[role]);
  for (const [at, step] of STEPS.entries()) {
    await step(fixture.up.client);
    if (at < kept) backup = new Map(fixture.disks[role]);
  }
  fixture.disks[role] = backup;
  delete fixture.up.client;
  delete fixture.up.provider;
  return fixture;
}

/** The client's gain, or "locked". `towers` work for the whole period, and `gone` are down for good after it. */
async function payout(fixture, { towers = [], gone = [] }) {
  await fixture.run(towers, TERMS.periodMs + 2_000);
  for (const role of gone) delete fixture.up[role];
  await (await fixture.start("client")).follow({ wait: false });
  return fixture.record === undefined ? fixture.gainOf("client") : "locked";
}

const CLOSINGS = {
  "the client closes": async (fixture) => (await fixture.start("client")).beginClose(),
  "the provider closes with version 0": (fixture) => close(fixture, "provider"),
  "the provider closes with the first state": (fixture) => fixture.submit("provider", fixture.proposals[0]),
};

for (const [title, closing] of Object.entries(CLOSINGS)) {
  t.test(`CH15, CH16: when ${title}, a client with a tower gets all that it is due, from a backup of any age`, async (t) => {
    for (let kept = 0; kept <= STEPS.length; kept++) {
      const cases = {
        "version 1": [{ towers: OWN, version: 1 }, { towers: ["tower"] }],
        "the tower is gone after it has overruled": [{ towers: OWN }, { towers: ["tower"], gone: ["tower"] }],
      };
      for (const [name, [options, run]] of Object.entries(cases)) {
        const fixture = await restored(options, { kept });
        await closing(fixture);
        t.same(await payout(fixture, run), DUE, `${kept} states kept, ${name}`);
      }
    }
  });

  t.test(`CH15: when ${title}, a tower that never answers changes nothing`, async (t) => {
    const gains = [];
    for (const towers of [{}, OWN]) {
      const fixture = await restored({ towers });
      delete fixture.up.tower;
      await closing(fixture);
      gains.push(await payout(fixture, {}));
    }
    t.same(gains[1], gains[0]);
    t.not(gains[0], "locked");
  });
}

t.test("CH16: the content is on the chain until the payout, at every revision", async (t) => {
  for (const revision of REVISIONS) {
    const fixture = await restored({ towers: OWN, revision });
    close(fixture, "provider");
    await fixture.run(["tower"], 2_000);
    t.equal(toHex(fixture.ledger.tables.contents.get({ channel: 1 }).encrypted), watchesOf(fixture).at(-1).content.encrypted);
    t.same([await payout(fixture, { gone: ["tower"] }), fixture.ledger.tables.contents.count], [DUE, 0]);
  }
});

t.test("CH16: a tower uses version 2 from the upgrade on, and answers if a node lies about the version", async (t) => {
  const upgraded = await restored({ towers: OWN, version: 1 });
  upgraded.ledger.raise("channels");
  close(upgraded, "provider");
  t.same(await payout(upgraded, { towers: ["tower"], gone: ["tower"] }), DUE);
  const misled = await restored({ towers: OWN, version: 1 });
  const ports = misled.portsOf("tower");
  misled.up.tower = await createTower({ ...ports, chain: { ...ports.chain, takesContent: async () => true } });
  close(misled, "provider");
  t.same(await payout(misled, { towers: ["tower"] }), DUE);
});

t.test("CH15: the other party's tower locks nobody out, and a provider recovers like a client", async (t) => {
  const client = await restored({ towers: { provider: ["tower"] } });
  close(client, "client");
  t.same(await payout(client, { towers: ["tower"], gone: ["tower"] }), DUE);
  const provider = await restored({ towers: { provider: ["tower"] }, version: 1 }, { role: "provider" });
  close(provider, "client");
  await provider.run(["tower", "provider"], TERMS.periodMs + 4_000);
  t.same([provider.record, provider.gainOf("provider")], [undefined, [0n, 4n]]);
});

t.test("CH15: a tower gives the content also if the provider has sent the newest hash and withholds it", async (t) => {
  const gains = [];
  for (const towers of [{}, OWN]) {
    const fixture = await restored({ towers });
    fixture.submit("provider", fixture.proposals.at(-1));
    gains.push(await payout(fixture, {}));
  }
  t.same(gains, ["locked", DUE]);
});

/** What release 0.5.0 reads of a request to a tower. Its tower refuses any other type. */
function asReleased(fixture, role) {
  const { handle, tick } = fixture.up[role];
  const refusal = { type: "refused", reason: "malformed" };
  fixture.up[role] = { tick, handle: async ({ content: _, ...request }) => (request.type === "watch" ? handle(request) : refusal) };
}

t.test("CH15: of two towers, one that is behind, gone or of release 0.5.0 does no harm", async (t) => {
  const towers = { client: BOTH };
  const released = await restored({ towers }, { prepare: (fixture) => asReleased(fixture, "tower") });
  close(released, "provider");
  t.same(await payout(released, { towers: BOTH, gone: ["tower"] }), DUE);
  for (const order of [BOTH, BOTH.toReversed()]) {
    const fixture = await restored({ towers });
    fixture.disks.tower.clear();
    delete fixture.up.tower;
    await (await fixture.start("tower")).handle(watchesOf(fixture).find(({ version }) => version === 4));
    close(fixture, "provider");
    t.same(await payout(fixture, { towers: order, gone: BOTH }), DUE);
  }
});

t.test("CH15: a record or a party of release 0.5.0 is still defended, and gets its content with the next resume", async (t) => {
  for (const resumes of [false, true]) {
    const fixture = await Fixture.opened({}, { towers: OWN });
    asReleased(fixture, "tower");
    const backup = new Map(fixture.disks.client);
    t.has(await fixture.up.client.pay([0n, 4n]), { isWatched: true });
    const [[key, text]] = fixture.disks.tower;
    const { format, height, signed } = JSON.parse(text);
    t.same(Object.keys(signed), ["type", "channel", "version", "hash", "isFinal", "clientSignature", "providerSignature"]);
    fixture.disks.tower.set(key, JSON.stringify({ format, height, signed }));
    delete fixture.up.tower;
    await fixture.start("tower");
    if (resumes) {
      await fixture.up.client.resume();
      fixture.disks.client = backup;
      delete fixture.up.client;
    }
    close(fixture, "provider");
    t.same(await payout(fixture, { towers: ["tower"] }), DUE);
  }
});

t.test("CH15: neither a stranger nor the other party can take the place of a party's copy", async (t) => {
  const fixture = await restored({ towers: OWN });
  const [real, encrypted] = [watchesOf(fixture).at(-1), new Uint8Array(64)];
  const seed = fromHex([...fixture.disks.provider].find(([key]) => key.startsWith("session/"))[1]);
  const falseCopy = (party, byte) => {
    const signature = toHex(suite.signerOf(seed)(contentSigningBytes(real.hash, encrypted.fill(byte))));
    return { ...real, content: { party, encrypted: toHex(encrypted), signature } };
  };
  fixture.disks.tower.clear();
  const results = [];
  for (const request of [falseCopy("client", 1), falseCopy("provider", 1), falseCopy("provider", 2), real])
    results.push(await fixture.up.tower.handle(request));
  t.same(
    results.map(({ type, reason }) => reason ?? type),
    ["badSignature", "watching", "watching", "watching"],
  );
  close(fixture, "provider");
  t.same(await payout(fixture, { towers: ["tower"] }), DUE);
});

/** What `party` signs for a tower in place of the true content. */
function falseContentOf(fixture, party, hash) {
  const [, text] = [...fixture.disks[party]].find(([key]) => party === "client" || key.startsWith("session/"));
  const [seed, encrypted] = [fromHex(party === "client" ? JSON.parse(text).seed : text), new Uint8Array(64)];
  return { party, encrypted: toHex(encrypted), signature: toHex(suite.signerOf(seed)(contentSigningBytes(hash, encrypted))) };
}

t.test("CH17: a provider that keeps its signature from the client cannot lock a restored client out", async (t) => {
  for (const way of ["no content", "false content", "to the chain"]) {
    for (const paid of [0n, 1n]) {
      const fixture = await Fixture.opened({}, { towers: OWN });
      if (paid > 0n) await fixture.up.client.pay([0n, paid]);
      const backup = new Map(fixture.disks.client);
      const withheld = {};
      fixture.intercept = async (request, respond) => {
        const response = await respond();
        if (response?.type !== "signed") return response;
        Object.assign(withheld, { request, response });
      };
      await t.rejects(fixture.up.client.pay([0n, 4n - paid]), { reason: "unconfirmed" });
      const { request, response } = withheld;
      const hash = stateHashOf(request);
      const state = { channel: 1, version: request.version, hash, isFinal: false };
      const signatures = { clientSignature: request.signature, providerSignature: response.signature };
      const content = way === "false content" && { content: falseContentOf(fixture, "provider", hash) };
      fixture.disks.client = backup;
      for (const role of ["client", "provider"]) delete fixture.up[role];
      await (await fixture.start("client")).beginClose();
      if (way === "to the chain") fixture.submit("provider", withheld);
      else await fixture.up.tower.handle({ type: "watch", ...state, ...signatures, ...content });
      t.same(await payout(fixture, { towers: ["tower"], gone: way === "to the chain" ? [] : ["tower"] }), DUE, `${way}, after ${paid}`);
    }
  }
});

/** What happens at the client's tower before a restored client closes. */
const TOWER_STATES = {
  "is up": () => undefined,
  "is down until the period runs": (fixture) => delete fixture.up.tower,
  "has missed the proposals": (fixture) => {
    const [[key, text]] = fixture.disks.tower;
    fixture.disks.tower.set(key, JSON.stringify({ ...JSON.parse(text), proposed: [] }));
  },
};

t.test("CH18: a provider that signs any final state gains nothing when a restored client closes", async (t) => {
  for (const [name, change] of Object.entries(TOWER_STATES)) {
    for (let kept = 0; kept <= STEPS.length; kept++) {
      const fixture = await restored({ towers: OWN }, { kept });
      change(fixture);
      fixture.intercept = async (request) => {
        const signature = fixture.sign("provider", { ...request, hash: stateHashOf(request) });
        return { type: "signed", signature: toHex(signature) };
      };
      await (await fixture.start("client")).beginClose();
      t.equal(fixture.record === undefined, kept === STEPS.length && fixture.up.tower !== undefined, "is paid out at once");
      t.same(await payout(fixture, { towers: ["tower"] }), DUE, `the tower ${name}, ${kept} states kept`);
    }
  }
});

t.test("CH3: a restored provider that closes before it serves signs no old version again", async (t) => {
  const fixture = await restored({ towers: { provider: ["tower"] } }, { role: "provider", kept: 0 });
  close(fixture, "provider");
  const state = { type: "propose", channel: 1, version: 2, net: ZEROS, salt: ZEROS, isFinal: true, quote: null };
  const signature = toHex(fixture.sign("client", { ...state, hash: stateHashOf(state) }));
  t.has(await (await fixture.start("provider")).handle({ ...state, signature }), { reason: "closing" });
  await fixture.run(["tower", "provider"], TERMS.periodMs + 4_000);
  t.same([fixture.record, fixture.gainOf("provider")], [undefined, [0n, 4n]]);
});

t.test("CH16: a client's false copy does not keep the provider's off the chain", async (t) => {
  const fixture = await restored({ towers: { provider: ["tower"] } }, { role: "provider" });
  const real = watchesOf(fixture).at(-1);
  t.has(await fixture.up.tower.handle({ ...real, content: falseContentOf(fixture, "client", real.hash) }), { type: "watching" });
  close(fixture, "client");
  await fixture.run(["tower"], 2_000);
  delete fixture.up.tower;
  await fixture.run(["provider"], TERMS.periodMs + 4_000);
  t.same([fixture.record, fixture.gainOf("provider")], [undefined, [0n, 4n]]);
});

t.test("CH17: a tower refuses a proposal that is replayed with a higher version", async (t) => {
  const fixture = await restored({ towers: OWN });
  const { request } = fixture.wire.find((each) => each.request.type === "expect");
  t.has(await fixture.up.tower.handle({ ...request, version: 100 }), { reason: "badSignature" });
});

t.test("CH15: a tower holds neither amounts nor salt, and responds only for its newest hash", async (t) => {
  const fixture = await restored({});
  const [stored, { net, salt }] = [[...fixture.disks.tower.values()].join(), fixture.proposals.at(-1).request];
  for (const part of [net.slice(0, 32), net.slice(32), salt]) t.notOk(stored.includes(part));
  const { hash, content } = watchesOf(fixture).at(-1);
  const recall = async (fields) => (await fixture.up.tower.handle({ type: "recall", channel: 1, hash, ...fields })).copies;
  t.same([await recall(), await recall({ hash: ZEROS }), await recall({ channel: 2 })], [[content.encrypted], [], []]);
});

t.test("sharedSecretOf: two keys agree, a third gets another secret, and a key of small order or no point gets none", async (t) => {
  const [first, second, third] = [1, 2, 3].map((byte) => new Uint8Array(32).fill(byte));
  const secret = sharedSecretOf(first, suite.publicKeyOf(second));
  t.same(secret, sharedSecretOf(second, suite.publicKeyOf(first)));
  t.notSame(secret, sharedSecretOf(third, suite.publicKeyOf(second)));
  for (const byte of [0, 1, 2]) t.equal(sharedSecretOf(first, Uint8Array.of(byte, ...new Uint8Array(31))), undefined);
});
