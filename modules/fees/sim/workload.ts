/** Spam on a simulated chain with moving prices. For the first third of the run it is ten times the target. Then it falls below the
 *  target, so that prices fall while offers of all heights keep arriving. The scenario's other clients offer the floors. */

import { actorsFrom, clientsOf, LATE } from "../../../chaos/modules/clients.ts";
import { choicesOf, isCombined, type WorkloadKeys } from "../../../chaos/modules/declared.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { type Actor, FEE_ASSET, feeOf, WORKLOAD_FEES } from "../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../chaos/workload/module_workload.ts";
import { sealOperations } from "../../../chaos/workload/sealed_workload.ts";
import { operation } from "../../../chaos/workload/sending.ts";
import type { Outcome } from "../../../chaos/workload/simulated_client.ts";
import { Height } from "../../../types/ids.ts";
import { encodeMarketOperation } from "../../../types/markets/market_operation.ts";
import { fees } from "../api.ts";
import { parametersFrom } from "../parameters.ts";

const TARGET = 20;
export const PARAMETERS = { ...parametersFrom(WORKLOAD_FEES), transactionTarget: TARGET, gasTarget: 2 * TARGET };

/** CM1: the clients of all modules together raise prices, but leave them below what those clients offer. */
export const combinedParametersOf = ({ scenario }: WorkloadKeys) =>
  isCombined(scenario) ? { ...PARAMETERS, transactionTarget: 8 * TARGET, gasTarget: 100_000 } : undefined;

const SPAMMERS = 8;
const FLOOD_FACTOR = 10;
/** Transactions without an outcome, beyond which the spammers wait. */
const OPEN_MAX = 128;
const FLOORS = [1, 2, 8, 64, 64, 64];
const USELESS_CANCEL = encodeMarketOperation({ type: "cancel", subaccount: 0, market: 1, id: 1, openSize: 0 });

export const hasFees = ({ modules }: Scenario): boolean => choicesOf(modules).some(({ name }) => name === fees.name);

/** The first seals, the second sends cancels of no order, and the others only open transfers. */
export const spammersOf = (keys: WorkloadKeys): readonly Actor[] => actorsFrom(keys, "keys of the priced spam", SPAMMERS);

export function startSpam(context: WorkloadContext): ModuleWorkload {
  const { scenario, workload, sealed } = context;
  const { simulatedClient } = workload;
  const spammers = spammersOf(context);
  const clients = clientsOf(context, fees, { actors: spammers, openMax: OPEN_MAX, firstClient: 13_000, streamName: "priced spam" });
  const { stream } = clients;
  const floodEndsAtUs = isCombined(scenario) ? 0 : (1_000 * scenario.phases.faultsMs) / 3;
  /** FE17: by spammer, the nonces of transactions that were refused, which it signs again. */
  const refused = spammers.map((): number[] => []);

  function send(atUs: number): void {
    const index = stream.below(SPAMMERS);
    const [actor, nonces] = [spammers[index] as Actor, refused[index] as number[]];
    const client = clients.numberOf(actor);
    const payment = operation("transfer", { asset: FEE_ASSET, account: stream.pick(spammers).account, amount: 1n });
    const operations = index === 1 ? [USELESS_CANCEL] : Array.from({ length: stream.between(1, 3) }, () => payment);
    const fee = stream.pick(FLOORS) * feeOf(workload.gasOf(operations));
    if (index === 0 && sealed?.key !== undefined)
      return sealOperations(sealed, operations, { client, actor, fee, atUs, validator: simulatedClient.pickValidator(atUs) });
    const nonce = nonces.shift() ?? actor.nonce++;
    // A version that was refused may have run all the same, so the next one must not have the same bytes.
    const expiryHeight = Height.of(LATE + atUs);
    const onDone = (outcome: Outcome): void => {
      if (outcome.type === "refused" && outcome.code === "feeTooLow") nonces.push(nonce);
    };
    simulatedClient.send({ client, ...clients.compose(actor, operations, { nonce, feeMax: BigInt(fee), expiryHeight }), onDone }, atUs);
  }

  function schedule(afterUs: number): void {
    const perSecond = afterUs < floodEndsAtUs ? FLOOD_FACTOR * TARGET : TARGET / 4;
    clients.after(afterUs, 2_000_000 / perSecond, (atUs) => {
      schedule(atUs);
      if (clients.hasRoom) send(atUs);
    });
  }

  schedule(0);
  return {};
}
