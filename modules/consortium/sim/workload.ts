/** The clients of a consortium. A founder invites the scenario's candidates. Members add and remove writers, and writers, strangers and
 *  former members try to send. Two members race for a new owner's key. The auditor's model says what each must get. */

import { lastingMemberOf } from "../../../chaos/modules/actors.ts";
import { actorsFrom, clientsOf } from "../../../chaos/modules/clients.ts";
import { signRequest } from "../../../chaos/modules/member_requests.ts";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { type Actor, actorOf, FEE_ASSET, validatorKeysOf } from "../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../chaos/workload/module_workload.ts";
import { operation } from "../../../chaos/workload/sending.ts";
import type { Outcome } from "../../../chaos/workload/simulated_client.ts";
import type { AccountId } from "../../../types/ids.ts";
import { changesOf, LATEST_REVISION } from "../../../types/revisions.ts";
import { consortium, writerConsentBytes } from "../api.ts";

const WRITERS = 4;
const OPEN_MAX = 64;
const PAUSE_US_MAX = 300_000;
const AGAIN_US = 200_000;
const RACE_PAUSE_US = 2_500_000;

export function startConsortiumWorkload(context: WorkloadContext): ModuleWorkload {
  const { scenario, ed25519, workload } = context;
  const owners = validatorKeysOf(scenario).map((key) => actorOf(ed25519, key));
  const founders = owners.slice(0, scenario.members?.seats);
  const writers = actorsFrom(context, "consortium writers", WRITERS);
  const clients = clientsOf(context, consortium, { openMax: OPEN_MAX, neverExpires: true });
  const { stream } = clients;

  function invite(account: AccountId, atUs: number): void {
    clients.send(owners[lastingMemberOf(scenario)] as Actor, slotsOf(consortium, "invite", { account }), atUs, (done) => {
      if (done.codes[0] !== 0) invite(account, done.atUs + AGAIN_US);
    });
  }

  function act(atUs: number): void {
    const [founder, writer] = [stream.pick(founders), stream.pick(writers)];
    const { account } = writer;
    const consent = writer.sign(writerConsentBytes((stream.chance(0.8) ? founder : stream.pick(owners)).account));
    const [sender, slots] = stream.pick([
      [founder, slotsOf(consortium, "addWriter", { account, consent })],
      [founder, slotsOf(consortium, "addWriter", { account, consent })],
      [founder, slotsOf(consortium, "removeWriter", { account })],
      [founder, [operation("openAccount", { account, asset: FEE_ASSET })]],
      [writer, slotsOf(consortium, "removeWriter", { account })],
      [writer, slotsOf(consortium, "invite", { account })],
    ] as const);
    const { nonce } = sender;
    clients.send(sender, slots, atUs, (done) => {
      // Unused nonces would add up, until all further ones are beyond the window.
      if (done.type === "refused" && sender === writer && sender.nonce === nonce + 1) sender.nonce = nonce;
    });
  }

  /** OG3: another member claims the key before and after it has become the founder's writer. Each step waits for the one before. */
  function race(heir: Actor, [founder, claimant]: readonly [Actor, Actor], atUs: number): void {
    const { account } = heir;
    const consent = heir.sign(writerConsentBytes(founder.account));
    function offer(owner: Actor, fromUs: number, next?: (atUs: number) => void): void {
      const signed = signRequest(context, owner, { type: "owner", owner: account });
      const onDone = (outcome: Outcome) => next && clients.at(outcome.atUs, next);
      workload.simulatedClient.send({ client: clients.numberOf(owner), ...signed, onDone }, fromUs);
    }
    const offerBoth = (fromUs: number) => offer(founder, fromUs, (offeredUs) => offer(claimant, offeredUs));
    offer(claimant, atUs, (claimedUs) =>
      clients.send(founder, slotsOf(consortium, "addWriter", { account, consent }), claimedUs, (done) => {
        if (done.type === "final") clients.at(done.atUs, offerBoth);
      }),
    );
  }

  const joining = scenario.members?.changes.filter(({ type }) => type === "join") ?? [];
  for (const { validator } of joining) workload.simulatedClient.later(0, () => invite((owners[validator] as Actor).account, 0));
  if ((scenario.modules?.perSecond ?? 0) === 0) return {};
  clients.repeat(0, PAUSE_US_MAX, act);
  // Before that change, an offer would hand the member over at once.
  if (!changesOf(scenario.revision ?? LATEST_REVISION).ownersAccept) return {};
  for (const [turn, heir] of actorsFrom(context, "consortium heirs", founders.length).entries()) {
    const pair = [founders[turn], founders[(turn + 1) % founders.length]] as [Actor, Actor];
    clients.at(turn * RACE_PAUSE_US, (atUs) => race(heir, pair, atUs));
  }
  return {};
}
