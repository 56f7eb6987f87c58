/** Writers on a simulated chain, also on real processes. They send bundles, open and sealed, of which some have a part that must fail. */

import { actorsFrom, clientsOf, type Done } from "../../../chaos/modules/clients.ts";
import type { WorkloadKeys } from "../../../chaos/modules/declared.ts";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import type { Actor } from "../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../chaos/workload/module_workload.ts";
import { ANYBODY, namespaces } from "../api.ts";
import { encodeParts } from "../wire/parts.ts";
import { BundleTally } from "./bundle_tally.ts";

export const PARAMETERS = { deposit: 100n };

/** Only the first writer may append to the last of them. */
const NAMES = ["alpha", "beta", "gamma"];
const PAUSE_US_MAX = 100_000;
const OPEN_MAX = 64;
/** A run in which followers have seen so many entries must also have lied to them. */
const ENTRIES_WITHOUT_LIE_MAX = 50;

export const writersOf = (keys: WorkloadKeys) => actorsFrom(keys, "writers' keys", 2) as readonly [Actor, Actor];

export function startNamespaceWorkload(context: WorkloadContext): ModuleWorkload {
  const writers = writersOf(context);
  const clients = clientsOf(context, namespaces, { actors: writers, openMax: OPEN_MAX, congestionFactor: 1_024, firstClient: 9_000 });
  const openers = clientsOf(context, namespaces, { firstClient: 9_000 });
  const { stream } = clients;
  const tally = new BundleTally();
  const readers = { liesTold: 0 };
  let isRead = false;

  /** It is repeated until a plan has activated the module. */
  function open(name: string, atUs: number): void {
    const slots = slotsOf(namespaces, "open", { name, writer: name === NAMES.at(-1) ? writers[0].account : ANYBODY });
    openers.send(writers[0], slots, atUs, ({ codes, atUs: doneUs }) => {
      if (codes[0] !== 0 && codes[0] !== namespaces.errors.nameTaken.code)
        clients.after(doneUs, PAUSE_US_MAX, (again) => open(name, again));
    });
  }

  function write(atUs: number): void {
    const actor = stream.pick(writers);
    const names = Array.from({ length: stream.pick([1, 2, 2, 3, 5]) }, () => (stream.chance(0.05) ? "unopened" : stream.pick(NAMES)));
    const { parts, noteResult } = tally.draw({ sender: actor.account, names, bytes: stream.pick([0, 40, 41, 100, 300]) });
    const slots = slotsOf(namespaces, "sequence", { parts: encodeParts(parts) });
    const onDone = ({ type, codes }: Done): void => {
      if (type === "final") noteResult({ isAppended: codes[0] === 0 });
    };
    if (!clients.canSeal || stream.chance(0.7)) clients.send(actor, slots, atUs, onDone);
    else clients.seal(actor, slots, atUs, onDone);
  }

  for (const name of NAMES) clients.after(0, PAUSE_US_MAX, (atUs) => open(name, atUs));
  clients.repeat(0, PAUSE_US_MAX, write);
  return {
    async readNodes(nodes) {
      isRead = true;
      await (await import("./readers.ts")).readUntilAborted(nodes, { names: NAMES, tally, readers });
    },
    outstanding() {
      if (!isRead) return [];
      const { missing, split } = tally;
      return missing + split === 0 ? [] : [`reading of namespaces (${missing} bundles are missing, ${split} are split)`];
    },
    untested: () => (readers.liesTold === 0 && tally.entries > ENTRIES_WITHOUT_LIE_MAX ? ["first lie of the lying node"] : []),
  };
}
