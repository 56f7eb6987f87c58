/** Shared wallets. A payment needs the approval of several owners, and then waits for a day. */

import { defineApplication, rowsOf, t } from "../../../../scripts/entries/engine.ts";

const DELAY_MS = 86_400_000;

const name = t.text(16);
export const application = defineApplication({
  name: "treasury",
  tables: {
    wallets: { key: { name }, value: { admin: t.account, threshold: t.u8, balance: t.u128, reserved: t.u128 } },
    owners: { key: { name, owner: t.account }, value: {} },
    proposals: {
      key: { id: t.u32 },
      value: {
        name,
        proposer: t.account,
        to: t.account,
        amount: t.u128,
        edition: t.u32,
        approvals: t.u8,
        status: t.enum("open", "queued", "paid", "cancelled"),
        readyMs: t.u64,
      },
    },
    approvals: { key: { id: t.u32, owner: t.account }, value: { edition: t.u32 } },
  },
  operations: {
    create: { wallet: name, threshold: t.u8, deposit: t.u128 },
    addOwner: { wallet: name, account: t.account },
    propose: { wallet: name, to: t.account, amount: t.u128 },
    amend: { proposal: t.u32, amount: t.u128 },
    approve: { proposal: t.u32 },
    revoke: { proposal: t.u32 },
    queue: { proposal: t.u32 },
    pay: { proposal: t.u32 },
    cancel: { proposal: t.u32 },
  },
  errors: {
    invalid: "Check the input.",
    forbidden: "Sign with another key.",
    wrongStatus: "The proposal is not in the status for this.",
    tooFew: "Collect more approvals.",
    tooMuch: "The wallet lacks the money.",
    tooEarly: "Wait for a day.",
  },
  execute: {
    create({ wallet, threshold, deposit }, { sender, bank, tables: { wallets, owners } }) {
      if (wallets.has({ name: wallet }) || threshold < 2 || threshold > 5) return "invalid";
      bank.take({ amount: deposit });
      wallets.put({ name: wallet }, { admin: sender, threshold, balance: deposit, reserved: 0n });
      owners.put({ name: wallet, owner: sender }, {});
      return "ok";
    },
    addOwner({ wallet, account }, { sender, tables: { wallets, owners } }) {
      if (wallets.get({ name: wallet })?.admin !== sender) return "forbidden";
      if (owners.has({ name: wallet, owner: account })) return "invalid";
      owners.put({ name: wallet, owner: account }, {});
      return "ok";
    },
    propose({ wallet, to, amount }, { sender, tables: { owners, proposals, approvals } }) {
      if (!owners.has({ name: wallet, owner: sender })) return "forbidden";
      if (amount === 0n) return "invalid";
      const id = proposals.count + 1;
      proposals.put({ id }, { name: wallet, proposer: sender, to, amount, edition: 0, approvals: 1, status: "open", readyMs: 0 });
      approvals.put({ id, owner: sender }, { edition: 0 });
      return "ok";
    },
    amend({ proposal: id, amount }, { sender, tables: { proposals } }) {
      const proposal = proposals.get({ id });
      if (proposal?.proposer !== sender) return "forbidden";
      if (proposal.status !== "open") return "wrongStatus";
      if (amount === 0n) return "invalid";
      proposals.put({ id }, { ...proposal, amount, edition: proposal.edition + 1, approvals: 0 });
      return "ok";
    },
    approve({ proposal: id }, { sender: owner, tables: { owners, proposals, approvals } }) {
      const proposal = proposals.get({ id });
      if (proposal?.status !== "open") return "wrongStatus";
      if (!owners.has({ name: proposal.name, owner }) || approvals.get({ id, owner })?.edition === proposal.edition) return "forbidden";
      approvals.put({ id, owner }, { edition: proposal.edition });
      proposals.put({ id }, { ...proposal, approvals: proposal.approvals + 1 });
      return "ok";
    },
    revoke({ proposal: id }, { sender: owner, tables: { wallets, proposals, approvals } }) {
      const proposal = proposals.get({ id });
      if (proposal === undefined || proposal.status === "paid" || proposal.status === "cancelled") return "wrongStatus";
      if (approvals.get({ id, owner })?.edition !== proposal.edition) return "forbidden";
      approvals.delete({ id, owner });
      proposals.put({ id }, { ...proposal, approvals: proposal.approvals - 1, status: "open" });
      if (proposal.status === "queued") release(wallets, proposal);
      return "ok";
    },
    queue({ proposal: id }, { timeMs, tables: { wallets, proposals } }) {
      const proposal = proposals.get({ id });
      const wallet = proposal && wallets.get({ name: proposal.name });
      if (proposal?.status !== "open" || wallet === undefined) return "wrongStatus";
      if (proposal.approvals < wallet.threshold) return "tooFew";
      if (proposal.amount > wallet.balance - wallet.reserved) return "tooMuch";
      wallets.put({ name: proposal.name }, { ...wallet, reserved: wallet.reserved + proposal.amount });
      proposals.put({ id }, { ...proposal, status: "queued", readyMs: timeMs + DELAY_MS });
      return "ok";
    },
    pay({ proposal: id }, { timeMs, bank, tables: { wallets, proposals } }) {
      const proposal = proposals.get({ id });
      const wallet = proposal && wallets.get({ name: proposal.name });
      if (proposal?.status !== "queued" || wallet === undefined) return "wrongStatus";
      if (timeMs < proposal.readyMs) return "tooEarly";
      const { name, to, amount } = proposal;
      wallets.put({ name }, { ...wallet, balance: wallet.balance - amount, reserved: wallet.reserved - amount });
      proposals.put({ id }, { ...proposal, status: "paid" });
      bank.pay({ to, amount });
      return "ok";
    },
    cancel({ proposal: id }, { sender, tables: { wallets, proposals } }) {
      const proposal = proposals.get({ id });
      if (proposal?.proposer !== sender) return "forbidden";
      if (proposal.status === "cancelled") return "wrongStatus";
      proposals.put({ id }, { ...proposal, status: "cancelled" });
      if (proposal.status !== "queued") return "ok";
      release(wallets, proposal);
      return "ok";
    },
  },
  liabilities: ({ tables }) => rowsOf(tables.wallets).map(({ balance }) => ({ amount: balance })),
  invariants: {
    queuedIsApproved: ({ tables }) =>
      rowsOf(tables.proposals).every(
        ({ id, name, status, edition }) =>
          status !== "queued" ||
          rowsOf(tables.approvals).filter((each) => each.id === id && each.edition === edition).length >=
            (tables.wallets.get({ name })?.threshold ?? 0),
      ),
    reservedIsQueued: ({ tables }) =>
      rowsOf(tables.wallets).every(({ name, balance, reserved }) => {
        const queued = rowsOf(tables.proposals).filter((each) => each.name === name && each.status === "queued");
        return reserved <= balance && reserved === queued.reduce((sum, { amount }) => sum + amount, 0n);
      }),
  },
});

function release(wallets, { name, amount }) {
  const wallet = wallets.get({ name });
  wallets.put({ name }, { ...wallet, reserved: wallet.reserved - amount });
}
