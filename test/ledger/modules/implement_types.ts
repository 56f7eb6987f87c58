/** Compiled by implement_types.test.ts: each line under `@ts-expect-error` must be refused, and no other. */

import { decoded, implement, type ModuleContext } from "../../../ledger/modules/interface.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";

const prices = defineModule({ id: 5, name: "prices", version: 1, errors: { stale: "Wait." } });
const loans = defineModule({
  id: 6,
  name: "loans",
  version: 1,
  needs: [prices],
  parameters: { limit: t.u128 },
  tables: { debts: { key: { owner: t.account }, value: { debt: t.u128 } } },
  operations: { borrow: { amount: t.u128 }, repay: {} },
  events: { borrowed: { amount: t.u128 } },
  errors: { tooMuch: "Borrow less." },
  queries: { debt: { input: { owner: t.account }, output: { debt: t.u128 } } },
});
const queries = { debt: () => undefined };
declare const foreign: ModuleContext<typeof prices>["codes"];

implement(prices, () => ({ service: { priceOf: () => 1n } }));

implement(loans, (context: ModuleContext<typeof loans> & { readonly prices: { priceOf(): bigint } }) => ({
  operations: {
    borrow: decoded(context, "borrow", ({ amount }) => {
      if (amount * context.prices.priceOf() > context.parameters.limit) return "tooMuch";
      context.tables.debts.put({ owner: context.sender.id }, { debt: amount });
      context.emit.borrowed({ amount });
      return context.bank.tryPay({ to: context.sender.id, amount });
    }),
    repay: (words, at) => (words[at] === 0 ? context.codes.ok : context.codes.tooMuch),
  },
  queries: { debt: (key) => context.tables.debts.get(key) },
}));

// @ts-expect-error The handler of `repay` is missing.
implement(loans, ({ codes }) => ({ operations: { borrow: () => codes.ok }, queries }));
// @ts-expect-error The handlers of the queries are missing.
implement(loans, ({ codes }) => ({ operations: { borrow: () => codes.ok, repay: () => codes.ok } }));
// @ts-expect-error A bare number is no declared code.
implement(loans, ({ codes }) => ({ operations: { borrow: () => 129, repay: () => codes.ok }, queries }));
// @ts-expect-error The error is another module's.
implement(loans, ({ codes }) => ({ operations: { borrow: () => foreign.stale, repay: () => codes.ok }, queries }));

declare const context: ModuleContext<typeof loans>;
// @ts-expect-error The error is not declared.
decoded(context, "repay", () => "tooLittle");
// @ts-expect-error The error is not declared.
context.codes.tooLittle;
// @ts-expect-error The value has the wrong type.
context.tables.debts.put({ owner: context.sender.id }, { debt: 1 });
// @ts-expect-error The event is not declared.
context.emit.repaid({});
