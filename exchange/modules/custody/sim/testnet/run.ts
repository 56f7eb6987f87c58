/** Custody on a testnet. The witnesses, the relayer and the watcher are the real ones, and run in the testnet's own process. */

import { createClient } from "../../../../../client/modules/client.ts";
import { ClientError } from "../../../../../client/modules/errors.ts";
import { CommandFailure } from "../../../../../command/failure.ts";
import { pause } from "../../../../../command/pause.ts";
import { createEd25519Signer, ed25519PublicKeyOf } from "../../../../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../../../../crypto/hashes.ts";
import { loadBlsBackend } from "../../../../../node/machine/bls_backend.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { assert } from "../../../../../types/assert.ts";
import { toHex } from "../../../../../types/bytes.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import type { CustodyParameters } from "../../api.ts";
import { ask, type EvmProvider } from "../../client/contract.ts";
import { custody } from "../../client/index.ts";
import { startAnvil } from "../../commands/evm/anvil.ts";
import { createRelayer } from "../../commands/evm/relayer.ts";
import { eachOf, runService } from "../../commands/evm/service.ts";
import { createWatcher } from "../../commands/evm/watcher.ts";
import { createWitness } from "../../commands/evm/witness.ts";
import { AMOUNT_LIMIT } from "../../wire/terms.ts";
import { type ClientOf, type Customers, prepareCustomers } from "./customers.ts";
import { DEPOSIT_MIN, deployEvmSide, type EvmSide } from "./evm_side.ts";
import { parametersIn, testnetSigner, testnetWitnesses } from "./genesis.ts";

export interface CustodySettings {
  readonly customers: number;
  /** Of anvil; 0 for any free one. */
  readonly port: number;
}

const INTERVAL_MS = 1_000;
const ETHER_PRICE = "3000";
const LOOK_MS = 200;
const FUNDING_MS_MAX = 180_000;
/** In whole units. The faucet pays from a balance, since only the module issues the asset. */
const FAUCET_FUNDS = 10n ** 10n;
/** On an overloaded machine a proof may take longer than the short delay of a testnet, which must not pause the contract. */
const PROOFS_MS_MAX = 60_000;

export async function startCustody(settings: CustodySettings, context: ModuleContext): Promise<ModuleRun> {
  const { files, targets, say } = context;
  const parameters = parametersIn(files.genesis);
  assert(parameters !== undefined, "genesis has custody");
  const { suite: bls } = await loadBlsBackend();
  const clientOf: ClientOf = (seed, url = targets().map(({ rpc }) => rpc)) => {
    const account = seed && { id: toHex<AccountId>(ed25519PublicKeyOf(seed)), sign: createEd25519Signer(seed) };
    return createClient({ url, account, bls, chainId: chainIdOf(files.genesis), checkpoint: "genesis" }).use(custody);
  };
  say("starting anvil, and deploying the custody contract");
  const anvil = await startAnvil(settings);
  const { evm } = anvil;
  const stopping = new AbortController();
  const programs = { evm, clientOf, context, signal: stopping.signal, witnessStops: 0 };
  let running: Promise<PromiseSettledResult<void>[]> = Promise.resolve([]);
  async function end(): Promise<void> {
    stopping.abort();
    const results = await running;
    await anvil.stop();
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }
  let side: EvmSide;
  let customers: Customers | undefined;
  try {
    side = await deployEvmSide(anvil, parameters);
    const deposits = depositsOf(context, parameters);
    await side.deposit(deposits);
    if (settings.customers > 0) customers = await prepareCustomers(settings.customers, { side, evm, clientOf, context });
    await ask(evm, "anvil_mine", "0x2");
    await ask(evm, "evm_setIntervalMining", 1);
    running = Promise.allSettled(runPrograms(programs));
    await untilCredited(deposits, parameters, programs);
    customers?.start();
  } catch (error) {
    await end();
    throw error;
  }
  let stopped: Promise<ModuleReport | undefined> | undefined;
  const stop = () => (stopped ??= Promise.resolve(customers?.finish(() => programs.witnessStops)).finally(end));
  const { unlock: _, deposit: __, blacklist: ___, ...access } = side;
  return {
    custody: access,
    // No load runs beside it, from whose count these would have to be told apart.
    openTransactions: () => 0,
    // Only the first call reports a failure, so that the testnet's shutdown goes on.
    stop: async () => void (await (stopped === undefined ? stop() : Promise.allSettled([stopped]))),
    conclude: async () => (await stop()) ?? { summary: undefined, text: "" },
  };
}

interface Programs {
  readonly evm: EvmProvider;
  readonly clientOf: ClientOf;
  readonly context: ModuleContext;
  readonly signal: AbortSignal;
  witnessStops: number;
}

function runPrograms(programs: Programs): readonly Promise<void>[] {
  const { evm, clientOf, context, signal } = programs;
  const common = { evm, custody: clientOf(undefined).custody, log: () => undefined };
  const services = [
    createRelayer({ ...common, signer: testnetSigner("relayer"), retryMs: 5 * INTERVAL_MS }),
    createWatcher({ ...common, signer: testnetSigner("watcher"), proofsMsMax: PROOFS_MS_MAX, graceMs: PROOFS_MS_MAX }),
  ];
  const witnesses = testnetWitnesses(context.files.genesis).map(async ({ seed, validator, ...keys }) => {
    const witnessAt = (urls?: readonly string[]) =>
      createWitness({ ...common, ...keys, etherPrice: ETHER_PRICE, custody: clientOf(seed, urls).custody });
    // An independent witness outlives every validator, as the watcher does, and asks any node.
    if (validator === undefined) return runService(witnessAt(), { signal, intervalMs: INTERVAL_MS });
    const rpcOf = () => context.targets().find((each) => each.validator === validator)?.rpc;
    // Any other knows only its own validator. It dies with it, and a new one starts when that is back.
    for (const own = AbortSignal.any([signal]); !own.aborted; await pause(LOOK_MS, own)) {
      const rpc = rpcOf();
      if (rpc === undefined) continue;
      const dying = new AbortController();
      const timer = setInterval(() => rpcOf() === rpc || dying.abort(), LOOK_MS);
      await runService(witnessAt([rpc]), { signal: AbortSignal.any([own, dying.signal]), intervalMs: INTERVAL_MS }).finally(() =>
        clearInterval(timer),
      );
      if (!own.aborted) programs.witnessStops++;
    }
  });
  return [...witnesses, ...services.map((service) => runService(service, { signal, intervalMs: INTERVAL_MS }))];
}

/** What genesis would have given, within the bounds of a deposit. */
function depositsOf({ files: { deferred = [], issuer } }: ModuleContext, { decimals }: CustodyParameters) {
  const one = 10n ** BigInt(decimals);
  const bounded = (amount: bigint): bigint =>
    amount < DEPOSIT_MIN * one ? DEPOSIT_MIN * one : amount < AMOUNT_LIMIT ? amount : AMOUNT_LIMIT - 1n;
  const all = [{ account: issuer.account, amount: FAUCET_FUNDS * one }, ...deferred];
  return all.map(({ account, amount }) => ({ account, amount: bounded(amount) }));
}

async function untilCredited(
  deposits: readonly { readonly account: string }[],
  { asset }: CustodyParameters,
  { clientOf, context, signal }: Programs,
): Promise<void> {
  const { files, say, nowMs, targets } = context;
  const untilMs = nowMs() + FUNDING_MS_MAX;
  say(`waiting for the witnesses to credit ${deposits.length} deposits`);
  for (const { rpc } of targets()) {
    const client = clientOf(undefined, [rpc]).custody;
    const countOf = (): Promise<number> =>
      client.status().then(
        ({ count }) => count,
        (error: unknown) => (error instanceof ClientError ? 0 : Promise.reject(error)),
      );
    while ((await countOf()) < deposits.length) {
      if (nowMs() > untilMs) throw new CommandFailure("liveness", `the first deposits were not credited in ${FUNDING_MS_MAX / 1_000} s`);
      await context.pause(LOOK_MS);
    }
  }
  // CU4: only a deposit in the fee asset opens its account.
  if (asset === files.genesis.parameters.feeAsset) return;
  const opener = clientOf(files.issuer.seed).custody;
  const accounts = [...new Set(deposits.map(({ account }) => account))];
  await eachOf(accounts, signal, async (account) => void (await opener.retry({ account, sealed: false, prove: false })));
}
