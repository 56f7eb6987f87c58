/** Correctly signed transactions that fail: one recipe for each reachable result code, and replays of every kind. They come from
 *  accounts of their own, so they do not disturb the nonces of ordinary traffic. */

import { type AccountId, type ChainId, Height } from "../../types/ids.ts";
import type { OperationCodeName, TransactionCodeName } from "../../types/transactions/result_codes.ts";
import { OPERATION_FLAG_LINKED, type Operation } from "../../types/transactions/transaction.ts";
import { type Actor, type Client, FEE_ASSET, feeOf, RARE_ASSET, SECOND_ASSET, WHALE_AMOUNT } from "./genesis.ts";
import { compose, copy, linked, operation, payeeOf, send, transferTo, type WorkloadBase, ZERO_ACCOUNT } from "./sending.ts";
import type { Outcome } from "./simulated_client.ts";
import { freshAccount, TOO_MUCH } from "./valid_workload.ts";

type Recipe = (workload: WorkloadBase, client: Client, atUs: number) => void;

const AMOUNT_MAX = 2n ** 128n - 1n;
const TIME_MS_MAX = Number.MAX_SAFE_INTEGER;
const REFUSALS_MAX = 3;

export function sendInvalid(workload: WorkloadBase, client: Client, atUs: number): void {
  const name = workload.stream.pick(RECIPE_NAMES);
  RECIPES[name]?.(workload, client, atUs);
}

export function sendReplay(workload: WorkloadBase, client: Client, atUs: number): void {
  const name = workload.stream.pick(REPLAY_NAMES);
  REPLAYS[name]?.(workload, client, atUs);
}

/** A transaction of the client's wild account with these operations. */
function failing(operations: (workload: WorkloadBase, client: Client) => readonly Operation[]): Recipe {
  return (workload, client, atUs) => send(workload, client, compose(workload, client.wild, operations(workload, client)), { atUs });
}

const one = (make: (workload: WorkloadBase, client: Client) => Operation): Recipe =>
  failing((workload, client) => [make(workload, client)]);

const RECIPES: Readonly<Partial<Record<OperationCodeName | TransactionCodeName | "buildersOff", Recipe>>> = {
  linkedOperationFailed: failing((workload, client) =>
    linked([
      operation("openAccount", { account: freshAccount(workload), asset: FEE_ASSET }),
      pay(client, { amount: TOO_MUCH }),
      pay(client),
    ]),
  ),
  linkedChainOpen: failing((_workload, client) => [pay(client), pay(client, { flags: OPERATION_FLAG_LINKED })]),
  // Ledgers know kind 7. A chain without builders refuses it with buildersOff.
  unknownKind: one(({ stream }, client) => pay(client, { kind: stream.pick([0, 7, 255]) })),
  reservedFlag: one(({ stream }, client) => pay(client, { flags: stream.pick([2, 4, 128]) })),
  reservedField: one(({ stream }, client) =>
    stream.pick([
      pay(client, { index: 1 }),
      pay(client, { reference: 9 }),
      operation("openAccount", { account: client.stranger.account, asset: FEE_ASSET, amount: 1n }),
      operation("registerAsset", { asset: 77, account: client.main.account }),
      operation("pend", { asset: FEE_ASSET, account: client.main.account, amount: 1n, index: 2 }),
      operation("post", { asset: FEE_ASSET, account: client.main.account, amount: 1n }),
      operation("void", { account: client.main.account, amount: 1n }),
    ]),
  ),
  amountZero: one((_workload, client) => pay(client, { amount: 0n })),
  accountZero: one(() => operation("openAccount", { account: ZERO_ACCOUNT, asset: FEE_ASSET })),
  tooManyDecimals: one(({ stream }) => operation("registerAsset", { asset: stream.between(1_000, 2_000), amount: 39n })),
  assetNotFound: one((_workload, client) => pay(client, { asset: 999 })),
  assetExists: one(() => operation("registerAsset", { asset: SECOND_ASSET, amount: 2n })),
  sameAccount: one((_workload, client) => pay(client, { account: client.wild.account })),
  payerNotFound: one(({ cast }, client) => pay(client, { asset: RARE_ASSET, account: cast.whales[0].account })),
  payeeNotFound: one((_workload, client) => pay(client, { account: client.stranger.account })),
  accountExists: one((_workload, client) => operation("openAccount", { account: client.main.account, asset: FEE_ASSET })),
  timeToLiveTooLong: one((_workload, client) =>
    operation("pend", { asset: FEE_ASSET, account: client.main.account, amount: 1n, reference: TIME_MS_MAX }),
  ),
  insufficientFunds: one(({ stream }, client) =>
    stream.pick([
      pay(client, { amount: TOO_MUCH }),
      pay(client, { amount: AMOUNT_MAX }),
      operation("pend", { asset: SECOND_ASSET, account: client.main.account, amount: TOO_MUCH }),
    ]),
  ),
  debitsOverflow(workload, client, atUs) {
    const { issuer, whales } = workload.cast;
    const operations = [operation("transfer", { asset: RARE_ASSET, account: whales[0].account, amount: AMOUNT_MAX })];
    send(workload, client, compose(workload, issuer, operations), { atUs });
  },
  creditsOverflow(workload, client, atUs) {
    // One whale sends 2^127 to the other. Sending it back would overflow the first one's credits.
    const [first, second] = workload.cast.whales;
    const payer = first.nonce === 0 ? first : second;
    const payee = payer === first ? second : first;
    const operations = [operation("transfer", { asset: RARE_ASSET, account: payee.account, amount: WHALE_AMOUNT })];
    send(workload, client, compose(workload, payer, operations), { atUs });
  },
  pendingNotFound: one(({ stream }, client) =>
    operation(stream.pick(["post", "void"] as const), {
      account: client.main.account,
      reference: 1_000_000,
      index: 3,
      ...(stream.chance(0.5) ? { kind: operation("post").kind, amount: 1n } : { kind: operation("void").kind }),
    }),
  ),
  closesTooEarly: failing((_workload, client) => [closing(client.main.account, FEE_ASSET), pay(client)]),
  accountPending: failing((_workload, client) => {
    const { account } = client.main;
    return [operation("pend", { asset: SECOND_ASSET, account, amount: 1n, reference: 400 }), closing(account, SECOND_ASSET)];
  }),
  notIssuer: one(() => operation("closeAsset", { asset: SECOND_ASSET })),
  issuerAccount(workload, client, atUs) {
    const { issuer, whales } = workload.cast;
    send(workload, client, compose(workload, issuer, [closing(whales[0].account, RARE_ASSET)]), { atUs });
  },
  assetHeld(workload, client, atUs) {
    send(workload, client, compose(workload, workload.cast.issuer, [operation("closeAsset", { asset: SECOND_ASSET })]), { atUs });
  },
  feeTooLow(workload, client, atUs) {
    const operations = [transferTo(workload, client.main)];
    send(workload, client, compose(workload, client.wild, operations, { nonce: client.wild.nonce, feeMax: BigInt(feeOf(1) - 1) }), {
      atUs,
    });
  },
  unknownSender(workload, client, atUs) {
    send(workload, client, compose(workload, client.stranger, [pay(client)]), { atUs, refusalsMax: REFUSALS_MAX });
  },
  insufficientForFee(workload, client, atUs) {
    // The account can pay for one of two transactions. The validator accepts one, and the other may be retried.
    const validator = workload.simulatedClient.pickValidator(atUs);
    for (let count = 0; count < 2; count++)
      send(workload, client, compose(workload, client.poor, [accountOf(client)]), { atUs, validator });
    const refill = operation("transfer", { asset: FEE_ASSET, account: client.poor.account, amount: BigInt(feeOf(1)) });
    if (workload.stream.chance(0.5)) send(workload, client, compose(workload, client.wild, [refill]), { atUs: atUs + 1_000_000 });
  },
  feeOverflow(workload, client, atUs) {
    // The mint's debits have room for one fee, so the second of two transactions would overflow.
    const validator = workload.simulatedClient.pickValidator(atUs);
    const { mint } = workload.cast;
    for (let count = 0; count < 2; count++) send(workload, client, compose(workload, mint, [accountOf(client)]), { atUs, validator });
  },
};
const RECIPE_NAMES = Object.keys(RECIPES) as (keyof typeof RECIPES)[];

/** Opens an account that exists. This fails and moves nothing but the fee. */
const accountOf = (client: Client): Operation => operation("openAccount", { account: client.main.account, asset: FEE_ASSET });

const closing = (heir: AccountId, asset: number): Operation => operation("closeAccount", { asset, account: heir });

function pay(client: Client, fields: Partial<Operation> = {}): Operation {
  return operation("transfer", { asset: FEE_ASSET, account: client.main.account, amount: 1n, ...fields });
}

/** Accounts whose nonce jump has no outcome yet. */
const jumping = new WeakSet<object>();

const REPLAYS: Readonly<Record<string, Recipe>> = {
  /** Sends different content under a used nonce. */
  usedNonce(workload, client, atUs) {
    const nonce = workload.stream.below(Math.max(1, client.wild.nonce));
    send(workload, client, compose(workload, client.wild, [transferTo(workload, client.main)], { nonce }), { atUs });
  },
  /** Sends two transactions with one nonce to two validators. At most one of them pays. */
  oneNonceTwice(workload, client, atUs) {
    const nonce = client.wild.nonce++;
    const validator = workload.simulatedClient.pickValidator(atUs);
    send(workload, client, compose(workload, client.wild, [pay(client, { amount: 2n })], { nonce }), { atUs, validator });
    send(workload, client, compose(workload, client.wild, [pay(client, { amount: 3n })], { nonce }), { atUs });
  },
  /** Moves the nonce window ahead, so that an earlier transaction becomes too old, sometimes only at execution. */
  nonceTooOld(workload, client, atUs) {
    const { wild } = client;
    // With two jumps at once, losing the first would leave the account outside its window for ever.
    if (jumping.has(wild)) return;
    jumping.add(wild);
    const jump = wild.nonce + 200;
    wild.nonce = jump + 1;
    const validator = workload.simulatedClient.pickValidator(atUs);
    const onDone = (): void => void jumping.delete(wild);
    send(workload, client, compose(workload, wild, [pay(client)], { nonce: jump }), { atUs, validator, onDone });
    const nonce = Math.max(0, jump - 256);
    send(workload, client, compose(workload, wild, [pay(client)], { nonce }), { atUs, validator });
  },
  nonceTooFar(workload, client, atUs) {
    const nonce = workload.stream.pick([client.wild.nonce + 1_000_000, Number.MAX_SAFE_INTEGER]);
    send(workload, client, compose(workload, client.wild, [pay(client)], { nonce }), { atUs, refusalsMax: REFUSALS_MAX });
  },
  wrongChain(workload, client, atUs) {
    const chainId = workload.chainId.replace(/./g, (digit) => (digit === "f" ? "0" : "f")) as ChainId;
    send(workload, client, compose(workload, client.wild, [pay(client)], { nonce: client.wild.nonce, chainId }), { atUs });
  },
  /** Expires at, just above or just below the last height at which it could be ordered. */
  expired(workload, client, atUs) {
    const expiryHeight = Height.of(Math.max(0, workload.simulatedClient.finalHeight + 1 - workload.stream.below(4)));
    send(workload, client, compose(workload, client.wild, [pay(client)], { nonce: client.wild.nonce, expiryHeight }), { atUs });
  },
  /** Resubmits any client's transaction long after it is final. */
  again(workload, client, atUs) {
    const [oldest] = workload.recent;
    if (oldest !== undefined) copy(workload, client, oldest.bytes, { atUs });
  },
  /** An account is opened, pays, is closed and is opened again. Its earlier payment must not be replayable. */
  closedAccount(workload, client, atUs) {
    const { main, stranger } = client;
    const { stream } = workload;
    const open = [
      operation("openAccount", { account: stranger.account, asset: FEE_ASSET }),
      operation("transfer", { asset: FEE_ASSET, account: stranger.account, amount: 1_000n }),
    ];
    const steps: readonly (readonly [Actor, readonly Operation[]])[] = [
      [main, open],
      [stranger, [pay(client)]],
      [stranger, [closing(main.account, FEE_ASSET)]],
      [main, open],
    ];
    const take = (at: number, fromUs: number, payment: Uint8Array | undefined): void => {
      const step = steps[at];
      if (step === undefined && payment !== undefined) return copy(workload, client, payment, { atUs: fromUs });
      if (step === undefined || fromUs >= workload.stopsAtUs) return;
      const composed = compose(workload, step[0], step[1]);
      const onDone = (outcome: Outcome): void => {
        if (outcome.type !== "final" || outcome.atUs >= workload.stopsAtUs) return;
        const nextUs = outcome.atUs + stream.between(0, 100_000);
        workload.simulatedClient.later(nextUs, () => take(at + 1, nextUs, at === 1 ? composed.bytes : payment));
      };
      // Another run of this recipe may have closed the account meanwhile.
      send(workload, client, composed, { atUs: fromUs, onDone, refusalsMax: REFUSALS_MAX });
    };
    take(0, atUs, undefined);
  },
  /** Reuses an old nonce of the client's main account. */
  mainNonce(workload, client, atUs) {
    const nonce = client.main.nonce - 100;
    const operations = [transferTo(workload, payeeOf(workload, client))];
    if (nonce >= 0) send(workload, client, compose(workload, client.main, operations, { nonce }), { atUs });
  },
};
const REPLAY_NAMES = Object.keys(REPLAYS);
