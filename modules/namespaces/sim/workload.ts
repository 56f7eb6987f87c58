/** Writers on a simulated chain, also on real processes. They send bundles, open and sealed, of which some have a part that must fail. */

import type { WorkloadKeys } from "../../../simulator/modules/declared.ts";
import { namesModule } from "../../../simulator/modules/named.ts";
import { slotsOf } from "../../../simulator/modules/slots.ts";
import { createStream } from "../../../simulator/trace/streams.ts";
import { type Actor, actorOf, feeOf } from "../../../simulator/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../simulator/workload/module_workload.ts";
import { sealOperations } from "../../../simulator/workload/sealed_workload.ts";
import { compose } from "../../../simulator/workload/sending.ts";
import type { Outcome } from "../../../simulator/workload/simulated_client.ts";
import { ANYBODY, namespaces } from "../api.ts";
import { encodeParts } from "../wire/parts.ts";
import { BundleTally } from "./bundle_tally.ts";

export const PARAMETERS = { deposit: 100n };

/** Only the first writer may append to the last of them. */
const NAMES = ["alpha", "beta", "gamma"];
/** Above the numbers of all other clients. */
const FIRST_CLIENT = 9_000;
const PAUSE_US_MAX = 100_000;
const OPEN_MAX = 64;
/** A run in which followers have seen so many entries must also have lied to them. */
const ENTRIES_WITHOUT_LIE_MAX = 50;

export function writersOf({ scenario, ed25519 }: WorkloadKeys): readonly [Actor, Actor] {
  const stream = createStream(scenario.seed, "writers' keys");
  return [actorOf(ed25519, stream.bytes(32)), actorOf(ed25519, stream.bytes(32))];
}

export function startNamespaceWorkload(context: WorkloadContext): ModuleWorkload {
  const { scenario, workload, sealed, endsAtUs } = context;
  const { simulatedClient } = workload;
  const stream = createStream(scenario.seed, "namespaces");
  const writers = writersOf(context);
  const tally = new BundleTally();
  const readers = { liesTold: 0 };
  // With congestion fees, the fixed fee is soon too low.
  const offerFactor = namesModule(scenario, "fees") ? 1_024 : 1;
  let isRead = false;

  function later(afterUs: number, act: (atUs: number) => void): void {
    const atUs = afterUs + stream.between(1, PAUSE_US_MAX);
    if (atUs < endsAtUs()) simulatedClient.later(atUs, () => act(atUs));
  }

  /** It is repeated until a plan has activated the module. */
  function open(name: string, atUs: number): void {
    const slots = slotsOf(namespaces, "open", { name, writer: name === NAMES.at(-1) ? writers[0].account : ANYBODY });
    const onDone = (done: Outcome): void => {
      if (done.type !== "final" || ![0, namespaces.errors.nameTaken.code].includes(done.operationCodes[0] ?? -1))
        later(done.atUs, (again) => open(name, again));
    };
    simulatedClient.send({ client: FIRST_CLIENT, ...compose(workload, writers[0], slots), onDone }, atUs);
  }

  function write(atUs: number): void {
    later(atUs, write);
    if (simulatedClient.openCount >= OPEN_MAX) return;
    const actor = stream.pick(writers);
    const names = Array.from({ length: stream.pick([1, 2, 2, 3, 5]) }, () => (stream.chance(0.05) ? "unopened" : stream.pick(NAMES)));
    const { parts, noteResult } = tally.draw({ sender: actor.account, names, bytes: stream.pick([0, 40, 41, 100, 300]) });
    const slots = slotsOf(namespaces, "sequence", { parts: encodeParts(parts) });
    const client = FIRST_CLIENT + writers.indexOf(actor);
    const onDone = (done: Outcome): void => {
      if (done.type === "final") noteResult({ isAppended: done.operationCodes[0] === 0 });
    };
    const fee = offerFactor * feeOf(workload.gasOf(slots));
    if (sealed?.key === undefined || stream.chance(0.7))
      simulatedClient.send({ client, ...compose(workload, actor, slots, { feeMax: BigInt(fee) }), onDone }, atUs);
    else sealOperations(sealed, slots, { client, actor, fee, atUs, validator: simulatedClient.pickValidator(atUs) }, onDone);
  }

  for (const name of NAMES) later(0, (atUs) => open(name, atUs));
  later(0, write);
  return {
    async readNodes(nodes) {
      isRead = true;
      await (await import("./readers.ts")).readUntilAborted(nodes, { names: NAMES, tally, readers });
    },
    outstanding() {
      if (!isRead) return [];
      const { missing, split, entries } = tally;
      return [
        ...(missing + split === 0 ? [] : [`reading of namespaces (${missing} bundles are missing, ${split} are split)`]),
        ...(readers.liesTold === 0 && entries > ENTRIES_WITHOUT_LIE_MAX ? ["first lie of the lying node"] : []),
      ];
    },
  };
}
