/** The chain of a channel's parties on the real ledger in this process, for tests and benchmarks. Each move is a block of its own. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { openAccount, registerAsset, transfer } from "../../../../client/operations.ts";
import { type ModuleChain, type ModuleChainOptions, openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { state as rekey } from "../../../../modules/rekey/state/index.ts";
import type { ChannelRecord } from "../api.ts";
import { channels } from "../api.ts";
import type { ChannelChain, ChannelMove } from "../client/ports.ts";
import { state } from "../state/index.ts";

export const TERMS = { asset0: 2, asset1: 3, periodMs: 10_000 } as const;
export const [FUNDS, RECORD_DEPOSIT] = [1_000_000n, 50n];

/** "client" and "provider" have FUNDS of both assets. */
export function openLedger({
  version = channels.version,
  ...options
}: ModuleChainOptions & { readonly version?: number } = {}): ModuleChain {
  const parameters = { deposit: RECORD_DEPOSIT, periodMsMin: TERMS.periodMs };
  const ledger = openModuleChain([{ state: rekey }, { state, parameters, version }], options);
  const fundingOf = (asset: number, account: string) => [openAccount({ account, asset }), transfer({ to: account, asset, amount: FUNDS })];
  const funding = [TERMS.asset0, TERMS.asset1].flatMap((asset) => [
    registerAsset({ asset, decimals: 2 }),
    ...["client", "provider"].flatMap((name) => fundingOf(asset, ledger.account(name))),
  ]);
  ledger.send("issuer", funding);
  return ledger;
}

export const move = (ledger: ModuleChain, sender: string, { name, input }: ChannelMove): string =>
  ledger.send(sender, slotsOf(channels, name, input));

export const recordOf = (ledger: ModuleChain, channel: number) => ledger.tables.records?.get({ channel }) as ChannelRecord | undefined;

/** `nowMs` gives the time of the newest header. */
export function chainAs(ledger: ModuleChain, name: string, nowMs = () => ledger.timeMs): ChannelChain {
  const account = ledger.account(name);
  return {
    chainId: ledger.ledger.chainId,
    account,
    prove: (channel) => Promise.resolve({ record: recordOf(ledger, channel), height: ledger.height, timeMs: nowMs() }),
    disputeMs: () => Promise.resolve(ledger.tables.clock?.get({})?.disputeMs as number),
    takesContent: () => Promise.resolve(ledger.tables.contents !== undefined),
    contentOf: (channel) => Promise.resolve(ledger.tables.contents?.get({ channel })?.encrypted as Uint8Array | undefined),
    send(moves, { opens = [] } = {}) {
      for (const asset of opens) ledger.send(name, [openAccount({ account, asset })]);
      return Promise.resolve(moves.map((each) => move(ledger, name, each)));
    },
  };
}
