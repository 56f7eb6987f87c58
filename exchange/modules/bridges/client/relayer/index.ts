/** BR10: the relayer. It keeps no state, so any number may run, and each may be stopped at any time. It needs no trust: the chains verify
 *  all that it sends. */

import type { Client } from "../../../../../client/modules/client.ts";
import { checkKeys, inputError, orThrow, show } from "../../../../../client/modules/errors.ts";
import { createBoundedMap } from "../../../../../types/collections/bounded_map.ts";
import { bridges as api } from "../../api.ts";
import { endOf, READ } from "../end.ts";
import { type Direction, type RelayerEvent, repeat } from "./events.ts";
import { relayAll } from "./relays.ts";
import { createWatcher } from "./watcher.ts";

/** What `startRelayer` takes. */
export interface RelayerOptions {
  /** A client of each chain, with an account that pays the fees there. */
  readonly ends: readonly [Client, Client];
  /** Default: all bridges between the two chains, also those that open later. */
  readonly bridge?: string | undefined;
  /** Waits so long before each relay, and drops it if another relayer has done the work. That saves fees: in a standby, or by larger
   *  batches. Default: 0. */
  readonly delayMs?: number | undefined;
  readonly onEvent?: ((event: RelayerEvent) => void) | undefined;
}

/** A running relayer. It waits out nodes that are down, and reports that through `onEvent`. */
export interface Relayer {
  /** Ends all requests. A relay that has been submitted may still run. */
  stop(): Promise<void>;
  /** Resolves after `stop`. It rejects if `onEvent` throws, or with ClientError "badInput" if both ends are on one chain. */
  readonly stopped: Promise<void>;
}

const SEARCH_MS = { unmet: 250, met: 2_000 } as const;
const KNOWN_HEADERS_MAX = 4_096;
const DELAY_MS_MAX = 600_000;

/** Relays both ways between two chains, follows their validator sets, has claims paid, and freezes an end that has accepted a fork. */
export function startRelayer(options: RelayerOptions): Relayer {
  const { ends, bridge: wanted, delayMs = 0, onEvent } = checked(options);
  const ending = new AbortController();
  const { signal } = ending;
  const tasks: Promise<void>[] = [];
  const served = new Set<string>();
  const errors: unknown[] = [];
  const own = (task: Promise<void>): Promise<void> =>
    task.catch((error: unknown) => {
      errors.push(error);
      ending.abort();
    });

  function serve(bridge: string, end: 0 | 1): void {
    const [target, source] = [endOf(ends[end], bridge), endOf(ends[end === 0 ? 1 : 0], bridge)];
    const knownHeaders = createBoundedMap<string, true>(KNOWN_HEADERS_MAX);
    const direction: Direction = {
      source,
      target,
      delayMs,
      signal,
      knownHeaders,
      report: (update) => onEvent?.({ ...update, bridge, end }),
    };
    const watch = createWatcher(direction);
    tasks.push(own(relayAll(direction)), own(repeat(direction, () => watch(Date.now()))));
  }

  function search(end: 0 | 1): Promise<void> {
    const [client, other] = [ends[end], ends[end === 0 ? 1 : 0]];
    return repeat({ signal, report: (update) => onEvent?.({ ...update, bridge: "", end }) }, async () => {
      const found = orThrow(await client.use(api).bridges.status({}, { signal }), READ).value?.bridges ?? [];
      const [{ chainId }, peer] = [await client.chain(), await other.chain().catch(() => undefined)];
      if (chainId === peer?.chainId) await own(Promise.reject(inputError(`Both ends are nodes of one chain, ${chainId}.`)));
      for (const { bridge, peerChain } of found) {
        if (peerChain !== peer?.chainId || bridge !== (wanted ?? bridge) || served.has(`${end} ${bridge}`)) continue;
        const theirs = await other.use(api).bridges.bridges.get({ bridge }, { signal });
        if (!theirs.ok || theirs.value?.peerChain !== chainId) continue;
        served.add(`${end} ${bridge}`);
        serve(bridge, end);
      }
      return served.size < 2 ? SEARCH_MS.unmet : SEARCH_MS.met;
    });
  }

  const ended = Promise.all([own(search(0)), own(search(1))]).then(() => Promise.all(tasks));
  const stopped = ended.then(() => (errors.length === 0 ? undefined : Promise.reject(errors[0])));
  return {
    stopped,
    stop() {
      ending.abort();
      return stopped;
    },
  };
}

function checked(options: RelayerOptions): RelayerOptions {
  checkKeys(options, ["ends", "bridge", "delayMs", "onEvent"], "startRelayer({ ends: [home, peer] })");
  const { ends, bridge, delayMs = 0 } = options;
  if (!Array.isArray(ends) || ends.length !== 2 || ends.some((client) => client?.account === undefined))
    throw inputError("`ends` are two clients, each with an `account` that pays the fees on its chain.");
  if (bridge !== undefined) endOf(ends[0], bridge);
  if (!(Number.isInteger(delayMs) && delayMs >= 0 && delayMs <= DELAY_MS_MAX))
    throw inputError(`\`delayMs\` is a whole number from 0 to ${DELAY_MS_MAX}, not ${show(delayMs)}.`);
  return options;
}
