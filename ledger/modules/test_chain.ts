/** A chain for the tests of an application or a module: the real ledger in the caller's process, with one block for each operation. It has no
 *  validators and no fees, and its transactions are not signed, since signatures are checked before the ledger. */

import { plannedMarketsOf } from "../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import { DEFAULT_MARKET_FIGURES } from "../../types/markets/parameters.ts";
import type { Layout, ModuleApi, Values } from "../../types/modules/declaration.ts";
import { isReply } from "../../types/modules/replies.ts";
import { atVersion } from "../../types/modules/versions.ts";
import type { InferShape } from "../../types/schema/index.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { Ledger } from "../ledger.ts";
import { applicationState, type DefinedApplication, isApplication, mapValues, type TableReaders } from "./application.ts";
import type { ModuleState, ValuesOf } from "./interface.ts";
import { replyIn } from "./replies.ts";
import { TestConsortium } from "./test_consortium.ts";
import { createNames, keptParametersOf, plannedWith } from "./test_names.ts";
import { accountAt, type ChainRoutines, NO_DEPOSITS, Run, revisionBeside } from "./test_run.ts";

export { accountAt, type ChainRoutines };

export interface TestChain<A extends ModuleApi = ModuleApi> {
  /** The operations of the account with this name or id. Each runs in a new block, and returns "ok" or the name of its error. If a handler
   *  throws, the call throws too, with the handler's stack; a real chain goes on with the result `handlerFailed`. */
  as(name: string): { readonly [K in keyof A["operations"]]: (input: ValuesOf<A["operations"][K]>) => string };
  /** The id of the account with this name. Each of up to 256 names starts with 1,000,000 units of the fee asset. An id stands for itself,
   *  and gets as much just before its first operation. */
  account(name: string): AccountId;
  balanceOf(name: string): bigint;
  readonly tables: TableReaders<A>;
  readonly queries: {
    readonly [K in keyof A["queries"]]: (input: Values<A["queries"][K]["input"]>) => InferShape<A["queries"][K]["output"]> | undefined;
  };
  /** The events of the last block. */
  readonly events: readonly { readonly name: keyof A["events"]; readonly fields: Values }[];
  /** The reply of the operation in the last block, as a client gets it. Undefined if it had none. */
  readonly reply: Values | undefined;
  readonly height: number;
  /** Each block is 1 ms after the one before, unless `advance` says otherwise. */
  readonly timeMs: number;
  /** Executes an empty block so many ms after the last one. */
  advance(ms: number): void;
  /** Activates the next version by an upgrade plan, and returns this chain with the types of that version. The plan keeps the parameters
   *  that are left out. Throws if it fails. */
  upgrade<Next extends DefinedApplication>(next: Next, parameters?: Partial<ValuesOf<Next["parameters"]>>): TestChain<Next>;
  /** In a consortium: all members vote for this organisation, and it joins. */
  admit(name: string): void;
  /** In a consortium: the others vote against this member, and it leaves. It and its writers then get "notMember". */
  remove(name: string): void;
  /** In a consortium: lets the account with the name `writer` write for the member. */
  addWriter(names: { readonly member: string; readonly writer: string }): void;
}

export interface TestChainOptions<A extends ModuleApi = ModuleApi> {
  /** Needed if the application has parameters. An account among them may be given by its name, as for `as`. */
  readonly parameters?: ValuesOf<A["parameters"]>;
  /** Makes the chain a consortium of the organisations with these names. It has no money, and refuses all other senders. */
  readonly members?: readonly string[];
}

export interface ModuleChain extends TestChain {
  /** Runs the slots of any operations in a new block, and returns "ok" or the name of the first slot's error. */
  send(name: string, operations: readonly Operation[]): string;
  /** Activates the next version of a declared module by an upgrade plan, which keeps the parameters that are left out. Throws if it fails. */
  raise(module: string, parameters?: Values): void;
  readonly ledger: Ledger;
  readonly genesis: Genesis;
}

export interface ModuleChainOptions extends ChainRoutines {
  /** The latest unless given. If the list of modules has the module `revision`, that one decides. */
  readonly revision?: number;
  /** A second unless given. With a longer one, `advance` can pass more time without a halt of the chain (X500). */
  readonly heartbeatMs?: number;
}

/** `ofConsortium` are the modules `members` and `consortium`, which only `options.members` needs. */
export function openTestChain<A extends DefinedApplication>(
  first: A,
  options: TestChainOptions<A> = {},
  ofConsortium: readonly ModuleState[] = [],
): TestChain<A> {
  if (!isApplication(first)) throw new TypeError("createTestChain takes what defineApplication returns");
  return openApplicationChain(applicationState(first, first.handlers), options as TestChainOptions, ofConsortium) as never;
}

/** A test chain of the latest revision, which adds gas to an operation as the SDK does. */
export function openApplicationChain(
  state: ModuleState,
  options: TestChainOptions = {},
  ofConsortium: readonly ModuleState[] = [],
): TestChain {
  const account = createNames();
  const consortium = options.members && new TestConsortium(options.members.map(account), ofConsortium);
  const revision = revisionBeside([state.api]);
  const planned = [...revision.map(({ api }) => plannedModuleOf(api, NO_DEPOSITS)), plannedWith(state.api, options.parameters, account)];
  return chainOf(new Run([...revision, state], planned, { addsGas: true, consortium }), account);
}

/** A test chain for the last of these modules. Those before it are the modules that it needs. All are active from genesis. The markets
 *  begin in their latest version, with the first account that the test names as their venue, unless `parameters` say otherwise. */
export function openModuleChain(
  listed: readonly { readonly state: ModuleState; readonly parameters?: Values; readonly version?: number }[],
  { revision, heartbeatMs, ...routines }: ModuleChainOptions = {},
): ModuleChain {
  const apis = listed.map(({ state }) => state.api);
  const modules: typeof listed = [...revisionBeside(apis, revision).map((state) => ({ state, parameters: NO_DEPOSITS })), ...listed];
  const planned = modules.map(({ state: { api }, parameters, version = api.version }) =>
    api.legacy?.field === "markets"
      ? plannedMarketsOf({ venue: accountAt(0), subaccountFee: 1n, ...DEFAULT_MARKET_FIGURES, ...parameters })
      : plannedModuleOf(atVersion(api, version), parameters),
  );
  const states = modules.map(({ state }) => state);
  const run = new Run(states, planned, { routines, heartbeatMs, addsGas: false });
  const chain = chainOf(run);
  const send: ModuleChain["send"] = (name, operations) => run.send(chain.account(name), operations);
  return Object.assign(chain, { send, raise: run.raise.bind(run), ledger: run.ledger, genesis: run.genesis });
}

function chainOf(run: Run, account = createNames()): TestChain {
  const consortium = (): TestConsortium => {
    if (run.consortium === undefined) throw new TypeError("this chain is no consortium; give createTestChain its `members`");
    return run.consortium;
  };
  const chain: TestChain = {
    as: (name) => mapValues(run.module.api.operations, (layout) => (input: Values) => run.operate(account(name), layout, input)),
    account,
    balanceOf: (name) => run.ledger.query("feeBalance", account(name)),
    get tables() {
      return run.module.tables;
    },
    get queries() {
      return mapValues(run.module.api.queries, (query) => (input: Values) => run.query(query.name, input));
    },
    get events() {
      const layouts = Object.values(run.module.api.events);
      return run.events
        .filter((event) => !isReply(run.module.api, event))
        .map(({ event, payload }) => {
          const layout = layouts[event] as Layout;
          return { name: layout.name, fields: layout.decode(payload, 0) as Values };
        });
    },
    get reply() {
      return run.events.map((event) => replyIn(run.module.api, event)).find((reply) => reply !== undefined);
    },
    get height() {
      return run.ledger.height;
    },
    get timeMs() {
      return run.timeMs;
    },
    advance(ms) {
      if (!Number.isSafeInteger(ms) || ms < 1) throw new RangeError(`advance takes a whole number of ms from 1, not ${ms}`);
      run.execute([], ms);
    },
    upgrade(next, parameters) {
      run.upgrade(next, () => plannedWith(next, { ...keptParametersOf(run.module, next), ...parameters }, account));
      return chain as never;
    },
    admit: (name) => consortium().admit(run, account(name)),
    remove: (name) => consortium().remove(run, account(name)),
    addWriter: ({ member, writer }) => consortium().addWriter(run, { member: account(member), writer: account(writer) }),
  };
  return chain;
}
