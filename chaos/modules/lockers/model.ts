/** `lockers` once more, for the auditor: both versions in the object form alone. Shares only `api.ts` with `state.ts`. */

import { decoded, implement, type ModuleContext, type ModuleState } from "../../../ledger/modules/interface.ts";
import { lockers1, lockers2, RULES } from "./api.ts";

type Context = ModuleContext<typeof lockers2>;

/** Version 1 is version 2 without `handOver`, and its tags ignore the field `height`. */
function modelOf(api: typeof lockers1 | typeof lockers2): ModuleState {
  return implement(api as typeof lockers2, (context) => {
    const { tables, block } = context;
    return {
      work: { operation: RULES.work },
      operations: operationsOf(context),
      activate({ fromVersion, previous }) {
        const old = fromVersion === 1 && api.version === 2 ? (previous.tags as Context["tables"]["tags"]).list({ limit: 100 }).entries : [];
        for (const { key, value } of old) tables.tags.put(key, { ...value, height: block.height });
      },
      admit({ kind, module, operation, words, at }) {
        const input = module === api.id && operation === 4 ? api.operations.abort.decode(new Uint8Array(words.buffer), 4 * at) : undefined;
        return input?.how !== "veto" && !(kind === 3 && words[at + 10] === RULES.vetoedAmount);
      },
      beginBlock({ height }) {
        if (height % RULES.failsEvery !== 0) add(context, "blocks");
      },
      endBlock({ height }) {
        const due = tables.lockers.list({ limit: RULES.sweptMax }).entries.filter(({ value }) => value.expiresAt <= height);
        for (const { key, value } of due) {
          context.bank.tryPay({ to: value.owner, amount: value.deposit, asset: RULES.assetOf(key.shelf) });
          context.emit.released({ name: key.name, isExpired: true });
          tables.lockers.delete(key);
        }
      },
    };
  });
}

export const models: readonly [ModuleState, ModuleState] = [modelOf(lockers1), modelOf(lockers2)];

function operationsOf(context: Context) {
  const { tables, bank, emit, block, sender, parameters } = context;
  const { lockers, tags } = tables;
  return {
    rent: decoded(context, "rent", ({ name, shelf, deposit, note }) => {
      if (lockers.get({ name, shelf }) !== undefined) return "occupied";
      lockers.put({ name, shelf }, { owner: sender.id, deposit, note, expiresAt: block.height + parameters.lifeBlocks });
      bank.take({ amount: deposit, asset: RULES.assetOf(shelf) });
      emit.rented({ owner: sender.id, name, deposit });
      return "ok";
    }),
    vacate: decoded(context, "vacate", ({ name, shelf }) => {
      const locker = lockers.get({ name, shelf });
      if (locker === undefined || locker.owner !== sender.id) return "notOwner";
      bank.pay({ to: locker.owner, amount: locker.deposit, asset: RULES.assetOf(shelf) });
      emit.released({ name, isExpired: false });
      lockers.delete({ name, shelf });
      return "ok";
    }),
    label: decoded(context, "label", ({ tag, data }) => {
      if (!(RULES.isRemoval(data.length) && tags.delete({ tag }))) tags.put({ tag }, { data, height: block.height });
      return "ok";
    }),
    visit: decoded(context, "visit", () => add(context, "visitors")),
    abort: decoded(context, "abort", ({ tag, how }) => {
      // The same work as in `state.ts`, so that both reach the bound at the same tag.
      bank.take({ amount: 1n });
      if (how === "error") return "aborted";
      if (how === "throw") throw new Error("this handler fails on purpose");
      emit.released({ name: "", isExpired: false });
      tags.delete({ tag });
      for (let read = RULES.readsOf(tag); read > 0; read--) tags.has({ tag });
      return "ok";
    }),
    handOver: decoded(context, "handOver", ({ name, shelf, to }) => {
      const locker = lockers.get({ name, shelf });
      if (locker === undefined || locker.owner !== sender.id) return "notOwner";
      lockers.put({ name, shelf }, { ...locker, owner: to });
      return "ok";
    }),
  };
}

function add({ tables: { visits } }: Context, counter: "blocks" | "visitors"): "ok" {
  const counts = visits.get({}) ?? { blocks: 0, visitors: 0 };
  visits.put({}, { ...counts, [counter]: counts[counter] + 1 });
  return "ok";
}
