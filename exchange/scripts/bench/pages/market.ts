/** Customers with a position each, and a book of 60 further levels that changes ten times a second, beside the testnet's own traders. */

import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { type Account, createClient, createRpc, openAccount, signOpen, transfer } from "../../../../client/index.ts";
import { accountFromSeed } from "../../../../client/keys.ts";
import { encodeOperations } from "../../../../client/modules/transactions.ts";
import { createEd25519Signer } from "../../../../crypto/ed25519_sodium.ts";
import type { Testnet } from "../../../../scripts/entries/testnet.ts";
import { assert } from "../../../../types/assert.ts";
import { Height } from "../../../../types/ids.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { cancelOrder, openSubaccount, placeOrder } from "../../../client/market_operations.ts";
import { margin } from "../../../modules/margin/api.ts";
import type { Customer, Screen } from "./traffic.ts";

export interface Market {
  readonly screen: Screen;
  readonly customers: readonly Customer[];
  /** Runs until the signal. In every fifth change one of the customers trades too. */
  move(signal: AbortSignal, onTrade: (customer: Customer) => void): Promise<void>;
}

interface Signer {
  readonly account: Account;
  nonce: number;
}

type Sent = readonly [signer: Signer, operations: readonly Operation[]];

const USD = 1_000_000;
const LEVELS = 60;
const CHANGE_MS = 100;
const GROUP = 100;
const FUNDERS = 20;

function signerOf(seed: Uint8Array): Signer {
  return { account: { id: (accountFromSeed(seed) as Account).id, sign: createEd25519Signer(seed) }, nonce: 0 };
}

const fundingOf = ({ id }: Account, asset: number) => [
  openAccount({ account: id, asset }),
  transfer({ to: id, asset, amount: BigInt(100 * USD) }),
];

/** One lot. An even index buys. Its price is beyond the mark by the share `through`. */
function orderOf(
  { market, mark }: Readonly<Record<"market" | "mark", number>>,
  index: number,
  { id, through }: Readonly<Record<"id" | "through", number>>,
): Operation {
  const side = index % 2 === 0 ? "buy" : "sell";
  const price = Math.round(mark * (side === "buy" ? 1 + through : 1 - through));
  return placeOrder({ market, subaccount: 1, side, price, size: 1, id, mode: through > 0 ? "immediateOrCancel" : "limit" });
}

export async function openMarket(net: Testnet, customerCount: number): Promise<Market> {
  const url = net.urls[0] as string;
  const rpc = createRpc({ baseUrl: url, deadlineMs: 60_000, orderLinks: false });
  const client = createClient({ url }).use(margin).margin;
  async function readContract() {
    const read = await client.contracts({});
    assert(read.ok && read.value?.contracts[0] !== undefined, "the testnet has a perpetual");
    return { ...read.value.contracts[0], height: read.height };
  }
  let contract = await readContract();
  const { market, asset, symbol } = contract;

  async function send(all: readonly Sent[], { isAwaited }: { readonly isAwaited: boolean }): Promise<void> {
    const terms = { chainId: net.chainId, expiryHeight: Height.of(contract.height + 1_000), feeMax: BigInt(5 * USD) };
    const signed = all.map(([signer, operations]) => {
      const result = signOpen({ ...terms, account: signer.account, nonce: signer.nonce++, operations });
      assert(result.ok, "the benchmark's transactions are well formed");
      return result.transaction;
    });
    const accepted = await rpc.submitMany(signed.map(({ bytes }) => bytes));
    const last = signed.at(-1);
    if (!isAwaited || last === undefined) return;
    const status = await (await fetch(`${url}/v1/transactions/${last.hash}?waitMs=20000`)).text();
    if (!status.includes('"code":0')) throw new Error(`the market was not set up: ${status} ${JSON.stringify(accepted).slice(0, 300)}`);
    contract = await readContract();
  }
  const take = (index: number): Operation => orderOf(contract, index, { id: 1, through: 0.02 });
  const rest = (id: number): Operation => orderOf(contract, id, { id, through: -0.01 - 0.02 * Math.random() });
  function open(units: number): readonly Operation[] {
    const deposit = client.operations.deposit({ subaccount: 1, asset, grains: units * USD });
    const encoded = encodeOperations([openSubaccount({ subaccount: 1 }), deposit], { isAtomic: false });
    assert(encoded.ok, "a deposit is well formed");
    return encoded.slots;
  }
  const fund = (signer: Signer) => fundingOf(signer.account, asset);

  const [maker, ...funders] = net.accounts.slice(-FUNDERS - 1).map(({ seed }) => signerOf(seed)) as [Signer, ...Signer[]];
  const signers = Array.from({ length: customerCount }, () => signerOf(randomBytes(32)));
  await send([[maker, [...open(20_000), ...Array.from({ length: LEVELS }, (_, at) => rest(at + 1))]]], { isAwaited: true });
  for (let from = 0; from < customerCount; from += GROUP) {
    const group = signers.slice(from, from + GROUP);
    await send([[funders[(from / GROUP) % FUNDERS] as Signer, group.flatMap(fund)]], { isAwaited: true });
    await send(
      group.map((signer, at) => [signer, [...open(80), take(at)]]),
      { isAwaited: false },
    );
  }
  const customers = signers.map(({ account }) => ({ owner: account.id, agents: [0, 1].map(() => randomBytes(32).toString("hex")) }));
  return {
    screen: { market, symbol, assets: [asset] },
    customers,
    async move(signal, onTrade) {
      const startMs = performance.now();
      for (let id = 1; !signal.aborted; id++) {
        const sent: Sent[] = [[maker, [cancelOrder({ market, subaccount: 1, id }), rest(id + LEVELS)]]];
        if (id % 5 === 0) {
          const index = (id / 5) % customerCount;
          contract = await readContract();
          sent.push([signers[index] as Signer, [take(index)]]);
          onTrade(customers[index] as Customer);
        }
        await send(sent, { isAwaited: false });
        await pause(Math.max(0, startMs + id * CHANGE_MS - performance.now()));
      }
    },
  };
}
