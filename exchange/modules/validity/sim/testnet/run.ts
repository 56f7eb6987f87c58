/** Private transfers on a testnet, in rounds of one proof. It knows every amount, and at the end compares each owner's money with what
 *  its own sums give (ZK13). */

import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createClient } from "../../../../../client/modules/client.ts";
import { messageOf } from "../../../../../command/failure.ts";
import { pause } from "../../../../../command/pause.ts";
import { createEd25519Signer } from "../../../../../crypto/ed25519_sodium.ts";
import { loadBlsBackend } from "../../../../../node/machine/bls_backend.ts";
import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import { checkBooks, describeMoney, isHeld } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { quantileOf, readValue } from "../../../../../testnet/modules/senders.ts";
import { operatorOf } from "../../../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { validity, validityV1 } from "../../api.ts";
import { privateTransfers } from "../../client/index.ts";
import { groupOf, groupsOf } from "../../wire/groups.ts";
import type { Shape, ShapeName } from "../../wire/shapes.ts";
import { SHAPES } from "../../wire/shapes.ts";
import { type OperatorProcess, startOperatorProcess } from "./operator_process.ts";

export interface PrivateSettings {
  /** In each proof. */
  readonly transfers: number;
  readonly shape: ShapeName;
  readonly killsOperator: boolean;
}

export interface ValiditySummary {
  /** Settled. */
  readonly transfers: number;
  readonly proofs: number;
  /** The median. */
  readonly proveMs: number | null;
  /** Owners who have left without the operator. */
  readonly exits: number;
  /** Those of them who have published their view keys. */
  readonly keysShown: number;
  /** Each owner has what the settled transfers give, in the rollup or after an exit, and the escrow is the sum of what is left. */
  readonly conserved: boolean;
}

interface Owner {
  readonly client: ReturnType<typeof clientOf>;
  readonly id: number;
  /** Its private and public money together, by our sums. */
  units: bigint;
}

interface Run {
  readonly context: ModuleContext;
  readonly settings: PrivateSettings;
  readonly rollup: number;
  readonly owners: readonly Owner[];
  readonly operator: OperatorProcess;
  readonly totals: {
    transfers: number;
    proofs: number;
    exits: number;
    keysShown: number;
    transactions: number;
    readonly proveMs: number[];
  };
}

const ASSET = FEE_ASSET + 1;
const ENTERING_MAX = 4;
const [DEPOSIT, AMOUNT_MAX] = [10n ** 10n, 10 ** 6];
const [DEADLINE_MS, TIMES_KEPT] = [120_000, 1_000];
/** Long enough for all owners of a round to hand in their transfer batches. */
const GATHER_MS = { small: 500, full: 8_000 };
/** A proof takes all cores for seconds. */
const LIGHT_PAUSE_MS = 300_000;
const { suite: bls } = await loadBlsBackend();

function clientOf({ targets }: ModuleContext, { account: id, seed }: FundedAccount, first = 0) {
  const urls = targets().map(({ rpc }) => rpc);
  const url = urls.map((_, at) => urls[(first + at) % urls.length] as string);
  const options = {
    url,
    bls,
    account: { id, sign: createEd25519Signer(seed) },
    deadlineMs: DEADLINE_MS,
    requestDeadlineMs: DEADLINE_MS / 4,
  };
  return createClient(options).use(privateTransfers);
}

export async function startPrivateTransfers(settings: PrivateSettings, context: ModuleContext): Promise<ModuleRun> {
  const [signer, ...accounts] = context.accounts as [FundedAccount, ...FundedAccount[]];
  const venue = clientOf(context, operatorOf(context.files));
  const findOwn = async () => (await venue.private.rollups()).findLast((each) => each.operator === signer.account && !each.isRetired);
  // On a resumed network, the earlier run's owners may have left or not.
  const earlier = await findOwn();
  if (earlier !== undefined) await venue.private.retire({ rollup: earlier.rollup });
  await venue.private.create({ asset: ASSET, operator: signer.account, shape: settings.shape });
  const [rollup, directory] = [(await findOwn())?.rollup ?? 0, mkdtempSync(join(tmpdir(), "sealstone-operator-"))];
  const words = { rollup, data: directory, node: context.targets()[0]?.rpc, gather: `${GATHER_MS[settings.shape]}ms` };
  const operator = startOperatorProcess(
    signer.seed,
    Object.entries(words).map(([name, value]) => `--${name}=${value}`),
  );
  const cleanUp = () => operator.end("SIGTERM").then(() => rmSync(directory, { recursive: true, force: true }));
  try {
    context.say(`an operator compiles the circuit in the ${settings.shape} shape`);
    await operator.next("serving");
    const owners: Owner[] = [];
    // All at once would stall this process, which also measures finality.
    for (let from = 0; from < accounts.length; from += ENTERING_MAX) {
      const clients = accounts.slice(from, from + ENTERING_MAX).map((account, at) => clientOf(context, account, at));
      owners.push(...(await Promise.all(clients.map((client) => enter(client, rollup)))));
    }
    await operator.next("ready");
    const totals = { transfers: 0, proofs: 0, exits: 0, keysShown: 0, transactions: 2 + owners.length, proveMs: [] };
    return keepPaying({ context, settings, rollup, owners, operator, totals }, cleanUp);
  } catch (error) {
    await cleanUp();
    throw error;
  }
}

async function enter(client: Owner["client"], rollup: number): Promise<Owner> {
  const { units } = await client.balance({ asset: ASSET });
  return { client, units, id: (await client.private.deposit({ rollup, amount: DEPOSIT })).id };
}

/** A measured run ends its round, so it has at least one proof. */
function keepPaying(run: Run, cleanUp: () => Promise<void>): ModuleRun {
  const { context, settings, totals } = run;
  const stopping = new AbortController();
  const isStopped = (): boolean => stopping.signal.aborted;
  /** `stop` waits for exits that have begun, and reports what has kept them from beginning. */
  let isAwaited = context.isMeasured;
  async function pay(): Promise<void> {
    do {
      await playRound(run);
      if (context.isLight === true && !settings.killsOperator) await pause(LIGHT_PAUSE_MS, stopping.signal);
    } while (!isStopped() && !settings.killsOperator);
    isAwaited ||= settings.killsOperator;
    if (settings.killsOperator) await killAndExit(run);
  }
  const paying = pay().then(
    () => undefined,
    (error: unknown) => {
      if (!isStopped()) context.say(`the private transfers have stopped: ${messageOf(error)}`);
      isAwaited ||= settings.killsOperator;
      return { error };
    },
  );
  context.say(`${run.owners.length} owners make ${settings.transfers} private transfers for each proof`);
  return {
    openTransactions: () => totals.transactions,
    async stop() {
      if (isStopped()) return;
      stopping.abort();
      const failure = isAwaited ? await paying : undefined;
      await cleanUp();
      if (failure !== undefined) throw failure.error;
    },
    conclude: () => summarize(run),
  };
}

/** The other owners whom one transfer batch of the payer may name together (ZK20). Anybody can open an account on a testnet, so the
 *  owners' ids may have gaps, and lie in more groups than a proof has places for. */
export function payeesOf<Payee extends { readonly id: number }>(shape: Shape, payer: Payee, owners: readonly Payee[]): Payee[] {
  const ownGroup = groupOf(shape, payer.id);
  const ids = owners.map(({ id }) => id);
  const otherGroups = groupsOf(shape, ids).filter((group) => group !== ownGroup);
  const groups = [ownGroup, ...otherGroups.slice(0, shape.places / shape.groupSize - 1)];
  return owners.filter((owner) => owner !== payer && groups.includes(groupOf(shape, owner.id)));
}

/** Returns a function that books the transfers. */
async function handIn({ settings, owners, rollup }: Run): Promise<() => void> {
  const shape = SHAPES[settings.shape];
  const size = shape.transfers;
  const sheets = owners.slice(0, Math.ceil(settings.transfers / size)).map((payer, at) => {
    const payees = payeesOf(shape, payer, owners);
    const draw = () => ({ payee: payees[randomInt(payees.length)] as Owner, amount: BigInt(randomInt(1, AMOUNT_MAX)) });
    return { payer, transfers: Array.from({ length: Math.min(size, settings.transfers - at * size) }, draw) };
  });
  const sending = sheets.map(({ payer, transfers }) =>
    payer.client.private.pay({ rollup, transfers: transfers.map(({ payee, amount }) => ({ to: payee.id, amount })), waitMs: 0 }),
  );
  await Promise.all(sending);
  return () => {
    for (const { payer, transfers } of sheets) {
      for (const { payee, amount } of transfers) {
        payer.units -= amount;
        payee.units += amount;
      }
    }
  };
}

async function playRound(run: Run): Promise<void> {
  const { totals, operator, settings } = run;
  const book = await handIn(run);
  for (const goal = totals.transfers + settings.transfers; totals.transfers < goal;) {
    const event = await operator.next("settled");
    totals.transfers += event.transfers;
    totals.proofs++;
    totals.transactions++;
    totals.proveMs[(totals.proofs - 1) % TIMES_KEPT] = event.proveMs;
  }
  book();
}

async function killAndExit(run: Run): Promise<void> {
  const { context, operator, owners, rollup, totals } = run;
  const killing = operator.next("proving").then(() => operator.end("SIGKILL"));
  // An owner who is late finds the operator gone.
  await Promise.all([killing, Promise.allSettled([handIn(run)])]);
  context.say("the operator is killed while it proves; every owner exits");
  const exits = await Promise.all(owners.map(({ client }) => client.private.exit({ rollup, wait: true })));
  totals.exits = exits.filter(({ stage }) => stage === "exited").length;
  totals.keysShown = exits.filter(({ showsKey }) => showsKey).length;
}

async function summarize(run: Run): Promise<ModuleReport> {
  const { transfers, proofs, exits, keysShown, proveMs } = run.totals;
  const check = await checkBooks({ name: "validity.conserved", count: run.owners.length, unit: "owners" }, () => findError(run));
  const summary: ValiditySummary = { transfers, proofs, proveMs: quantileOf(proveMs, 0.5), exits, keysShown, conserved: isHeld(check) };
  const text = `${transfers} transfers in ${proofs} proofs of ${summary.proveMs} ms, ${exits} exits, ${describeMoney(check)}`;
  return { summary, text, checks: [check] };
}

export async function findError({ context, owners, rollup, totals }: Run): Promise<string | undefined> {
  const minHeight = context.finalHeight();
  // A resumed network may have version 1.
  const api = (await owners[0]?.client.private.rollups())?.[0]?.version === 1 ? validityV1 : validity;
  const held = await Promise.all(
    owners.map(async ({ client, id, units }) => {
      const record = readValue(await client.use(api).validity.rollups.get({ rollup }, { minHeight }));
      const inside = totals.exits > 0 ? 0n : (await client.private.balance({ rollup })).units;
      return { id, units, inside, escrow: record?.escrow, owned: inside + (await client.balance({ asset: ASSET })).units };
    }),
  );
  const wrong = held.find(({ owned, units }) => owned !== units);
  if (wrong !== undefined) return `owner ${wrong.id} has ${wrong.owned} units, and the settled transfers give ${wrong.units}`;
  const sum = held.reduce((all, { inside }) => all + inside, 0n);
  const other = held.find(({ escrow }) => escrow !== sum);
  return other && `the escrow has ${other.escrow} units, and the owners have ${sum} in the rollup`;
}
