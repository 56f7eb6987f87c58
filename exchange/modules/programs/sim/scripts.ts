/** CM6: programs among other modules. One trades perpetuals until the guards stop it, and a keeper tries to evict another. */

import { type Script, type ScriptContext, send, waitFor } from "../../../../chaos/combined/script.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { FEE_ASSET, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import { evict } from "../../../../modules/rent/sim/slots.ts";
import { asciiBytes, concatBytes } from "../../../../types/bytes.ts";
import { encodeMarketOperation, type MarketOperation } from "../../../../types/markets/market_operation.ts";
import { encodePayload } from "../../../../types/modules/layout.ts";
import { operationToSsz, operationType } from "../../../../types/transactions/transaction.ts";
import { margin } from "../../margin/api.ts";
import { contractOf } from "../../margin/sim/scripts.ts";
import { opening, UNIT } from "../../margin/sim/workload.ts";
import { programs } from "../api.ts";
import { codeHashOf, programIdOf } from "../crypto/program_ids.ts";
import { callOf, creationOf } from "./operations.ts";
import { scriptCode, steps } from "./script.ts";
import { callersOf } from "./workload.ts";

const TRADER = "trader";
const asset = SECOND_ASSET;

export const scripts = (context: ScriptContext): readonly Script[] => [
  ...(namesModule(context.scenario, margin.name) ? [trade(context)] : []),
  ...(namesModule(context.scenario, "rent") ? [tryToEvict(context)] : []),
];

const operate = (operation: MarketOperation): Uint8Array =>
  steps.operate(0, operationType.serialize(operationToSsz(encodeMarketOperation(operation))));

/** VM10: every topic, for subaccount 0. */
function questionsOf(market: number): readonly Uint8Array[] {
  const [subaccount, numberOf] = [new Uint8Array(2), (value: number) => Uint8Array.of(value, 0, 0, 0)];
  const within = (value: number): Uint8Array => concatBytes([subaccount, numberOf(value)]);
  const inputs = [asciiBytes("ETH/USD"), subaccount, numberOf(market), within(asset), numberOf(asset), within(market)];
  return inputs.map((input, at) => steps.query(at + 1, input));
}

/** The program buys through the book and into an ask far above the mark, which loses more than a tenth of its margin (X68). */
function* trade(context: ScriptContext): Script {
  const [{ ledger }, [caller, seller]] = [context, context.actors];
  const [code, grains, { deposit }] = [scriptCode(), 16_000 * UNIT, margin.operations];
  const terms = { fuel: 2_000_000, asset: FEE_ASSET, amount: 1_000_000n };
  const run = (...given: readonly Uint8Array[]) => send(caller, callOf(TRADER, { ...terms, input: concatBytes(given) }));
  const market = yield* waitFor((each) => contractOf(each, 2));
  yield* waitFor((each) => rowsOf(each, programs, "codes").some(({ hash }) => hash === codeHashOf(code)));
  yield send(seller, opening(0, 1_000_000));
  yield send(callersOf(context)[0], creationOf(TRADER, code, { asset, amount: BigInt(grains) }));
  yield run(
    operate({ type: "subaccountOpen", subaccount: 0 }),
    steps.operate(256 * margin.id + deposit.number, encodePayload(deposit, { subaccount: 0, asset, grains })),
  );
  const markOf = (): number => rowsOf(ledger(), margin, "marks").find((row) => row.market === market)?.mark as number;
  yield* waitFor(() => markOf() > 0);
  const order = { type: "place", subaccount: 0, market, size: 1_000, price: Math.round(1.04 * markOf()), tillMs: 0, id: 1 } as const;
  yield send(seller, encodeMarketOperation({ ...order, side: "sell", mode: "limit" }));
  yield run(operate({ ...order, side: "buy", mode: "immediateOrCancel" }));
  const questions = questionsOf(market);
  // An event has only the results of a call's first three steps.
  yield run(...questions.slice(0, 3));
  yield run(...questions.slice(3));
  yield send(seller, encodeMarketOperation({ type: "cancelAll", subaccount: 0, market, sides: "both" }));
}

/** CS2: it never succeeds, so it is repeated to the end. */
function* tryToEvict({ actors: [keeper] }: ScriptContext): Script {
  yield send(keeper, evict([{ account: programIdOf("first"), asset: FEE_ASSET }]));
}
