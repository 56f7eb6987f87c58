/** The clients of a consortium. A founder invites the scenario's candidates. Members add and remove writers, and writers, strangers and
 *  former members try to send. The auditor's model says what each must get. */

import { lastingMemberOf } from "../../../chaos/modules/actors.ts";
import { actorsFrom, clientsOf } from "../../../chaos/modules/clients.ts";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { type Actor, actorOf, FEE_ASSET, validatorKeysOf } from "../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../chaos/workload/module_workload.ts";
import { operation } from "../../../chaos/workload/sending.ts";
import type { AccountId } from "../../../types/ids.ts";
import { consortium, writerConsentBytes } from "../api.ts";

const WRITERS = 4;
const OPEN_MAX = 64;
const PAUSE_US_MAX = 300_000;
const AGAIN_US = 200_000;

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

  const joining = scenario.members?.changes.filter(({ type }) => type === "join") ?? [];
  for (const { validator } of joining) workload.simulatedClient.later(0, () => invite((owners[validator] as Actor).account, 0));
  if ((scenario.modules?.perSecond ?? 0) > 0) clients.repeat(0, PAUSE_US_MAX, act);
  return {};
}
