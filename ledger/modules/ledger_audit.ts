/** MK51: the audit of a real ledger, for `audit` of its options. Tests and the simulator import it, and a validator does not. */

import { AssertionError } from "../../types/assert.ts";
import { BLOCK_WORK_BOUND } from "../../types/fees/work.ts";
import type { AccountId } from "../../types/ids.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { Intake } from "../bank/intake.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerOptions } from "../ledger.ts";
import { decodeAccountRecord } from "../proofs/account_proof.ts";
import { Audit, type AuditedModule, type AuditViolation } from "./audit.ts";

type StartAudit = NonNullable<LedgerOptions["audit"]>;

const READING = { module: "kernel", name: "audit", access: "read", workMax: Number.MAX_SAFE_INTEGER } as const;

/** `report` is called at the end of `execute`, when the state is complete. */
export function auditWith(report: (violation: AuditViolation, height: number) => void): StartAudit {
  return (state, executor) => {
    const { runtime, dispatch } = executor;
    const { accounts, undo, options, meta } = state;
    const audit = new Audit(options.genesis.parameters.feeAsset);
    const intake = new Intake(accounts.table, undo);
    accounts.intake = intake;

    const legacyModules = (): AuditedModule[] =>
      state.modules.flatMap(({ api: { name } }, at) => {
        const { reservedAccount: account, funds } = dispatch.hooks[at] ?? {};
        return account === undefined ? [] : [{ name, account, funds, invariants: undefined }];
      });
    const declaredModules = (): AuditedModule[] =>
      runtime.instances.map(({ stored: { api }, funds, invariants }) => ({
        name: api.name,
        account: moduleAccountOf(api.id),
        funds,
        invariants,
      }));

    return () => {
      runtime.setBlock(meta);
      const violation = audit.check({
        modules: [...legacyModules(), ...declaredModules()],
        takings: intake.drain(),
        postedOf(account, asset) {
          const slot = accounts.find(accountKey(account as AccountId, asset));
          return slot === 0 ? undefined : decodeAccountRecord(accounts.table.record(slot));
        },
        read: (run) => runtime.frame.call({ ...READING, run }, undefined, undefined),
      });
      if (violation !== undefined) report(violation, meta.height);
      const { total } = executor.work;
      if (total > BLOCK_WORK_BOUND)
        report({ invariant: "work", detail: `the block has counted ${total} work, and may count ${BLOCK_WORK_BOUND}` }, meta.height);
    };
  };
}

export function throwViolation({ detail }: AuditViolation, height: number): never {
  throw new AssertionError(`At height ${height}, ${detail}`);
}

/** `execute` throws at the first violation. */
export const strictAudit: StartAudit = auditWith(throwViolation);
