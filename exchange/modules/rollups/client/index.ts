/** `createClient(…).use(rollup)`: creates optimistic rollups, and uses them. The methods throw ClientError. What needs a replica, such as an
 *  exit without the sequencer, is in `sealstone/rollups`. */

import "../../../../client/codecs.ts";

import { describeUnits } from "../../../../client/modules/assets.ts";
import type { Client, ClientExtension } from "../../../../client/modules/client.ts";
import { ClientError, checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { OperationOptions, ReadOptions, Receipt } from "../../../../client/modules/interface.ts";
import { plannedParametersOf } from "../../../../client/modules/planned_parameters.ts";
import { chainOf } from "../../../../client/modules/reads.ts";
import { idOf, type Session } from "../../../../client/modules/session.ts";
import { checkIsOpen, type OpenOption } from "../../../client/open_accounts.ts";
import { program } from "../../programs/client/index.ts";
import { rollups as api } from "../api.ts";
import { ROLLUP_DEFAULTS, ROLLUP_LISTED_MAX } from "../wire/terms.ts";
import { Connection, INBOX_FUEL, proveTerms, type Rollup, type RollupConnectOptions } from "./connection.ts";
import { amountOf, describe, fuelOf, inputOf, numberOf, READ_ROLLUP, type RollupArguments } from "./input.ts";
import { detailsOf, type RollupDetails, type RollupSummary, summaryOf } from "./views.ts";

export type { RollupPayments } from "./collect.ts";
export type { RollupCallOptions, RollupOutput, RollupReceipt, RollupSendOptions } from "./connection.ts";
export type { RollupClaimView } from "./views.ts";
export type { Rollup, RollupArguments, RollupConnectOptions, RollupDetails, RollupSummary };

/** The terms of a rollup. None can be changed later. */
export interface NewRollup extends OpenOption {
  /** WebAssembly, which is uploaded unless the chain has it, or the hash of code that it has. */
  readonly code: Uint8Array | string;
  /** The account that may post calls. Default: the client's. */
  readonly sequencer?: string | undefined;
  /** What a claim locks, as a decimal of the fee asset. Default: the chain's minimum, which a client that proves terms (CL60) takes
   *  only from the genesis. */
  readonly bond?: string | undefined;
  /** How long a claim can be disputed. Default: an hour. */
  readonly periodMs?: number | undefined;
  /** How long the sequencer may leave an inbox entry waiting. Default: ten minutes. */
  readonly forceMs?: number | undefined;
  /** Default: 100 million. */
  readonly fuelPerSecond?: number | undefined;
  /** For the method `init`. */
  readonly args?: RollupArguments | undefined;
  readonly fuel?: number | undefined;
}

/** What `use(rollup)` adds to a client. */
export interface RollupClient {
  create(terms: NewRollup, options?: OperationOptions): Promise<Receipt & { readonly rollup: number }>;
  /** Makes no request. */
  connect(rollup: number, options?: RollupConnectOptions): Rollup;
  /** A client that proves terms (CL60) proves those of the rollup. The rest is one node's word. Undefined if there is no such rollup. */
  show(rollup: number, options?: ReadOptions): Promise<RollupDetails | undefined>;
  /** As one node reports them. */
  list(options?: ReadOptions): Promise<readonly RollupSummary[]>;
}

/** The extension for optimistic rollups: `createClient(options).use(rollup)`. */
export const rollup: ClientExtension<"rollup", RollupClient> = {
  name: "rollup",
  extend(client, session) {
    const raw = client.use(api).rollups;
    return {
      create: (terms, options = {}) => create({ client, session }, terms, options),
      connect: (number, options = {}) => new Connection({ client, session }, numberOf(number), options),
      async show(number, options) {
        const { value } = orThrow(await raw.stateOf({ rollup: numberOf(number) }, options), READ_ROLLUP);
        if (value === undefined) return undefined;
        const { code, sequencer, bond, periodMs, forceMs, fuelPerSecond } = client.provesTerms ? await proveTerms(client, number) : value;
        return detailsOf(client, { ...value, rollup: number, code, sequencer, bond, periodMs, forceMs, fuelPerSecond });
      },
      async list(options) {
        const found: RollupSummary[] = [];
        for (let hasMore = true; hasMore;) {
          const page = orThrow(await raw.list({ from: found.length + 1 }, options), READ_ROLLUP).value?.rollups ?? [];
          for (const record of page) found.push(await summaryOf(client, record));
          hasMore = page.length === ROLLUP_LISTED_MAX && found.length < 2 ** 18;
        }
        return found;
      },
    };
  },
};

const TERMS = ["code", "sequencer", "bond", "periodMs", "forceMs", "fuelPerSecond", "args", "fuel", "open"] satisfies (keyof NewRollup)[];

async function create(
  { client, session }: { readonly client: Client; readonly session: Session },
  given: NewRollup,
  options: OperationOptions,
) {
  checkKeys(given, TERMS, "create({ code })");
  const raw = client.use(api).rollups;
  const { periodMs = ROLLUP_DEFAULTS.periodMs, forceMs = ROLLUP_DEFAULTS.forceMs, fuelPerSecond = ROLLUP_DEFAULTS.fuelPerSecond } = given;
  const sequencer = idOf(given.sequencer ?? client.account ?? "", "sequencer");
  await checkIsOpen(client, { account: sequencer, role: "sequencer", open: given.open, signal: options.signal });
  const { bondMin = 0n, periodMsMin = 0 } = orThrow(await raw.status({}), READ_ROLLUP).value ?? {};
  const { genesis } = await chainOf(session);
  const { feeAsset } = genesis.parameters;
  if (given.bond === undefined && client.provesTerms && bondMin !== plannedParametersOf(genesis, api)?.bondMin)
    throw inputError(
      `The node names a least bond of ${describeUnits(bondMin, await client.asset())}, which nothing proves. Give the bond.`,
    );
  const { asset, amount: bond } = given.bond === undefined ? { asset: feeAsset, amount: bondMin } : await amountOf(client, given.bond);
  // Before the upload, whose deposit stays locked.
  if (asset !== feeAsset || bond < bondMin || !(periodMs >= periodMsMin)) {
    const least = describeUnits(bondMin, await client.asset());
    throw inputError(`On this chain a bond is at least ${least}, and a period at least ${periodMsMin} ms.`);
  }
  const fuel = fuelOf(given.fuel ?? INBOX_FUEL);
  const code = typeof given.code === "string" ? idOf(given.code, "code") : await client.use(program).program.upload(given.code, options);
  const input = await inputOf(client, given.args === undefined ? "" : await describe(client, code), "init", given.args);
  const operation = raw.operations.create({ code, sequencer, bond, periodMs, forceMs, fuelPerSecond, fuel, input });
  const receipt = await client.send([operation], options).catch((error: unknown) => {
    if (!(error instanceof ClientError) || error.reason !== "vetoed" || error.receipt === undefined) throw error;
    // A veto means that the sender is no admitted deployer (OR16).
    const advice = "Only accounts that may deploy programs can create a rollup. `sealstone program list` shows who they are.";
    throw new ClientError(`The rollup was not created (vetoed). ${advice}`, {
      type: "executed",
      reason: "vetoed",
      advice,
      receipt: error.receipt,
    });
  });
  const events = await raw.events.created({ height: receipt.height, where: { creator: client.account as string }, count: 100 });
  const created = events.ok ? events.value.events.find(({ transaction }) => transaction === receipt.hash) : undefined;
  if (created !== undefined) return { ...receipt, rollup: created.fields.rollup };
  const advice = "No node has shown its event. Find its number with: sealstone rollup show";
  throw new ClientError(`The rollup was created in block ${receipt.height}. ${advice}`, {
    type: "executed",
    reason: "noHistory",
    advice,
    receipt,
  });
}
