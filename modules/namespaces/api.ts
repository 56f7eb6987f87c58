/** The declaration of the namespaces module: logs that the chain orders for rollups (SPEC.md). */

import type { AccountId } from "../../types/ids.ts";
import { defineModule } from "../../types/modules/declaration.ts";
import { t } from "../../types/schema/index.ts";
import { DATA_BYTES_MAX, NAME_BYTES_MAX, NAME_RULE, PARTS_BYTES_MAX, PARTS_MAX } from "./wire/parts.ts";

/** As a namespace's writer: every account may append. */
export const ANYBODY = "0".repeat(64) as AccountId;
/** The head of a namespace without entries. */
export const EMPTY_HEAD = "0".repeat(64);

const name = t.text(NAME_BYTES_MAX);

/** The module of shared sequencing. `namespace` of the SDK encodes its parts and verifies its entries. */
export const namespaces = defineModule({
  id: 14,
  name: "namespaces",
  version: 1,
  maturity: "beta",
  gas: { open: 16, sequence: 128 },
  /** What opening a namespace locks for good, in the fee asset. */
  parameters: { deposit: t.u128 },
  tables: {
    /** SQ1. `lastHeight` is that of the last entry, or of the opening. */
    logs: {
      key: { name },
      value: { owner: t.account, writer: t.account, count: t.u64, head: t.hash, lastHeight: t.u64 },
      depth: 22,
      ordered: true,
    },
  },
  rows: { logs: { stake: 1 } },
  operations: {
    open: { name, writer: t.account },
    /** `parts` is what `encodeParts` returns. */
    sequence: { parts: t.trailingBytes(PARTS_BYTES_MAX) },
  },
  events: {
    opened: { name, owner: t.indexed(t.account), writer: t.account },
    /** `previous` is the head before the entry. The data is the event's attachment (MK26). */
    appended: { name, index: t.u64, sender: t.account, dataHash: t.hash, bundleHash: t.hash, previous: t.hash },
  },
  queries: { status: { input: {}, output: { deposit: t.u128, namespaces: t.u32 } } },
  errors: {
    badName: `Choose a name of ${NAME_RULE}.`,
    nameTaken: "A namespace with this name exists, and none is ever closed. Choose another name.",
    badParts: `Send 1 to ${PARTS_MAX} parts with at most ${DATA_BYTES_MAX} bytes of data in all, encoded as the SDK does.`,
    namespaceNotFound: "A part names a namespace that nobody has opened, so no part was appended. See: sealstone namespace show",
    notWriter: "A part names a namespace that only another account may write, so no part was appended.",
  },
});
