/** OR29: runs a vault in a rollup on a testnet. The sequencer is a process of its own, and the verifier replays every call. At the end all
 *  users withdraw, and each must get what the receipts have added up to. */

import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { pause } from "../../../../../client/events.ts";
import type { Client } from "../../../../../client/modules/client.ts";
import { CommandFailure } from "../../../../../command/failure.ts";
import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import { checkBooks, describeMoney, isHeld } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, eventsSince, readValue, type Senders } from "../../../../../testnet/modules/senders.ts";
import { runningMs } from "../../../../../testnet/processes/running_time.ts";
import { exampleCode } from "../../../programs/examples/index.ts";
import { rollups } from "../../api.ts";
import { rollup as extension } from "../../client/index.ts";
import { NodeChain } from "../../commands/chain.ts";
import { type OpenReplica, openReplica } from "../../commands/services.ts";
import { nonceOf } from "../../crypto/keys.ts";
import { type RollupEvent, repeatRounds } from "../../node/offchain/chain.ts";
import { Exit } from "../../node/offchain/exit.ts";
import { Verifier } from "../../node/offchain/verifier.ts";
import { ROLLUP_DEFAULTS } from "../../wire/terms.ts";
import { FalseClaimant } from "./false_claimant.ts";
import { type DisputeOutcomes, findExitError, outcomesOf } from "./outcomes.ts";
import { SequencerProcess } from "./sequencer_process.ts";
import { FUEL, type RollupSettings, TIMES } from "./settings.ts";
import { DEPOSIT, User } from "./users.ts";

export interface RollupRunSummary {
  /** The users' calls that the verifier has replayed, and their rate until the last of them was. */
  readonly calls: number;
  readonly callsPerSecond: number;
  /** The steps under the final root, which include deposits and withdrawals. */
  readonly final: number;
  /** The false claimant's claims, without those of the testnet's random load. */
  readonly refuted: number;
  /** The longest time from a false claim to its removal, and the most steps that one has covered. */
  readonly refutedMsMax: number;
  readonly refutedStepsMax: number;
  readonly restarts: number;
  /** Users who got their money without the sequencer. */
  readonly forcedExits: number;
  /** Every call with a receipt has run once, each user was paid what the model says, the escrow is empty, all false claims were refuted,
   *  and no honest party has lost a dispute. */
  readonly conserved: boolean;
}

const KILL_EVERY_MS = 5_000;
const DRAIN_MS_MAX = 20_000;
/** The sequencer and the verifier each read the chain 100 times in a period. */
const LIGHT_PERIOD_MS = 20_000;
const EXITS_MS_MAX = 180_000;

export async function startRollup(settings: RollupSettings, context: ModuleContext): Promise<ModuleRun> {
  const [operator, watcher, , ...funded] = context.accounts as [FundedAccount, FundedAccount, FundedAccount, ...FundedAccount[]];
  const [senders, asset] = [createSenders(context), context.files.genesis.assets[1]?.asset ?? 0];
  const fuelPerSecond = Math.max(ROLLUP_DEFAULTS.fuelPerSecond, 4 * FUEL * settings.calls);
  const terms = { ...TIMES, ...(context.isLight === true && { periodMs: LIGHT_PERIOD_MS }), code: exampleCode("vault"), fuelPerSecond };
  const { rollup } = await senders.clientOf(operator).use(extension).rollup.create(terms, { sealed: false, prove: false });
  const deposit = { rollup, asset, amount: DEPOSIT, fuel: FUEL, method: "deposit", input: new Uint8Array() };
  const depositors = funded.map((account) => senders.clientOf(account).use(rollups));
  const [urls, directory] = [context.targets().map(({ rpc }) => rpc), mkdtempSync(join(context.files.directory, "rollup-"))];
  const claims = settings.falseSteps > 0 ? 0 : 4;
  const sequencer = new SequencerProcess({ rollup, urls, seed: operator.seed, directory: join(directory, "sequencer"), claims });
  try {
    await Promise.all([
      sequencer.start(),
      ...depositors.map((client) => senders.require(client, [client.rollups.operations.send(deposit)])),
    ]);
    const replica = await openReplica({ rollup, url: urls, seed: watcher.seed, directory: join(directory, "verifier") });
    context.say(`${funded.length} users make ${settings.calls} calls a second in rollup ${rollup}, whose sequencer is at ${sequencer.url}`);
    return new RollupRun({ settings, context, senders, sequencer, replica, funded, asset });
  } catch (error) {
    await sequencer.kill();
    throw error;
  }
}

interface Parts {
  readonly settings: RollupSettings;
  readonly context: ModuleContext;
  readonly senders: Senders;
  readonly sequencer: SequencerProcess;
  readonly replica: OpenReplica;
  readonly funded: readonly FundedAccount[];
  readonly asset: number;
}

class RollupRun implements ModuleRun {
  readonly #parts: Parts;
  readonly #users: readonly User[];
  readonly #liar: FalseClaimant | undefined;
  readonly #liarsClient: Client;
  readonly #deadline = new AbortController();
  readonly #fromMs = runningMs();
  readonly #stopPlayers: () => Promise<void>;
  #stopping: Promise<void> | undefined;
  #rate = { calls: 0, callsPerSecond: 0 };
  #restarts = 0;
  #hasWithdrawn = false;
  #lastError = "none";

  constructor(parts: Parts) {
    const { settings, context, senders, sequencer, replica, funded } = parts;
    this.#parts = parts;
    const sequenced = { scope: replica.follower.replica.machine, sequencer, deadline: this.#deadline.signal };
    const users = funded.map((account) => new User(account, sequenced));
    this.#users = users;
    this.#liarsClient = senders.clientOf(context.accounts[2] as FundedAccount);
    if (settings.hasFalseClaims) this.#liar = new FalseClaimant(this.#chainOf(this.#liarsClient), replica, settings.falseSteps);
    for (const user of users) {
      const others = users.filter((other) => other !== user);
      senders.own(user.move(others, settings.calls / users.length, AbortSignal.any([senders.signal])));
    }
    if (settings.killsSequencer) senders.own(this.#keepKilling());
    this.#stopPlayers = this.#play([]).stop;
  }

  /** Those of the sequencer's process are not known, so the count is too low. */
  openTransactions(): number {
    return this.#parts.senders.executed;
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async conclude(): Promise<ModuleReport> {
    const { senders, replica, funded, asset } = this.#parts;
    const clients = funded.map((account) => senders.clientOf(account));
    const before = await Promise.all(clients.map((client) => balanceOf(client, asset)));
    const exits = this.#users.map((user, at) => {
      const chain = this.#chainOf(clients[at] as Client);
      return new Exit({ ...replica, chain, report: this.#report }, this.#hasWithdrawn ? undefined : user.withdrawal);
    });
    const players = this.#play(exits);
    const isDone = await until(() => players.isDone() && this.#liar?.isInvolved !== true, EXITS_MS_MAX);
    await players.stop().finally(() => replica.close());
    if (!isDone) throw new CommandFailure("liveness", `the rollup's users have not got out; the last error: ${this.#lastError}`);
    const readState = async () => {
      // Each client has sent its own exit, and reads no earlier state.
      const ends = clients.map((client) => client.use(rollups).rollups.stateOf({ rollup: replica.follower.replica.machine.rollup }));
      const states = (await Promise.all(ends)).map((read) => readValue(read));
      return states.toSorted((left, right) => (right?.exits ?? 0) - (left?.exits ?? 0))[0];
    };
    const { refutations = [] } = this.#liar ?? {};
    const { tree } = replica.follower.replica.last;
    const [state, disputes] = [await readState(), await this.#readDisputes()];
    const check = await checkBooks({ name: "rollups.conserved", count: clients.length, unit: "users" }, async () => {
      const after = await Promise.all(clients.map((client) => balanceOf(client, asset)));
      const users = this.#users.map(({ account, nonce, failed, units }, at) => {
        return { hasRunOnce: failed === 0 && nonceOf(tree, account) === nonce, due: units, paid: (after[at] ?? 0n) - (before[at] ?? 0n) };
      });
      const escrow = (await readState())?.escrows.find((each) => each.asset === asset)?.held;
      return findExitError({ users, escrow, disputes, isLate: this.#deadline.signal.aborted });
    });
    const summary: RollupRunSummary = {
      ...this.#rate,
      final: state?.finalSteps ?? 0,
      refuted: disputes.refuted,
      refutedMsMax: Math.max(0, ...refutations.map(({ ms }) => ms)),
      refutedStepsMax: Math.max(0, ...refutations.map(({ steps }) => steps)),
      restarts: this.#restarts,
      forcedExits: this.#hasWithdrawn ? 0 : exits.filter(({ result }) => result.paid.length > 0).length,
      conserved: isHeld(check),
    };
    const others = (state?.refuted ?? 0) - disputes.refuted;
    const notes = others > 0 ? [`${others} other claims refuted`] : [];
    return { field: "rollup", summary, text: [textOf(summary), ...notes, describeMoney(check)].join("; "), checks: [check] };
  }

  /** The claimant misses a claim whose transaction gave no result, so the chain's events count them. Its node has seen the last one end. */
  async #readDisputes(): Promise<DisputeOutcomes> {
    const [{ context, replica }, { events }] = [this.#parts, this.#liarsClient.use(rollups).rollups];
    const { rollup } = replica.follower.replica.machine;
    const [claimed, resolved] = [await eventsSince(events.claimed, 0), await eventsSince(events.resolved, 0)];
    return outcomesOf({
      claimed: claimed.map(({ fields }) => fields).filter((each) => each.rollup === rollup),
      resolved: resolved.map(({ fields }) => fields).filter((each) => each.rollup === rollup),
      parties: context.accounts.map(({ account }) => account),
      liar: this.#liarsClient.account as string,
      sequencer: replica.record.sequencer,
    });
  }

  readonly #report = (event: RollupEvent): void => {
    if (event.type === "error") this.#lastError = event.message;
  };

  #chainOf(client: Client): NodeChain {
    const { replica } = this.#parts;
    return new NodeChain([client], replica.follower.replica.machine.rollup, replica.ending.signal);
  }

  /** One loop has all that advances the follower, and one the false claimant. */
  #play(exits: readonly Exit[]) {
    const { replica } = this.#parts;
    const [ending, left, liar] = [new AbortController(), new Set(exits), this.#liar];
    const [verifier, how] = [
      new Verifier({ ...replica, report: this.#report }),
      { ...replica, report: this.#report, signal: ending.signal },
    ];
    const verify = async (): Promise<number> => {
      const { pauseMs } = await verifier.round({ claimsMax: 0, forces: false });
      for (const exit of left) if ((await exit.round()) === undefined) left.delete(exit);
      return pauseMs;
    };
    const loops = Promise.all([repeatRounds(how, verify), liar && repeatRounds(how, () => liar.round())]);
    let hasFailed = false;
    loops.catch(() => {
      hasFailed = true;
    });
    const stop = async (): Promise<void> => {
      ending.abort();
      await loops;
    };
    return { stop, isDone: () => hasFailed || left.size === 0 };
  }

  async #keepKilling(): Promise<void> {
    const { senders, sequencer } = this.#parts;
    for (await pause(KILL_EVERY_MS / 2, senders.signal); !senders.signal.aborted; await pause(KILL_EVERY_MS, senders.signal)) {
      await sequencer.kill();
      await sequencer.start();
      this.#restarts++;
    }
  }

  /** Waits until the verifier has replayed all calls with receipts. Unless the sequencer is to be killed, the users then withdraw there. */
  async #stop(): Promise<void> {
    const [{ settings, context, senders, sequencer, replica }, users] = [this.#parts, this.#users];
    const replayedOf = ({ account }: User): number => nonceOf(replica.follower.replica.last.tree, account);
    const isOver = (): boolean => this.#deadline.signal.aborted || sequencer.failure !== undefined || context.targets().length === 0;
    const drain = () => until(() => isOver() || users.every((user) => replayedOf(user) === user.nonce), DRAIN_MS_MAX);
    const timer = setTimeout(() => this.#deadline.abort(), DRAIN_MS_MAX);
    // Its first claim may still come, since a slow machine may have had no batch for it so far.
    if (this.#liar !== undefined) this.#liar.claimsMax = 1;
    try {
      await senders.stop();
      await drain();
      const calls = users.reduce((sum, user) => sum + replayedOf(user), 0);
      this.#rate = { calls, callsPerSecond: Math.round((1_000 * calls) / (runningMs() - this.#fromMs)) };
      if (context.isMeasured && !settings.killsSequencer && !isOver()) {
        await Promise.all(users.map((user) => user.call([user.withdrawal])));
        this.#hasWithdrawn = await drain();
      }
      // Its next round sees all steps, and says whether it has claimed them.
      if (this.#liar !== undefined) this.#liar.isInvolved = true;
      // Nobody moves between here and `conclude`, while the clocks would run.
      if (context.isMeasured) await until(() => isOver() || this.#liar?.isInvolved !== true, DRAIN_MS_MAX);
    } finally {
      clearTimeout(timer);
      await sequencer.kill();
      // The follower opens its files again if the run is concluded.
      await this.#stopPlayers().finally(() => replica.close());
    }
    if (sequencer.failure !== undefined) throw sequencer.failure;
  }
}

const balanceOf = async (client: Client, asset: number): Promise<bigint | undefined> =>
  (await client.read((rpc) => rpc.account({ account: client.account as User["account"], asset }, { nonces: 0 }))).available;

async function until(isSo: () => boolean, limitMs: number): Promise<boolean> {
  for (const endMs = runningMs() + limitMs; !isSo(); await pause(25, undefined)) if (runningMs() > endMs) return false;
  return true;
}

function textOf({ calls, callsPerSecond, final, refuted, refutedMsMax, refutedStepsMax, forcedExits }: RollupRunSummary): string {
  const slowest = refuted === 0 ? "" : ` (up to ${refutedStepsMax} steps, within ${refutedMsMax} ms)`;
  const outcome = `${refuted} false claims refuted${slowest}, ${forcedExits} forced exits`;
  return `${calls} calls (${callsPerSecond} a second), ${final} steps final, ${outcome}`;
}
