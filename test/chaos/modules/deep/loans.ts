/** Loans between two parties against collateral, with terms in blocks. */

import { defineApplication, rowsOf, t } from "../../../../scripts/entries/engine.ts";

const PRINCIPAL_MIN = 250n;
const TERM_BLOCKS = 12;
const GRACES_MAX = 1;

const loanId = t.u64;
export const application = defineApplication({
  name: "loans",
  tables: {
    loans: {
      key: { id: t.u64 },
      value: {
        borrower: t.account,
        lender: t.account,
        state: t.enum("requested", "funded", "running", "late", "repaid", "seized"),
        principal: t.u128,
        collateral: t.u128,
        fee: t.u128,
        repaid: t.u128,
        claimed: t.u128,
        dueHeight: t.u64,
        graces: t.u8,
      },
    },
    counter: { key: {}, value: { next: t.u64 } },
  },
  operations: {
    request: { principal: t.u128, collateral: t.u128 },
    fund: { loanId },
    draw: { loanId },
    repay: { loanId, amount: t.u128 },
    claim: { loanId },
    markLate: { loanId },
    grant: { loanId, blocks: t.u8 },
    seize: { loanId },
    close: { loanId },
  },
  errors: {
    invalid: "Check the amounts.",
    forbidden: "Sign with another key.",
    wrongState: "The loan is not in the state for this.",
    notDue: "Wait until the loan is due.",
    unclaimed: "The lender has money to claim.",
  },
  execute: {
    request({ principal, collateral }, { sender, bank, tables: { loans, counter } }) {
      if (principal < PRINCIPAL_MIN || collateral * 2n < principal * 3n) return "invalid";
      const id = counter.get({})?.next ?? 100;
      counter.put({}, { next: id + 1 });
      bank.take({ amount: collateral });
      const zeros = { fee: 0n, repaid: 0n, claimed: 0n, dueHeight: 0, graces: 0 };
      loans.put({ id }, { borrower: sender, lender: sender, state: "requested", principal, collateral, ...zeros });
      return "ok";
    },
    fund({ loanId: id }, { sender, bank, tables: { loans } }) {
      const loan = loans.get({ id });
      if (loan?.state !== "requested") return "wrongState";
      if (loan.borrower === sender) return "forbidden";
      bank.take({ amount: loan.principal });
      loans.put({ id }, { ...loan, lender: sender, state: "funded" });
      return "ok";
    },
    draw({ loanId: id }, { sender, height, bank, tables: { loans } }) {
      const loan = loans.get({ id });
      if (loan?.state !== "funded") return "wrongState";
      if (loan.borrower !== sender) return "forbidden";
      loans.put({ id }, { ...loan, state: "running", dueHeight: height + TERM_BLOCKS });
      bank.pay({ to: sender, amount: loan.principal });
      return "ok";
    },
    repay({ loanId: id, amount }, { sender, bank, tables: { loans } }) {
      const loan = loans.get({ id });
      if (loan?.state !== "running" && loan?.state !== "late") return "wrongState";
      if (loan.borrower !== sender) return "forbidden";
      const repaid = loan.repaid + amount;
      if (amount === 0n || repaid > loan.principal + loan.fee) return "invalid";
      bank.take({ amount });
      loans.put({ id }, { ...loan, repaid, state: repaid === loan.principal + loan.fee ? "repaid" : loan.state });
      return "ok";
    },
    claim({ loanId: id }, { sender, bank, tables: { loans } }) {
      const loan = loans.get({ id });
      if (loan?.lender !== sender) return "forbidden";
      const amount = loan.repaid - loan.claimed;
      if (amount === 0n) return "invalid";
      loans.put({ id }, { ...loan, claimed: loan.repaid });
      bank.pay({ to: sender, amount });
      return "ok";
    },
    markLate({ loanId: id }, { height, tables: { loans } }) {
      const loan = loans.get({ id });
      if (loan?.state !== "running") return "wrongState";
      if (height <= loan.dueHeight) return "notDue";
      loans.put({ id }, { ...loan, state: "late", fee: loan.fee + loan.principal / 50n });
      return "ok";
    },
    grant({ loanId: id, blocks }, { sender, height, tables: { loans } }) {
      const loan = loans.get({ id });
      if (loan?.state !== "late" || loan.graces >= GRACES_MAX) return "wrongState";
      if (loan.lender !== sender) return "forbidden";
      if (blocks < 4) return "invalid";
      loans.put({ id }, { ...loan, state: "running", dueHeight: height + blocks, graces: loan.graces + 1 });
      return "ok";
    },
    seize({ loanId: id }, { sender, bank, tables: { loans } }) {
      const loan = loans.get({ id });
      if (loan?.state !== "late") return "wrongState";
      if (loan.lender !== sender) return "forbidden";
      const owed = loan.principal + loan.fee - loan.repaid;
      loans.put({ id }, { ...loan, state: "seized", collateral: loan.collateral - owed });
      bank.pay({ to: sender, amount: owed });
      return "ok";
    },
    close({ loanId: id }, { sender, bank, tables: { loans } }) {
      const loan = loans.get({ id });
      if (loan?.borrower !== sender) return "forbidden";
      if (!["requested", "repaid", "seized"].includes(loan.state)) return "wrongState";
      if (loan.claimed < loan.repaid) return "unclaimed";
      loans.delete({ id });
      bank.pay({ to: sender, amount: loan.collateral });
      return "ok";
    },
  },
  liabilities: ({ tables }) =>
    rowsOf(tables.loans).map(({ state, principal, collateral, repaid, claimed }) => ({
      amount: collateral + repaid - claimed + (state === "funded" ? principal : 0n),
    })),
  invariants: {
    repaidIsWhole: ({ tables }) =>
      rowsOf(tables.loans).every(({ state, principal, fee, repaid }) => state !== "repaid" || repaid === principal + fee),
    gracesAreBounded: ({ tables }) => rowsOf(tables.loans).every(({ graces }) => graces <= GRACES_MAX),
  },
});
