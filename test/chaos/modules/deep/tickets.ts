/** Tickets for shows, with a waiting list and resale. */

import { defineApplication, rowsOf, t } from "../../../../scripts/entries/engine.ts";

const show = t.text(16);
const ticket = { show, serial: t.u32 };
export const application = defineApplication({
  name: "tickets",
  tables: {
    shows: {
      key: { show },
      value: { host: t.account, seats: t.u16, price: t.u128, sold: t.u16, admitted: t.u16, serials: t.u32, head: t.u32, tail: t.u32 },
    },
    tickets: { key: ticket, value: { holder: t.account, paid: t.u128, isUsed: t.bool } },
    offers: { key: ticket, value: { seller: t.account, ask: t.u128 } },
    waiting: { key: { show, position: t.u32 }, value: { fan: t.account, deposit: t.u128 } },
  },
  operations: {
    announce: { show, seats: t.u16, price: t.u128 },
    reprice: { show, price: t.u128 },
    buy: { show },
    wait: { show },
    leave: { show, position: t.u32 },
    giveBack: ticket,
    offer: { ...ticket, ask: t.u128 },
    take: { ...ticket, payment: t.u128 },
    checkIn: ticket,
  },
  errors: {
    invalid: "Check the input.",
    forbidden: "Sign with another key.",
    soldOut: "Join the waiting list.",
    seatsLeft: "Buy a ticket.",
    used: "The ticket has been used.",
  },
  execute: {
    announce({ show, seats, price }, { sender, tables: { shows } }) {
      if (shows.has({ show }) || seats < 2 || price === 0n) return "invalid";
      shows.put({ show }, { host: sender, seats, price, sold: 0, admitted: 0, serials: 0, head: 0, tail: 0 });
      return "ok";
    },
    reprice({ show, price }, { sender, tables: { shows } }) {
      const row = shows.get({ show });
      if (row?.host !== sender) return "forbidden";
      if (price === 0n) return "invalid";
      shows.put({ show }, { ...row, price });
      return "ok";
    },
    buy({ show }, { sender, bank, tables: { shows, tickets } }) {
      const row = shows.get({ show });
      if (row === undefined) return "invalid";
      if (row.host === sender) return "forbidden";
      if (row.sold >= row.seats) return "soldOut";
      bank.take({ amount: row.price });
      tickets.put({ show, serial: row.serials }, { holder: sender, paid: row.price, isUsed: false });
      shows.put({ show }, { ...row, sold: row.sold + 1, serials: row.serials + 1 });
      return "ok";
    },
    wait({ show }, { sender, bank, tables: { shows, waiting } }) {
      const row = shows.get({ show });
      if (row === undefined) return "invalid";
      if (row.sold < row.seats) return "seatsLeft";
      bank.take({ amount: row.price });
      waiting.put({ show, position: row.tail }, { fan: sender, deposit: row.price });
      shows.put({ show }, { ...row, tail: row.tail + 1 });
      return "ok";
    },
    leave({ show, position }, { sender, bank, tables: { waiting } }) {
      const entry = waiting.get({ show, position });
      if (entry?.fan !== sender) return "forbidden";
      waiting.delete({ show, position });
      bank.pay({ to: sender, amount: entry.deposit });
      return "ok";
    },
    giveBack({ show, serial }, { sender, bank, tables: { shows, tickets, offers, waiting } }) {
      const row = shows.get({ show });
      const held = tickets.get({ show, serial });
      if (row === undefined || held?.holder !== sender) return "forbidden";
      if (held.isUsed) return "used";
      bank.pay({ to: sender, amount: held.paid });
      let { head } = row;
      while (head < row.tail && !waiting.has({ show, position: head })) head++;
      const next = waiting.get({ show, position: head });
      if (next === undefined) {
        tickets.delete({ show, serial });
        offers.delete({ show, serial });
        shows.put({ show }, { ...row, sold: row.sold - 1, head });
        return "ok";
      }
      waiting.delete({ show, position: head });
      offers.delete({ show, serial });
      tickets.put({ show, serial }, { holder: next.fan, paid: next.deposit, isUsed: false });
      shows.put({ show }, { ...row, head: head + 1 });
      return "ok";
    },
    offer({ show, serial, ask }, { sender, tables: { tickets, offers } }) {
      const held = tickets.get({ show, serial });
      if (held?.holder !== sender) return "forbidden";
      if (held.isUsed) return "used";
      if (ask * 10n > held.paid * 11n) return "invalid";
      offers.put({ show, serial }, { seller: sender, ask });
      return "ok";
    },
    take({ show, serial, payment }, { sender, bank, tables: { tickets, offers } }) {
      const held = tickets.get({ show, serial });
      const offer = offers.get({ show, serial });
      if (held === undefined || offer?.ask !== payment || offer.seller === sender) return "invalid";
      if (held.isUsed) return "used";
      bank.take({ amount: payment });
      bank.pay({ to: offer.seller, amount: payment });
      offers.delete({ show, serial });
      tickets.put({ show, serial }, { holder: sender, paid: held.paid, isUsed: false });
      return "ok";
    },
    checkIn({ show, serial }, { sender, tables: { shows, tickets } }) {
      const row = shows.get({ show });
      const held = tickets.get({ show, serial });
      if (row === undefined || held?.holder !== sender) return "forbidden";
      if (held.isUsed) return "used";
      tickets.put({ show, serial }, { ...held, isUsed: true });
      shows.put({ show }, { ...row, admitted: row.admitted + 1 });
      return "ok";
    },
  },
  liabilities: ({ tables }) => [
    ...rowsOf(tables.tickets).map(({ paid }) => ({ amount: paid })),
    ...rowsOf(tables.waiting).map(({ deposit }) => ({ amount: deposit })),
  ],
  invariants: {
    onlyHoldersOffer: ({ tables }) =>
      rowsOf(tables.offers).every(({ show, serial, seller }) => tables.tickets.get({ show, serial })?.holder === seller),
    nobodyWaitsForAFreeSeat: ({ tables }) =>
      rowsOf(tables.waiting).every(({ show }) => tables.shows.get({ show })?.sold === tables.shows.get({ show })?.seats),
    oneGuestForEachTicket: ({ tables }) => rowsOf(tables.shows).every(({ admitted, sold }) => admitted <= sold),
  },
});
