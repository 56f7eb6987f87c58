/** CH7 on real processes: a provider and its tower are killed, the client closes with an old state, and only the tower comes back within
 *  the period. CH15: the provider then comes back with a backup of its store, and must still get all. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import type { Client } from "../../../../../client/modules/client.ts";
import { CommandFailure, messageOf } from "../../../../../command/failure.ts";
import { commandLineOf, OWN_RUNTIME } from "../../../../../command/runtimes.ts";
import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import type { ModuleContext } from "../../../../../testnet/modules/module_testnet.ts";
import { assert } from "../../../../../types/assert.ts";
import { toHex } from "../../../../../types/bytes.ts";
import { chainOf, systemClock } from "../../client/adapters.ts";
import { closingMovesOf } from "../../client/dispute.ts";
import { expectClientError } from "../../client/errors.ts";
import { channels } from "../../client/index.ts";
import type { ChannelChain, ChannelMove } from "../../client/ports.ts";
import { type FirmState, recordsOf } from "../../client/records.ts";
import { nativeSuite } from "../../commands/services.ts";
import { openChannelStore } from "../../node/file_store.ts";

export interface StaleClose {
  readonly overruled: number;
  readonly errors: readonly string[];
  /** Why the dispute did not reach its end. */
  readonly unfinished?: string;
}

export interface StaleParties {
  readonly cheater: Client;
  readonly victim: FundedAccount;
  readonly tower: FundedAccount;
  readonly asset: number;
  readonly directory: string;
  readonly signal: AbortSignal;
}

type Start = (role: "victim" | "tower", ...args: readonly string[]) => Promise<{ readonly url: string; kill(): Promise<unknown> }>;

const [DEPOSIT, PAYMENT, PAYMENTS] = [1_000n, 100n, 5];
const [WAIT_MS_MAX, LOOK_MS] = [120_000, 250];
/** A process starts slowly on a busy machine, and the period is short. So the cheater leaves the tower this much dispute time after it. */
const TOWER_MS = 4_000;

/** Never rejects. */
export async function closeStale(parties: StaleParties, context: ModuleContext): Promise<StaleClose> {
  const children: ChildProcess[] = [];
  const killAll = (): void => {
    for (const child of children) child.kill("SIGKILL");
  };
  process.once("exit", killAll);
  parties.signal.addEventListener("abort", killAll);
  const start: Start = async (role, ...args) => {
    parties.signal.throwIfAborted();
    const nodes = context.targets().flatMap(({ rpc }, at) => [at === 0 ? "--node" : "--other-node", rpc]);
    const flags = [...nodes, "--port", "0", "--json", "--store", join(parties.directory, `${role}.sqlite`)];
    const line = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", ["channel", ...args, ...flags]);
    const env = { ...process.env, ...line.env, SEALSTONE_SEED: toHex(parties[role].seed) };
    // In a group of its own, since a terminal's SIGINT is for the testnet, which ends it.
    const child = spawn(line.command, line.args, { env, stdio: ["ignore", "pipe", "inherit"], detached: true });
    children.push(child);
    const closed = once(child, "close");
    const first = await Promise.race([once(createInterface({ input: child.stdout }), "line"), closed.then(() => undefined)]);
    if (first === undefined) throw new CommandFailure("crash", `the ${role} of channels:stale-close has ended at its start`);
    const kill = (): Promise<unknown> => (child.kill("SIGKILL") ? closed : Promise.resolve());
    return { ...(JSON.parse(first[0] as string) as { readonly url: string }), kill };
  };
  const store = openChannelStore(join(parties.directory, "cheater.sqlite"));
  try {
    return await cheat({ ...parties, store, start, say: context.say });
  } catch (error) {
    return { overruled: 0, errors: [], unfinished: messageOf(error) };
  } finally {
    process.off("exit", killAll);
    killAll();
    store.close();
  }
}

async function cheat(
  run: StaleParties & { readonly store: ReturnType<typeof openChannelStore>; readonly start: Start; say(text: string): void },
) {
  const { cheater, asset, store, start, signal } = run;
  const tower = await start("tower", "watch", "--anybody");
  const provider = await start("victim", "serve", `${asset}`, "--anybody", "--tower", tower.url);
  const chain = await chainOf(cheater);
  const opening = { provider: provider.url, deposit: { asset, units: DEPOSIT }, store, suite: nativeSuite };
  const channel = await cheater.use(channels).channels.open(opening);
  const { number } = channel;
  const states: FirmState[] = [];
  while (states.length < PAYMENTS) {
    await channel.pay({ asset, units: PAYMENT });
    states.push((await recordsOf({ store, chain }, "client").read(number)).value?.firm as FirmState);
  }
  channel.disconnect();
  const [old, newest] = [states[0], states.at(-1)] as [FirmState, FirmState];
  const towerStore = openChannelStore(join(run.directory, "tower.sqlite"));
  const towerVersion = async () => (await recordsOf({ store: towerStore, chain }, "tower").read(number)).value?.signed?.version;
  await until(signal, async () => (await towerVersion()) === newest.version).finally(() => towerStore.close());
  await Promise.all([provider.kill(), tower.kill()]);
  run.say(`a provider and its tower are killed, and channel ${number} is closed at version ${old.version} of ${newest.version}`);
  await sendUntilDone(chain, closingMovesOf(number, old), signal);
  const restarted = await start("tower", "watch", "--anybody");
  const [restartMs, { record: closing }] = [await chain.disputeMs(), await chain.prove(number, 0)];
  await until(signal, async () => (await chain.disputeMs()) >= Math.max(closing?.endsAtMs ?? 0, restartMs + TOWER_MS));
  const { net, salt } = old;
  const [result] = await sendUntilDone(chain, [{ name: "channelSettle", input: { channel: number, net, salt } }], signal);
  if (result !== "wrongState") return { overruled: 0, errors: [`settling channel ${number} at an old state gave "${result}"`] };
  run.say(`the tower has restarted and overruled it, and the provider comes back with a backup to collect`);
  await restoreVictim(run, { chain, number, firm: old });
  // CH16: where the chain has the content, the tower is gone too.
  if (await chain.takesContent()) await restarted.kill();
  await start("victim", "serve", `${asset}`, "--anybody", "--tower", restarted.url);
  // The cheater has the newest state too, and must not settle in the victim's place.
  await until(signal, async () => (await chain.prove(number, 0)).record?.phase !== "closing");
  const outcome = await channel.follow({ signal: AbortSignal.any([signal, AbortSignal.timeout(WAIT_MS_MAX)]) });
  const got = outcome?.provider[0]?.units;
  return { overruled: 1, errors: got === BigInt(PAYMENTS) * PAYMENT ? [] : [`the victim of channel ${number} has got ${got}`] };
}

/** Puts an earlier state into the provider's store. */
async function restoreVictim(
  { directory, victim }: StaleParties,
  { chain, number, firm }: { readonly chain: ChannelChain; readonly number: number; readonly firm: FirmState },
): Promise<void> {
  const store = openChannelStore(join(directory, "victim.sqlite"));
  try {
    const entry = await recordsOf({ store, chain: { ...chain, account: victim.account } }, "provider").read(number);
    assert(entry.value !== undefined, "the provider has stored the channel that it has signed for");
    await entry.replace({ ...entry.value, firm });
  } finally {
    store.close();
  }
}

/** The chain may stand meanwhile. */
async function until(signal: AbortSignal, isSo: () => Promise<boolean>): Promise<void> {
  for (const untilMs = Date.now() + WAIT_MS_MAX; !signal.aborted; await systemClock.sleep(LOOK_MS, signal)) {
    if ((await isSo().catch(expectClientError)) === true) return;
    if (Date.now() > untilMs)
      throw new CommandFailure("liveness", `channels:stale-close has made no progress for ${WAIT_MS_MAX / 1_000} s`);
  }
}

async function sendUntilDone(chain: ChannelChain, moves: readonly ChannelMove[], signal: AbortSignal): Promise<readonly string[]> {
  let results: readonly string[] = [];
  await until(signal, async () => {
    results = await chain.send(moves);
    return true;
  });
  return results;
}
