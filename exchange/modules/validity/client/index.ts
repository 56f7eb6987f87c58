/** `createClient(…).use(privateTransfers)`: the wallet and the operator of a validity rollup, in decimals and symbols. The methods throw
 *  ClientError. */

import { moduleVersion } from "../../../../client/modules/versions.ts";
import { ADMIT_VERSION, admissionAsOpening } from "../earlier/wire_admissions.ts";
import { hidesPayees, settlesWhenRetired } from "../versions.ts";
import "../../../../client/codecs.ts";

import type { ClientExtension } from "../../../../client/modules/client.ts";
import { checkKeys, inputError, show } from "../../../../client/modules/errors.ts";
import type { ReadOptions, Receipt } from "../../../../client/modules/interface.ts";
import { idOf } from "../../../../client/modules/session.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { checkIsOpen } from "../../../client/open_accounts.ts";
import { type Governed, govern } from "../../venue/client/govern.ts";
import { validity as api } from "../api.ts";
import { unrelatedPaymentsOf } from "../wire/groups.ts";
import { SHAPE_NAMES, SHAPES, type ShapeName, type Version } from "../wire/shapes.ts";
import {
  amountOf,
  CHOICE_KEYS,
  type Context,
  findOwn,
  findRollup,
  type Rollup,
  type RollupChoice,
  rawOf,
  signerOf,
  statusOf,
  unitsOf,
  versionOf,
} from "./context.ts";
import { createOperator, type Operator } from "./operator.ts";
import type { OperatorChoice } from "./operator_link.ts";
import { type Addition, awaitSettled, outcomeOf, type PaymentOutcome, type PrivatePayment, submit } from "./payments.ts";
import type { OperatorStore } from "./sheet_book.ts";
import {
  balanceOf,
  deposit,
  exit,
  OPERATOR_KEYS,
  type PrivateBalance,
  type PrivateDeposit,
  type PrivateExit,
  type PrivateTransfer,
  transfersOf,
} from "./wallet.ts";

/** A private rollup, as one node reports it. */
export interface PrivateRollup {
  readonly rollup: number;
  readonly symbol: string;
  readonly operator: AccountId;
  readonly url: string;
  readonly shape: ShapeName;
  /** Of the circuit: 2 from the module's version 2 on. Version 1 hides less. */
  readonly version: Version;
  /** A payee hides among so many consecutive ids. It is 1 in version 1. */
  readonly groupSize: number;
  /** The most in one proof. */
  readonly transfersMax: number;
  /** The most in one proof if no two share a payer or a payee's group. */
  readonly unrelatedMax: number;
  readonly isRetired: boolean;
  /** What all its accounts own. */
  readonly escrow: string;
  /** Ever opened. */
  readonly accounts: number;
  readonly batches: number;
}

/** What `pay` and `withdraw` take besides amounts. */
export interface PrivatePaymentOptions extends OperatorChoice {
  /** How long to wait until it is settled. Default: 120,000. With 0 the call returns once the operator has taken it. */
  readonly waitMs?: number | undefined;
}

/** What `use(privateTransfers)` adds to a client, as `client.private`. */
export interface PrivateClient {
  rollups(options?: ReadOptions): Promise<readonly PrivateRollup[]>;
  /** For the venue: admits a rollup, or announces that (X64). The operator defaults to the signer, and the shape to "full". */
  create(terms: {
    readonly asset: string | number;
    readonly operator?: string | undefined;
    /** Accepts an operator that has no open account yet. */
    readonly open?: boolean | undefined;
    readonly shape?: ShapeName | undefined;
  }): Promise<Governed>;
  /** For the venue: ends a rollup's deposits and payments for good. Its owners withdraw or exit; in version 1 they can only exit. */
  retire(choice: RollupChoice): Promise<Governed>;
  /** For the rollup's operator: reserves an id for an account, which needs that once 32,768 ids are used (ZK14). */
  admit(request: RollupChoice & { readonly account: string }): Promise<Receipt>;
  /** For the rollup's operator. */
  operate(request: RollupChoice & { readonly store: OperatorStore }): Promise<Operator>;
  /** Moves money in, publicly. The first deposit opens the account, and may be "0". It shows the operator the account's view key. */
  deposit(request: OperatorChoice & { readonly amount: string | bigint }): Promise<PrivateDeposit>;
  /** Pays one account, or all of `transfers` or none. An empty list sends a transfer batch that looks like any other. */
  pay(request: PrivatePaymentOptions & (PrivateTransfer | { readonly transfers: readonly PrivateTransfer[] })): Promise<PrivatePayment>;
  /** Moves money out through the operator, publicly. */
  withdraw(request: PrivatePaymentOptions & { readonly amount: string | bigint }): Promise<PrivatePayment>;
  /** What became of a payment or a withdrawal. */
  outcome(payment: PrivatePayment, options?: Pick<OperatorChoice, "operatorUrl" | "signal">): Promise<PaymentOutcome>;
  /** Proven, and without the operator. */
  balance(choice?: RollupChoice): Promise<PrivateBalance>;
  /** Leaves without the operator. The first call starts the delay, and one after it takes all money out. `wait` does both. That
   *  publishes the last balance, and with `showsKey` all past ones. */
  exit(request?: RollupChoice & { readonly wait?: boolean | undefined }): Promise<PrivateExit>;
}

const WAIT_MS = 120_000;
const PAYMENT_KEYS = [...OPERATOR_KEYS, "waitMs", "amount"];

/** The extension for private transfers: `createClient(options).use(privateTransfers)`. */
export const privateTransfers: ClientExtension<"private", PrivateClient> = {
  name: "private",
  extend(client, session) {
    const context: Context = { client, session, raw: client.use(api).validity };
    const send = createSender(context);
    return {
      rollups: (options) => listRollups(context, options),
      create: (terms) => create(context, terms),
      async retire(choice) {
        checkKeys(choice, CHOICE_KEYS, "retire({ rollup: 1 })");
        const found = await findRollup(context, choice);
        return govern(client, rawOf(context, found).operations.retire({ rollup: found.rollup }), { signal: choice.signal });
      },
      admit: (request) => admit(context, request),
      async operate(request) {
        checkKeys(request, [...CHOICE_KEYS, "store"], "operate({ rollup: 1, store: new Map() })");
        const rollup = await findRollup(context, request);
        if (rollup.operator !== signerOf(context).id) throw inputError(`The operator of rollup ${rollup.rollup} is ${rollup.operator}.`);
        if (rollup.isRetired && !settlesWhenRetired(rollup.version)) throw inputError(`The venue has retired rollup ${rollup.rollup}.`);
        return createOperator(context, rollup, request.store);
      },
      deposit: (request) => deposit(context, request),
      async pay(request) {
        const isList = typeof request === "object" && request !== null && "transfers" in request;
        checkKeys(request, isList ? [...OPERATOR_KEYS, "waitMs", "transfers"] : [...PAYMENT_KEYS, "to"], 'pay({ to, amount: "5" })');
        const transfers = "transfers" in request ? request.transfers : [{ to: request.to, amount: request.amount }];
        return send(request, (rollup) => transfersOf(context, rollup, transfers, request.signal, request.operatorUrl));
      },
      async withdraw(request) {
        checkKeys(request, PAYMENT_KEYS, 'withdraw({ amount: "5", asset: "USD" })');
        return send(request, (rollup) => ({ transfers: [], withdrawal: unitsOf(rollup, request.amount) }));
      },
      outcome: async (payment, options = {}) =>
        outcomeOf(context, await findRollup(context, { rollup: payment.rollup, signal: options.signal }), payment, options),
      async balance(choice = {}) {
        checkKeys(choice, CHOICE_KEYS, 'balance({ asset: "USD" })');
        return balanceOf(await findOwn(context, await findRollup(context, choice), choice.signal));
      },
      exit: (request = {}) => exit(context, request),
    };
  },
};

/** One client's payments reach the operator one after the other, since each builds on the transfer batch before. */
function createSender(context: Context) {
  let turn: Promise<unknown> = Promise.resolve();
  return async (options: PrivatePaymentOptions, add: (rollup: Rollup) => Addition | Promise<Addition>): Promise<PrivatePayment> => {
    const { waitMs = WAIT_MS, operatorUrl, signal } = options;
    if (typeof waitMs !== "number" || !(waitMs >= 0)) throw inputError(`\`waitMs\` must be a number from 0, not ${show(waitMs)}.`);
    const rollup = await findRollup(context, options);
    const addition = await add(rollup);
    const submitted = turn.then(() => submit(context, rollup, addition, { operatorUrl, signal }));
    turn = Promise.allSettled([submitted]);
    const payment = await submitted;
    if (waitMs > 0) await awaitSettled(context, rollup, payment, { operatorUrl, signal, waitMs });
    return payment;
  };
}

async function create(context: Context, terms: Parameters<PrivateClient["create"]>[0]): Promise<Governed> {
  checkKeys(terms, ["asset", "operator", "open", "shape"], 'create({ asset: "USD" })');
  const { shape = "full", operator = signerOf(context).id } = terms;
  if (!SHAPE_NAMES.includes(shape)) throw inputError(`The shape is "full" or "small", not ${show(shape)}.`);
  const { asset } = await context.client.asset(terms.asset);
  const account = idOf(operator, "operator");
  await checkIsOpen(context.client, { account, role: "operator", assets: [asset], open: terms.open });
  const raw = rawOf(context, { version: await versionOf(context, {}) });
  return govern(context.client, raw.operations.create({ asset, operator: account, shape }), {});
}

async function admit(context: Context, request: Parameters<PrivateClient["admit"]>[0]): Promise<Receipt> {
  checkKeys(request, [...CHOICE_KEYS, "account"], "admit({ rollup: 1, account })");
  const owner = idOf(request.account, "account");
  const { rollup, operator, version } = await findRollup(context, request);
  if (operator !== signerOf(context).id) throw inputError(`The operator of rollup ${rollup} is ${operator}.`);
  const { signal } = request;
  if ((await moduleVersion(context.client, api, { signal })) >= ADMIT_VERSION)
    return context.client.send([context.raw.operations.admit({ rollup, owner })], { signal });
  // At revision 0 the earlier encoding would open the operator's own account. Nodes quote `work` from revision 1 on.
  const { work } = await context.client.read((rpc) => rpc.fees({ signal }), { signal });
  if (work === undefined) throw inputError("This chain has revision 0, where every account can open without being admitted.");
  return context.client.send([rawOf(context, { version }).operations.open(admissionAsOpening({ rollup, owner }))], { signal });
}

async function listRollups(context: Context, options: ReadOptions | undefined): Promise<readonly PrivateRollup[]> {
  const { rollups, version } = await statusOf(context, options);
  return Promise.all(
    rollups.map(async ({ rollup, operator, url, shape, isRetired, batches, ...record }) => {
      const asset = await context.client.asset(record.asset);
      const sizes = { transfersMax: SHAPES[shape].places * SHAPES[shape].transfers, accounts: record.lastId, batches };
      const groups = {
        version,
        groupSize: hidesPayees(version) ? SHAPES[shape].groupSize : 1,
        unrelatedMax: unrelatedPaymentsOf({ shape, version }),
      };
      return { rollup, symbol: asset.symbol, operator, url, shape, isRetired, escrow: amountOf(asset, record.escrow), ...sizes, ...groups };
    }),
  );
}
