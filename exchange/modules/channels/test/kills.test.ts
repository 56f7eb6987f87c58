/** The client, the provider and the tower are killed before and after each of their writes. Then either all go on, or the other party
 *  cheats with what it has seen on the wire. */

import t from "tap";
import { expectClientError } from "../client/errors.ts";
import { decodeNet } from "../crypto/channel_state.ts";
import { move, TERMS } from "../sim/ledger_chain.ts";
import { Fixture, survive } from "./fixture.ts";

t.setTimeout(120_000);

const STEPS = [
  (client) => client.pay([0n, 5n]),
  async (client) => client.accept(await client.quote({ asset: 0, amount: -3n })),
  (client) => client.pay([1n, 7n]),
];
const ROLES = ["client", "provider", "tower"];
const attempt = (working) => survive(working.catch((error) => void expectClientError(error)));
const negated = (amounts) => amounts.map((amount) => -amount);
const signedOf = (fixture) => fixture.proposals.filter(({ response }) => response?.type === "signed");

/** Runs the steps until one process is down. */
async function runUntilKilled(fixture) {
  const client = await fixture.offer();
  for (const step of [(each) => each.join(), ...STEPS]) if (ROLES.every((role) => fixture.up[role])) await attempt(step(client));
}

/** Without a record the client has signed nothing, and its account's key gets the deposit back. */
function closeWithoutRecord(fixture) {
  for (const name of ["channelClose", "channelCollect"]) move(fixture.ledger, "client", { name, input: { channel: 1 } });
}

/** Each returns the proposals at which the channel may be paid out. */
const ENDINGS = {
  async "all restart and close"(fixture) {
    for (const step of [(client) => client.resume(), (client) => client.beginClose(), (client) => client.beginClose()]) {
      for (const role of ROLES) await fixture.start(role);
      await attempt(step(fixture.up.client));
    }
    await fixture.run(["provider", "tower"], TERMS.periodMs + 4_000);
    await (await fixture.start("client")).follow({});
    return [fixture.proposals.at(-1)];
  },
  async "the provider closes with the oldest state"(fixture) {
    if (fixture.proposals.length > 0) fixture.submit("provider", fixture.proposals[0]);
    else move(fixture.ledger, "provider", { name: "channelClose", input: { channel: 1 } });
    // A trade that the provider has missed is on the chain already.
    const version = fixture.record.version % 2 === 1 ? fixture.record.version + 1 : fixture.held("client").firm?.version;
    const acknowledged = fixture.proposals.findLast(({ request }) => request.version === version);
    await (await fixture.start("client")).follow({});
    return [acknowledged ?? fixture.proposals[0]];
  },
  async "the provider closes with the newest proposal, and withholds its content"(fixture) {
    if (fixture.proposals.length > 0) fixture.submit("provider", fixture.proposals.at(-1));
    else move(fixture.ledger, "provider", { name: "channelClose", input: { channel: 1 } });
    await (await fixture.start("client")).follow({});
    return [fixture.proposals.at(-1)];
  },
  async "the client closes with version 0"(fixture) {
    move(fixture.ledger, "client", { name: "channelClose", input: { channel: 1 } });
    if (fixture.record.phase === "settled") closeWithoutRecord(fixture);
    await fixture.run(["provider"], TERMS.periodMs + 6_000);
    return [signedOf(fixture).at(-1), fixture.proposals.at(-1)];
  },
  async "the client closes with version 0, and only the tower is up"(fixture) {
    move(fixture.ledger, "client", { name: "channelClose", input: { channel: 1 } });
    const watched =
      fixture.wire.findLast(({ request, response }) => request.type === "watch" && response?.type === "watching")?.request.version ?? 0;
    await fixture.run(["tower"], TERMS.periodMs + 2_000);
    const winner = fixture.proposals.find(({ request }) => request.version >= Math.max(1, fixture.record.version));
    if (fixture.record.version < watched) return [];
    if (fixture.record.version === 0) return undefined;
    const { net, salt } = winner.request;
    move(fixture.ledger, "client", {
      name: "channelSettle",
      input: { channel: 1, net, salt: fixture.record.version % 2 ? "0".repeat(64) : salt },
    });
    closeWithoutRecord(fixture);
    return [winner];
  },
};

/** Returns what is wrong with a run. */
async function findError(kill, ending) {
  const fixture = new Fixture(kill);
  await runUntilKilled(fixture);
  let allowed = [undefined];
  if (fixture.held("client") === undefined) closeWithoutRecord(fixture);
  else allowed = await ending(fixture);
  if (fixture.unsynced.length > 0) return `${JSON.stringify(fixture.unsynced[0])} has left before its sync`;
  const salts = new Map(fixture.proposals.map(({ request }) => [request.version, request.salt]));
  if (fixture.proposals.some(({ request }) => salts.get(request.version) !== request.salt)) return "one version was signed twice";
  if (allowed === undefined) return undefined;
  if (fixture.record !== undefined) return `the channel is still ${fixture.record.phase}`;
  const gain = fixture.gainOf("provider");
  if (`${gain}` !== `${negated(fixture.gainOf("client"))}`) return "money is missing";
  const nets = allowed.map((proposal) => `${proposal ? decodeNet(proposal.request.net) : [0n, 0n]}`);
  return nets.includes(`${gain}`) ? undefined : `the provider has gained ${gain}, and not ${nets.join(" or ")}`;
}

const whole = new Fixture();
await runUntilKilled(whole);
const beforeClosing = { ...whole.writes };
await ENDINGS["all restart and close"](whole);

t.test("CH3: without a kill, the steps are paid out, and all three have written each state", async (t) => {
  t.same(whole.gainOf("provider"), [-2n, 42n]);
  t.same(whole.writes, { client: 9, provider: 7, tower: 9 });
});

for (const [at, [title, ending]] of Object.entries(ENDINGS).entries()) {
  t.test(`CH3, CH7, CH10: wherever a process is killed, nobody honest loses money when ${title}`, async (t) => {
    const errors = [];
    for (const role of ROLES)
      for (let write = 0; write < (at === 0 ? whole.writes : beforeClosing)[role]; write++)
        for (const when of ["before", "after"]) {
          const error = await findError({ role, write, when }, ending);
          if (error !== undefined) errors.push(`${role} killed ${when} write ${write}: ${error}`);
        }
    t.same(errors, []);
  });
}
