/** `createClient({ url, account })`: pays, reads balances, sends transactions and watches events through untrusted nodes. `use` adds a typed
 *  client for any declared module, derived at run time from its declaration. */

import "../codecs.ts";

import type { AccountId, Height } from "../../types/ids.ts";
import type { ModuleApi, Named } from "../../types/modules/declaration.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { ModuleEvent, ModuleEvents } from "../events.ts";
import type { GenesisAnswer } from "../genesis.ts";
import type { PreparedTransaction } from "../open.ts";
import { type ColdAmount, type ColdHoldings, type ColdOptions, cold, type ReviveOptions, revive } from "../rent/revival.ts";
import type { FaucetReceipt } from "../testnet.ts";
import { createAssetResolver, type ResolveAsset } from "./assets.ts";
import { createBarrier, withOwnNode } from "./barrier.ts";
import type { Barrier } from "./consistency.ts";
import { type DepositsOptions, deposits, type RowDeposits } from "./deposits.ts";
import { inputError, orThrow, receiptOrThrow } from "./errors.ts";
import type {
  ModuleClient,
  ModuleOperation,
  OperationMethod,
  ProvableReceipt,
  ReadOptions,
  Receipt,
  ResumeOptions,
  TransactionOptions,
} from "./interface.ts";
import {
  type Balance,
  type BalanceOptions,
  balance,
  createPayeeMemory,
  type FaucetOptions,
  faucet,
  type Payment,
  pay,
} from "./payments.ts";
import { chainOf, createEventMethod, createQueryMethod, createRead, createTableClient, type NodeRequest, readRpc } from "./reads.ts";
import { createTransactions, type Transactions } from "./send.ts";
import { type ClientOptions, createSession, type OwnNode, type Session } from "./session.ts";
import { type WatchedEvent, type WatchOptions, watch } from "./watch.ts";

/** The methods throw `ClientError`. The client holds no connection or timer between calls, so it needs no closing. */
export interface Client {
  /** The id of the signing account. */
  readonly account: AccountId | undefined;
  /** Whether it proves the terms that it signs (CL60). False without a `chainId`, if it has only one node. */
  readonly provesTerms: boolean;
  /** Pays, and waits until the result is proven. */
  pay(payment: Payment): Promise<Receipt>;
  /** A proven balance that includes this client's last transaction. */
  balance(options?: BalanceOptions): Promise<Balance>;
  /** What a new row of each table locks beside the fee, and what an account has locked. It is one node's word. */
  deposits(options?: DepositsOptions): Promise<RowDeposits>;
  /** On a chain with rent: an account's money in cold storage, with its proofs. */
  cold(options?: ColdOptions): Promise<ColdHoldings>;
  /** Brings that money back to its owner, and returns what it has revived. `pay` does so by itself. */
  revive(options?: ReviveOptions): Promise<readonly ColdAmount[]>;
  /** Sends operations such as `transfer(…)`, or those of modules, in one transaction, and waits until the result is proven. */
  send(operations: readonly (ModuleOperation | Operation)[], options?: TransactionOptions): Promise<ProvableReceipt>;
  /** Submits a signed transaction again and waits for its result. It is executed at most once, however often it is submitted. */
  resume(transaction: PreparedTransaction | Uint8Array, options?: ResumeOptions): Promise<ProvableReceipt>;
  /** Returns a height that includes every block that was final when it was called. Pass it to reads as `minHeight`. It costs the fee of
   *  one empty transaction, which waiting callers share. The client of an embedded validator needs no transaction and no account. */
  barrier(options?: Pick<ReadOptions, "signal">): Promise<Height>;
  /** Yields events in order and without gaps, until the loop is left or `signal` aborts. They are one node's word.
   *  `ofModules` reads the types of events that not every chain has. */
  watch<Event extends ModuleEvent = never>(
    options?: WatchOptions<NoInfer<Event>>,
    ofModules?: ModuleEvents<Event>,
  ): AsyncGenerator<WatchedEvent | Event, void, undefined>;
  /** On a testnet: opens and funds an account. */
  faucet(options?: FaucetOptions): Promise<FaucetReceipt>;
  /** The number, symbol and decimals of an asset. Takes a symbol or a number; the default is the fee asset. */
  readonly asset: ResolveAsset;
  /** The chain id, and the genesis that hashes to it. */
  chain(): Promise<GenesisAnswer>;
  /** Makes any request with failover, at a node that has executed this client's last transaction. The response is that node's word. */
  read<Value>(request: NodeRequest<Value>, options?: ReadOptions): Promise<Value>;
  /** Returns this client with one more member, which has the name of the module or extension. */
  use<A extends ModuleApi>(api: A): this & { readonly [K in A["name"]]: ModuleClient<A> };
  use<Name extends string, Members>(extension: ClientExtension<Name, Members>): this & { readonly [K in Name]: Members };
}

/** Methods that are written by hand on top of the client, for `use`. */
export interface ClientExtension<Name extends string = string, Members = unknown> {
  readonly name: Name;
  /** `session` is for the SDK's own extensions, and may change in any release. */
  extend(client: Client, session: Session): Members;
}

/** Creates the client that pays, reads and watches a chain. Makes no request until a method is called. Throws ClientError "badInput" for an
 *  invalid option. */
export function createClient(
  options: ClientOptions & { readonly account: NonNullable<ClientOptions["account"]> },
): Client & { readonly account: AccountId };
export function createClient(options?: ClientOptions): Client;
export function createClient(options: ClientOptions = {}): Client {
  return createClientWith(options, (methods) => methods);
}

/** For an entry point whose clients know more routes and events. `adapt` replaces methods, also for all that `use` adds. */
export function createClientWith(
  options: ClientOptions,
  adapt: (methods: Omit<Client, "use">) => Omit<Client, "use">,
  ownNode?: OwnNode,
): Client {
  const beforeRead: Barrier = (signal, read) => barrier(signal, read);
  const session: Session = { ...createSession(options, beforeRead), ownNode };
  const transactions = createTransactions(session);
  const byTransaction = createBarrier({ send: transactions.send, deadlineMs: session.options.deadlineMs });
  const barrier = withOwnNode(session, byTransaction);
  const context = { session, transactions, resolveAsset: createAssetResolver(session), paidUntilMs: createPayeeMemory() };
  const explained = { subject: "The transaction", resume: transactions.resume };
  const methods = adapt({
    account: session.signer?.id,
    provesTerms: session.provesTerms,
    pay: (payment) => pay(context, payment),
    balance: (query) => balance(context, query),
    deposits: (query) => deposits(context, query),
    cold: (query) => cold(context, query),
    revive: (request) => revive(context, request),
    send: async (operations, how) => receiptOrThrow(await transactions.send(operations, how), explained),
    resume: async (transaction, how) => receiptOrThrow(await transactions.resume(transaction, how), explained),
    barrier: async (how) => orThrow(await barrier(how?.signal), { what: "The barrier failed" }).height,
    watch: (filter, ofModules) => watch(session, filter, ofModules),
    faucet: (request) => faucet(context, request),
    asset: context.resolveAsset,
    chain: () => chainOf(session),
    read: (request, how) => readRpc(session, request, how),
  });

  function membersOf(added: ModuleApi | ClientExtension): unknown {
    if (typeof added?.name !== "string") throw inputError("`use` takes the declaration of a module, or an extension { name, extend }.");
    if ("extend" in added) return added.extend(withModules({}), session);
    transactions.use(added);
    return createModuleClient(added, { send: transactions.send, session });
  }

  // A module with the name of a method, such as "faucet", hides that method.
  const withModules = (modules: object): Client =>
    ({
      ...methods,
      ...modules,
      use(added: ModuleApi | ClientExtension) {
        const members = membersOf(added);
        return withModules({ ...modules, [added.name]: members });
      },
    }) as Client;
  return withModules({});
}

function createModuleClient(api: ModuleApi, { send, session }: { readonly send: Transactions["send"]; readonly session: Session }): object {
  const operations = mapValues(
    api.operations,
    ({ name }) =>
      (input: unknown = {}): ModuleOperation => ({ api, name, input }),
  );
  // The node inside this program executes only final blocks, so a proof would cost a block and add nothing (EN7).
  const believes = session.ownNode !== undefined && api.database !== undefined;
  return {
    ...mapValues(
      operations,
      (operation): OperationMethod =>
        (input, options) =>
          send([operation(input)], believes ? { ...options, prove: options?.prove ?? false } : options),
    ),
    ...mapValues(api.tables, (table) => createTableClient(api, table, createRead(session, api, { section: "tables", name: table.name }))),
    ...mapValues(api.queries, (query) => createQueryMethod(api, query, createRead(session, api))),
    events: mapValues(api.events, (event) =>
      createEventMethod(api, event, createRead(session, api, { section: "events", name: event.name })),
    ),
    operations,
  };
}

const mapValues = <From, To>(record: Named<From>, convert: (value: From) => To): Named<To> =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, convert(value)]));
