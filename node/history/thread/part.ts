/** The inside of the history thread: it opens keepers and runs their calls, in order (HK1). */

import { withAllVersions } from "../../../ledger/upgrades/known_modules.ts";
import { assert } from "../../../types/assert.ts";
import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { ModuleApi } from "../../../types/modules/declaration.ts";
import type { KeyId } from "../../../types/sealing/sealing.ts";
import { loadSealingBackend } from "../../machine/sealing_backend.ts";
import { isDeferred, type ListedEntry, loadEntries } from "../../modules/entry.ts";
import type { Part } from "../../threads/interface.ts";
import { ACCOUNTS_KEEPER } from "../accounts_keeper.ts";
import { workWithoutRests } from "../background.ts";
import { createContents, type ReadContents } from "../contents.ts";
import type { Keeper, KeeperKind, LedgerReads } from "../keeper.ts";
import { EVENTS_KEEPER } from "../module_events.ts";
import { RECEIPTS_KEEPER } from "../receipts/keeper.ts";
import type { HistoryRequest, HistorySetup, KeeperRequest, KeeperResponse, Members } from "./messages.ts";
import { openReads, outcomeOf, type Read } from "./reads.ts";
import { createRemoteStore } from "./remote_store.ts";
import type { StoreReads } from "./store_reads.ts";

const SIZES_MS = 1_000;
const KNOWN_KEYS_MAX = 32_768;

export const runHistory: Part<HistorySetup, HistoryRequest, KeeperResponse> = async ({ setup, port, log, loadModules, fail }) => {
  workWithoutRests();
  const modules = await loadModules();
  const kinds: KeeperKind<never, Keeper, typeof context>[] = [ACCOUNTS_KEEPER, EVENTS_KEEPER, RECEIPTS_KEEPER];
  const known: ModuleApi[] = [];
  const readStore = openReads<StoreReads>(setup.storeEnd, fail);
  const store = createRemoteStore(readStore);
  const contents = withRemoteAccounts(await decoderOf(setup, readStore), openReads<LedgerReads>(setup.ledgerEnd, fail));
  const context = { dataDirectory: setup.dataDirectory, store, log, fail, contents, ledger: { modules: { known } } };
  const keepers = new Map<string, Keeper>();

  async function load(listed: readonly ListedEntry[]): Promise<void> {
    const entries = await loadEntries(listed);
    for (const { history } of await Promise.all(entries.flatMap((entry) => entry.history?.() ?? []))) kinds.push(history);
    known.push(...withAllVersions(entries).map(({ api }) => api));
  }

  function open(name: string, given: unknown): Members {
    const kind = kinds.find((each) => each.name === name);
    assert(kind !== undefined, `the entry of a module exports the history "${name}"`);
    const keeper = kind.open(given as never, context);
    keepers.set(name, keeper);
    return Object.entries(Object.getOwnPropertyDescriptors(keeper)).map(([key, { value }]) => ({
      name: key,
      isMethod: typeof value === "function",
    }));
  }

  function run({ keeper: name, member, args }: KeeperRequest): unknown {
    if (member === undefined || member === "noteFinal") store.noteChange();
    if (member === undefined) return open(name, args[0]);
    const keeper = keepers.get(name);
    if (keeper === undefined) return undefined;
    if (member === "stop") keepers.delete(name);
    const found: unknown = Reflect.get(keeper, member);
    return typeof found === "function" ? Reflect.apply(found, keeper, args) : found;
  }

  function sendSizes(): void {
    // A file that cannot be read keeps its last size. Its keeper reports the failure when it writes.
    outcomeOf(() => port.trySend({ stateByKeeper: new Map([...keepers].map(([name, { bytes, gaps = [] }]) => [name, { bytes, gaps }])) }));
  }

  await load(modules.filter((entry) => !isDeferred(entry)));
  port.listen((request) => {
    const respond = (call: () => unknown): unknown =>
      request.id === undefined ? call() : port.send({ id: request.id, ...outcomeOf(call) });
    if ("keeper" in request) respond(() => run(request));
    else void load(modules.filter(({ api }) => request.modules.includes(api.id))).then(() => respond(() => undefined), fail);
  });
  const timer = setInterval(sendSizes, SIZES_MS);
  return { stop: () => clearInterval(timer) };
};

async function decoderOf({ chainId, hasSealing }: HistorySetup, read: Read<StoreReads>): Promise<ReadContents> {
  const keys = new Map<KeyId, Uint8Array | undefined>();
  const publicKey = (keyId: KeyId) => (keys.has(keyId) ? keys : keys.set(keyId, read("sealingKey", keyId))).get(keyId);
  const decode = createContents({ chainId, sealing: hasSealing ? { suite: await loadSealingBackend(), publicKey } : undefined });
  return (block) => {
    keys.clear();
    return decode(block);
  };
}

/** A key never passes to another account (AK3), so the ledger is asked only about new keys, once for a block. */
function withRemoteAccounts(decode: ReadContents, read: Read<LedgerReads>): ReadContents {
  const known = createBoundedMap<AccountId, AccountId>(KNOWN_KEYS_MAX);
  return (block) => {
    const contentAt = decode(block);
    const { receipts, bundleReceipts } = block.operation;
    const all = Array.from({ length: receipts.length + bundleReceipts.length }, (_, index) => contentAt(index));
    const accounts = new Map<AccountId, AccountId | undefined>();
    for (const content of all)
      if (content !== undefined && !accounts.has(content.sender)) accounts.set(content.sender, known.get(content.sender));
    const unknown = [...accounts.keys()].filter((key) => accounts.get(key) === undefined);
    const found = unknown.length === 0 ? [] : read("accountsOfKeys", unknown);
    for (const [at, key] of unknown.entries()) {
      accounts.set(key, found[at]);
      known.set(key, found[at]);
    }
    return (index) => {
      const content = all[index];
      const account = content && accounts.get(content.sender);
      return content === undefined || account === undefined || account === content.sender ? content : { ...content, account };
    };
  };
}
