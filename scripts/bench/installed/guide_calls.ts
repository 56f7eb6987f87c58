/** The SDK calls and commands of the cluster's guides that use a running chain. */

import { randomBytes } from "node:crypto";
import type { Client } from "../../../client/index.ts";
import { succeeded } from "./load.ts";
import { clientsOf, initApplication, type Workspace } from "./workspace.ts";

export const AT_ONCE = 64;

/** One key's client, and what it has written before. */
export type User = Awaited<ReturnType<typeof startChain>>[number];
type Sdk = Workspace["sdk"];

const FEW = 8;
const SEED_FILE = "alice.seed";
const URL = "https://example.org";
const newName = (): string => `n${randomBytes(8).toString("hex")}`;
const newAccount = (): string => randomBytes(32).toString("hex");
const times = <Item>(length: number, make: () => Item): Item[] => Array.from({ length }, make);

/** Starts a testnet with the name service of `init`, and the namespace "log". Account 0 has claimed the name "ada". */
export async function startChain(workspace: Workspace) {
  const { sdk, url, sealstone } = workspace;
  const application = await initApplication(workspace);
  await sealstone("testnet up --application app/names.ts --module namespaces --load 0");
  await sealstone(`account create --out ${SEED_FILE}`);
  const clients = (await clientsOf(workspace, AT_ONCE)).map((client) => client.use(application).use(sdk.namespace));
  const first = clients[0] as (typeof clients)[number];
  await first.namespace.open({ name: "log" });
  await Promise.all([first.namespace.send("log", "first"), succeeded(first.names.claim({ name: "ada", url: URL }))]);
  const [{ chainId }, { asset }] = await Promise.all([first.chain(), first.asset("USD")]);
  async function userOf(client: typeof first, index: number) {
    const payee = clients[index + 1] ?? first;
    const toNext = { to: payee.account, asset, amount: 1n };
    const paid = await client.pay({ ...toNext, sealed: false });
    const light = sdk.createLightClient({ rpc: sdk.createRpc({ baseUrl: url, deadlineMs: 30_000 }), chainId });
    return {
      client,
      payee,
      toNext,
      paid,
      light,
      newClient: () => sdk.createClient({ url, chainId, account: sdk.testnetAccount(index) }),
    };
  }
  return fewAtOnce(clients, userOf);
}

/** For the work that prepares a chain. All of it at once could miss its deadlines on a busy machine. */
export async function fewAtOnce<Item, Result>(items: readonly Item[], work: (item: Item, index: number) => Promise<Result>) {
  const results: Result[] = [];
  for (let from = 0; from < items.length; from += FEW)
    results.push(...(await Promise.all(items.slice(from, from + FEW).map((item, at) => work(item, from + at)))));
  return results;
}

/** What `grow` adds for one key. */
export const GROWTH = { accounts: 400, transfers: 400, names: 16, entries: 16 } as const;

export async function grow({ client, toNext }: User, { openAccount, transfer }: Sdk): Promise<void> {
  const how = { sealed: false, prove: false };
  const opened = times(GROWTH.accounts, () => openAccount({ account: newAccount(), asset: toNext.asset }));
  const transfers = times(GROWTH.transfers, () => transfer(toNext));
  const claims = times(GROWTH.names, () => client.names.operations.claim({ name: newName(), url: URL }));
  const entries = client.namespace.operation(times(GROWTH.entries, () => ({ name: "log", data: newName() })));
  for (const operations of [opened, transfers, claims, [entries]]) await client.send(operations, how);
}

export const callsOf = (sdk: Sdk): Readonly<Record<string, (user: User) => Promise<unknown>>> => ({
  pay: ({ client, toNext }) => client.pay(toNext),
  "pay, sealed: false": ({ client, toNext }) => client.pay({ ...toNext, sealed: false }),
  "pay, prove: false": ({ client, toNext }) => client.pay({ ...toNext, prove: false }),
  "pay, open: true": ({ client, toNext }) => client.pay({ ...toNext, to: newAccount(), open: true }),
  "pay, by a new client": ({ newClient, toNext }) => newClient().pay(toNext),
  "pay, then resume": async ({ client, toNext }) => {
    let signed: Parameters<Client["resume"]>[0] = new Uint8Array();
    await client.pay({ ...toNext, prove: false, onSigned: ({ bytes }) => (signed = bytes) });
    return client.resume(signed);
  },
  send: ({ client, toNext }) => client.send([sdk.transfer(toNext), sdk.transfer(toNext)]),
  "reserve, verifyReservation, post": async ({ client, payee, toNext }) => {
    const { hash } = await client.send([sdk.reserve({ ...toNext, timeToLiveMs: 600_000 })], { sealed: false });
    return payee.send([sdk.post(await sdk.verifyReservation(payee, { hash }))]);
  },
  faucet: ({ client }) => client.faucet({ account: newAccount(), amount: "10", asset: "USD" }),
  balance: ({ client }) => client.balance(),
  "balance, linearizable": ({ client }) => client.balance({ linearizable: true }),
  barrier: ({ client }) => client.barrier(),
  deposits: ({ client }) => client.deposits(),
  history: ({ client }) => client.read((rpc) => rpc.history({ account: client.account })),
  "watch, a past receipt": ({ client, paid }) => firstOf(client.watch({ account: client.account, types: ["receipt"], from: paid.height })),
  "light.head": ({ light }) => succeeded(light.head()),
  "light.balance": ({ light, client, toNext }) => succeeded(light.balance({ account: client.account, asset: toNext.asset })),
  "light.block": ({ light, paid }) => succeeded(light.block(paid.height)),
  "light.place": ({ light, paid }) => succeeded(light.place(paid.hash)),
  "light.receipt": ({ light, paid }) => succeeded(light.receipt(paid.hash)),
  "light.content": ({ light, paid }) => succeeded(light.content(paid.hash)),
  "names.claim": ({ client }) => succeeded(client.names.claim({ name: newName(), url: URL })),
  "names.entries.get": ({ client }) => succeeded(client.names.entries.get({ name: "ada" })),
  "names.entries.list": ({ client }) => succeeded(client.names.entries.list()),
  "names.entries.prove": ({ client }) => succeeded(client.names.entries.prove({ name: "ada" })),
  "namespace.open": ({ client }) => client.namespace.open({ name: newName() }),
  "namespace.send": ({ client }) => client.namespace.send("log", newName()),
  "namespace.show": ({ client }) => client.namespace.show("log"),
  "namespace.follow, the first entry": ({ client }) => firstOf(client.namespace.follow("log")),
});

/** Each gets the number of an account that no other command uses meanwhile. */
export const COMMANDS: Readonly<Record<string, (from: number) => string>> = {
  pay: (from) => `pay 1 USD --from ${from} --to ${(from + 1) % AT_ONCE}`,
  "pay --sealed --prove": (from) => `pay 1 USD --from ${from} --to ${(from + 1) % AT_ONCE} --sealed --prove`,
  "account create": () => `account create --out ${newName()}.seed`,
  "account balance": (from) => `account balance ${from}`,
  "account faucet": () => `account faucet --seed-file ${SEED_FILE}`,
  "module list": () => "module list",
  "module names claim": (from) => `module names claim --name ${newName()} --url ${URL} --from ${from}`,
  "module names entries --prove": () => "module names entries --name ada --prove",
  "namespace open": (from) => `namespace open ${newName()} --from ${from}`,
  "namespace send": (from) => `namespace send log text --from ${from}`,
  "namespace follow --once": () => "namespace follow log --once",
  checkpoint: () => "checkpoint",
  "upgrade show": () => "upgrade show",
  "testnet status": () => "testnet status",
  "testnet logs": () => "testnet logs 2",
};

async function firstOf<Item>(stream: AsyncIterable<Item>): Promise<Item> {
  for await (const item of stream) return item;
  throw new Error("the stream is empty");
}
