/** RE5: adds the replies of an application's operations to a call's result. A proven result gets proven replies. */

import type { ModuleApi } from "../../types/modules/declaration.ts";
import { OPERATION_CODES } from "../../types/transactions/result_codes.ts";
import type { PreparedTransaction } from "../open.ts";
import type { OperationOptions, OperationResult, ResumeOptions } from "./interface.ts";
import { withProve } from "./later_proof.ts";
import type { Session } from "./session.ts";
import type { EncodedOperations } from "./transactions.ts";

type Resume = (transaction: PreparedTransaction | Uint8Array, options?: ResumeOptions) => Promise<OperationResult>;
type Parts = EncodedOperations["parts"];

interface Replying {
  /** Unknown for bytes that another process has signed. */
  readonly parts: Parts | undefined;
  readonly transaction: PreparedTransaction | Uint8Array;
  readonly options: Pick<OperationOptions, "signal" | "join">;
}

export const declaresReply = ({ api, name = "" }: Parts[number]): boolean => Object.hasOwn(api?.replies ?? {}, name);

export function createReplies(session: Session, resumeBare: Resume) {
  /** So that a transaction that is resumed still gets its replies. */
  const partsOf = new WeakMap<object, Parts>();
  const used = new Map<number, ModuleApi>();
  let reader: Promise<ReturnType<typeof import("./reply_reader.ts").createReplyReader>> | undefined;

  async function resume(transaction: Replying["transaction"], options: ResumeOptions = {}): Promise<OperationResult> {
    const result = await resumeBare(transaction, options);
    return add(result, { parts: partsOf.get(transaction), transaction, options });
  }

  async function add(result: OperationResult, { parts, transaction: given, options }: Replying): Promise<OperationResult> {
    if (result.type === "unfinished" && parts !== undefined) partsOf.set(result.transaction, parts);
    if (result.type !== "executed") return result;
    const { operationCodes } = result.status;
    const due = parts?.filter((part) => declaresReply(part) && operationCodes[part.first] === OPERATION_CODES.ok);
    const apis = due === undefined ? [...used.values()] : [...new Set(due.map(({ api }) => api as ModuleApi))];
    const transaction = given instanceof Uint8Array ? { hash: result.hash, bytes: given } : given;
    if (parts !== undefined) partsOf.set(transaction, parts);
    const again = {
      transaction,
      resume: (same: PreparedTransaction, how?: ResumeOptions) =>
        resume(same, { part: result.part, ...(options.join === false && { join: false }), ...how }),
    };
    // An unproven failure may turn out to be a success, so its `prove` must bring the replies too.
    if (apis.length === 0 || !operationCodes.includes(OPERATION_CODES.ok))
      return result.proven === "none" && parts?.some(declaresReply) === true ? withProve({ ...result }, again) : result;
    reader ??= import("./reply_reader.ts").then(({ createReplyReader }) => createReplyReader(session));
    const read = await (await reader)({ result, apis, due, bytes: transaction.bytes, signal: options.signal });
    if (read.ok) {
      const replies = (parts?.map(({ first }) => first) ?? [...operationCodes.keys()]).map((slot) => read.bySlot.get(slot));
      return withProve({ ...result, replies, reply: replies.find((each) => each !== undefined) }, again);
    }
    if (due === undefined || !result.ok) return result;
    const advice = `It has succeeded in block ${result.height}, so do not send it again. No node gave its reply (${read.reason}). ${read.advice}`;
    return { ok: false, type: "unfinished", reason: "noReply", advice, transaction, mayHappenUntil: result.height };
  }

  return {
    add,
    resume,
    /** `resume` asks these applications for the replies to bytes whose operations it does not know. */
    use(api: ModuleApi): void {
      if (api.replies !== undefined) used.set(api.id, api);
    },
  };
}
