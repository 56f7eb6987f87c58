/** An application with one of everything that a client derives, in two versions. Some field names are flags of the commands too. */

import { defineApplication, t } from "../../scripts/entries/engine.ts";

const item = t.text(16);
const offer = { seller: t.account, price: t.u128, note: t.text(200), count: t.u8 };
const common = {
  name: "shop",
  tables: { offers: { key: { item }, value: offer }, gifts: { key: { to: t.account }, value: { tag: t.bytes(4) }, ordered: false } },
  events: { offered: { item: t.indexed(item), seller: t.indexed(t.account), price: t.u128 }, given: { to: t.account } },
  errors: { taken: "Offer another item." },
  queries: { total: { path: "/v1/shop/:item", input: { item, times: t.u32 }, output: { total: t.u128 } } },
} as const;
const operations = {
  offer: { item, price: t.u128, note: offer.note, count: t.u8 },
  give: { to: t.account, tag: t.bytes(4), noWrap: t.bool },
};

export const shop = defineApplication({
  ...common,
  operations,
  execute: {
    offer({ item, ...rest }, { sender, tables: { offers }, emit }) {
      if (offers.has({ item })) return "taken";
      offers.put({ item }, { seller: sender, ...rest });
      emit.offered({ item, seller: sender, price: rest.price });
      return "ok";
    },
    give({ to, tag }, { tables: { gifts }, emit }) {
      gifts.put({ to }, { tag });
      emit.given({ to });
      return "ok";
    },
  },
  respond: {
    total({ item, times }, { tables: { offers } }) {
      if (times === 13) throw new Error("a secret of the handler");
      const found = offers.get({ item });
      return found && { total: found.price * BigInt(times) };
    },
  },
});

export const application = defineApplication({
  ...common,
  version: 2,
  previous: shop,
  operations: { ...operations, retract: { item } },
  execute: { ...shop.handlers.execute, retract: ({ item }, { tables }) => (tables.offers.delete({ item }) ? "ok" : "taken") },
  respond: shop.handlers.respond,
});
