/** CH10: a seeded dispute between the real parties. One is honest, has a tower, and is restored from a backup of any age. The other
 *  cheats with the states that both have signed, and is then gone. The check looks only at the honest party's balances. */

import { postedOf } from "../../../../chaos/modules/posted.ts";
import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import { expectClientError } from "../client/errors.ts";
import type { ChannelLink } from "../client/ports.ts";
import { createTower } from "../client/tower.ts";
import { stateHashOf } from "../crypto/channel_state.ts";
import { CONTENT_BYTES, contentSigningBytes } from "../crypto/encrypted_content.ts";
import { type Party, providerRequest, response, towerRequest, type WatchRequest } from "../wire/messages.ts";
import { FUNDS, move, TERMS } from "./ledger_chain.ts";
import { CHANNEL, linkOf, Parties, STEP_MS, sessionSeedOf, suite } from "./parties.ts";

interface Run {
  readonly parties: Parties;
  readonly stream: Stream;
  readonly honest: Party;
  readonly tower: ChannelLink;
}

type SignedState = Omit<WatchRequest, "type" | "content">;

interface Payments {
  readonly states: readonly SignedState[];
  /** What the client has paid in all: as the honest party has seen it confirmed, and as the client has signed. */
  readonly totals: readonly bigint[];
}

/** So many seeds from 1 on are one case of a mutation run. */
export const DISPUTE_SEEDS = 16;

/** Describes the violation, if there is one. */
export async function runDispute(seed: number): Promise<string | undefined> {
  const [parties, stream] = [new Parties(), createStream(seed, "channel dispute")];
  const honest = seed % 2 === 1 ? "client" : "provider";
  let hasAnswered = false;
  const service = await createTower({
    ...parties.portsOf("tower"),
    onEvent(event) {
      hasAnswered ||= event.type === "overruled";
    },
  });
  // CH16: a tower may be gone once it has answered.
  const tower = linkOf((message) => (hasAnswered ? Promise.resolve(undefined) : service.handle(message)));
  const run: Run = { parties, stream, honest, tower };
  const { states, totals } = await pay(run);
  await cheat(run, states);
  for (let passedMs = 0; passedMs <= TERMS.periodMs; passedMs += STEP_MS) {
    parties.pass(STEP_MS);
    if (!hasAnswered) await service.tick();
  }
  await collect(run);
  const { ledger } = parties;
  const [first, second] = [TERMS.asset0, TERMS.asset1].map((asset) => postedOf(ledger.ledger, ledger.account(honest), asset) - FUNDS);
  const due = totals.map((total) => (honest === "client" ? -total : total));
  if (first === 0n && due.some((each) => each === second)) return undefined;
  return `CH10: in dispute ${seed} the restored ${honest} gains ${first} and ${second}, instead of 0 and ${due.join(" or ")}`;
}

/** A cheating provider may keep its last signature from the client. Afterwards the honest party has its backup. */
async function pay({ parties, stream, honest, tower }: Run): Promise<Payments> {
  const amounts = Array.from({ length: stream.between(1, 3) }, () => BigInt(stream.between(1, 100)));
  const kept = stream.between(0, amounts.length);
  const withheldAt = honest === "client" && stream.chance(0.7) ? amounts.length - 1 : undefined;
  const towersOf = (party: Party): ChannelLink[] => (party === honest ? [tower] : []);
  const states = new Map<number, SignedState>();
  let isWithholding = false;
  await parties.offer();
  const provider = await parties.startProvider(towersOf("provider"));
  const link = linkOf(async (message) => {
    const json = await provider.handle(message);
    const [sent, got] = [providerRequest.read(message), response.read(json)];
    if (sent?.type !== "propose" || got?.type !== "signed") return json;
    const { version, isFinal } = sent;
    const signatures = { clientSignature: sent.signature, providerSignature: got.signature };
    states.set(version, { channel: CHANNEL, version, hash: stateHashOf(sent), isFinal, ...signatures });
    return isWithholding ? undefined : json;
  });
  const client = await parties.startClient(link, towersOf("client"));
  await client.join();
  let [backup, confirmed, signed] = [new Map(parties.disks[honest]), 0n, 0n];
  for (const [at, amount] of amounts.entries()) {
    isWithholding = at === withheldAt;
    signed += amount;
    const paying = client.pay([0n, amount]);
    await (isWithholding ? paying.catch(expectClientError) : paying);
    if (!isWithholding) confirmed = signed;
    if (at < kept) backup = new Map(parties.disks[honest]);
  }
  parties.disks[honest] = backup;
  return { states: [...states.values()], totals: [...new Set([confirmed, signed])] };
}

/** The cheater may give the tower the newest state, with false content or none. Then it closes with any state. */
async function cheat({ parties: { ledger }, stream, honest, tower }: Run, states: readonly SignedState[]): Promise<void> {
  const party: Party = honest === "client" ? "provider" : "client";
  const [newest, encrypted] = [states.at(-1) as SignedState, stream.bytes(CONTENT_BYTES)];
  const content = { party, encrypted, signature: suite.signerOf(sessionSeedOf(party))(contentSigningBytes(newest.hash, encrypted)) };
  if (stream.chance(0.8))
    await tower.request(towerRequest.write({ type: "watch", ...newest, ...(stream.chance(0.7) && { content }) }), STEP_MS);
  if (stream.chance(0.5)) move(ledger, party, { name: "channelClose", input: { channel: CHANNEL } });
  else move(ledger, party, { name: "channelSubmit", input: stream.pick(states) });
}

async function collect({ parties, honest, tower }: Run): Promise<void> {
  if (honest === "provider") {
    const provider = await parties.startProvider([tower]);
    for (let round = 0; round < 3; round++) {
      parties.pass(STEP_MS);
      await provider.tick();
    }
    return;
  }
  const nobody = linkOf(() => Promise.resolve(undefined));
  await (await parties.startClient(nobody, [tower])).follow({ wait: false }).catch(expectClientError);
}
