/** The handlers of `lockers`, as validators run them. Tags and visits use the word form, and the rest uses the object form. The file can be given to
 *  `--application`. */

import { decoded, type Handlers, implement, type ModuleContext, type ModuleState } from "../../../ledger/modules/interface.ts";
import { OPERATION_KINDS } from "../../../types/transactions/transaction.ts";
import { lockers1, lockers2, RULES } from "./api.ts";

const NO_KEY = new Uint32Array(0);
const VISITS = { blocks: 0, visitors: 1 } as const;
/** The low word of a transfer's amount in its slot. */
const AMOUNT_WORD = 10;

const first = implement(lockers1, (context) => handlersOf(context, () => undefined));

const second = implement(lockers2, (context) => {
  const { tables, block, sender } = context;
  const heightWord = lockers2.tables.tags.value.offsets.height / 4;
  const inherited = handlersOf(context as unknown as ModuleContext<typeof lockers1>, (slot) =>
    tables.tags.setWord(slot, heightWord, block.height),
  );
  const handOver = decoded(context, "handOver", ({ to, ...key }) => {
    const locker = tables.lockers.get(key);
    if (locker?.owner !== sender.id) return "notOwner";
    tables.lockers.put(key, { ...locker, owner: to });
    return "ok";
  });
  return {
    ...inherited,
    operations: { ...inherited.operations, handOver },
    activate({ fromVersion, previous }) {
      if (fromVersion !== 1) return;
      for (const { key, value } of previous.tags?.list({ limit: 100 }).entries ?? []) {
        tables.tags.put({ tag: key.tag as number }, { data: value.data as Uint8Array, height: block.height });
      }
    },
  };
});

export const states: readonly [ModuleState, ModuleState] = [first, second];

function handlersOf(context: ModuleContext<typeof lockers1>, onLabel: (slot: number) => void): Handlers<typeof lockers1> {
  const { tables, bank, emit, block, sender, codes, parameters } = context;
  const { lockers, tags, visits } = tables;
  const value = new Uint32Array(lockers2.tables.tags.value.words);
  function count(word: number): void {
    const slot = visits.insert(NO_KEY, 0);
    visits.setWord(slot, word, visits.word(slot, word) + 1);
  }
  return {
    work: { operation: RULES.work },
    // MK50: a deposit that its owner cannot take at the expiry stays in the account, and in no table.
    funds: { liabilities: () => undefined },
    operations: {
      rent: decoded(context, "rent", ({ deposit, note, ...key }) => {
        if (lockers.has(key)) return "occupied";
        emit.rented({ owner: sender.id, name: key.name, deposit });
        lockers.put(key, { owner: sender.id, deposit, note, expiresAt: block.height + parameters.lifeBlocks });
        bank.take({ amount: deposit, asset: RULES.assetOf(key.shelf) });
        return "ok";
      }),
      vacate: decoded(context, "vacate", (key) => {
        const locker = lockers.get(key);
        if (locker?.owner !== sender.id) return "notOwner";
        lockers.delete(key);
        bank.pay({ to: sender.id, amount: locker.deposit, asset: RULES.assetOf(key.shelf) });
        emit.released({ name: key.name, isExpired: false });
        return "ok";
      }),
      label(words, at) {
        const known = tags.find(words, at);
        if (known !== 0 && RULES.isRemoval((words[at + 1] as number) & 0xff)) tags.remove(known);
        else {
          const slot = tags.insert(words, at);
          value.set(words.subarray(at + 1, at + lockers1.operations.label.words));
          tags.writeValue(slot, value, 0);
          onLabel(slot);
        }
        return codes.ok;
      },
      visit() {
        count(VISITS.visitors);
        return codes.ok;
      },
      abort: decoded(context, "abort", ({ tag, how }) => abort(context, tag, how)),
    },
    admit({ kind, module, operation, words, at }) {
      if (kind === OPERATION_KINDS.transfer) return words[at + AMOUNT_WORD] !== RULES.vetoedAmount;
      return module !== lockers1.id || operation !== lockers1.operations.abort.number || ((words[at + 1] as number) & 0xff) !== 3;
    },
    beginBlock({ height }) {
      count(VISITS.blocks);
      if (height % RULES.failsEvery === 0) throw new Error("this hook fails on purpose");
    },
    endBlock({ height }) {
      for (const { key, value: locker } of lockers.list({ limit: RULES.sweptMax }).entries) {
        if (locker.expiresAt > height) continue;
        lockers.delete(key);
        bank.tryPay({ to: locker.owner, amount: locker.deposit, asset: RULES.assetOf(key.shelf) });
        emit.released({ name: key.name, isExpired: true });
      }
    },
  };
}

/** Changes a table, the events and the bank, and then fails in the way that is asked for. Only a small `tag` stays within the bound on work. */
function abort({ tables, bank, emit }: ModuleContext<typeof lockers1>, tag: number, how: string): "ok" | "aborted" {
  tables.tags.delete({ tag });
  emit.released({ name: "", isExpired: false });
  bank.take({ amount: 1n });
  if (how === "throw") throw new Error("this handler fails on purpose");
  if (how !== "work") return "aborted";
  try {
    for (let read = 0; read < RULES.readsOf(tag); read++) tables.tags.has({ tag });
  } catch {
    // MK6: the operation fails all the same.
  }
  return "ok";
}
