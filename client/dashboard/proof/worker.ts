/** The worker of the page. It verifies responses with the SDK's light client (about 25 ms for a certificate) and runs the tasks of panels. Unless the
 *  page names a chain, it trusts the first genesis that it sees; the dashboard shows that chain's id for the user to compare. */

import type { ChainId } from "../../../types/ids.ts";
import type { ModuleApi } from "../../../types/modules/declaration.ts";
import { declarationFromJson } from "../../../types/modules/declaration_json.ts";
import { isLongKind } from "../../../types/modules/long_operation.ts";
import { modulesRoute } from "../../../types/rpc/module_routes.ts";
import { operationFields } from "../../../types/rpc/transactions.ts";
import { shownOperations } from "../../../types/transactions/operation_json.ts";
import { hashHeader } from "../../certified_header.ts";
import { createChainKnowledge } from "../../chain_knowledge.ts";
import { createNodeLightClient, type LightClientOptions, type NodeLightClient } from "../../light_client.ts";
import { type CallRoute, createRouteCaller } from "../../route_caller.ts";
import { createRpc, type Rpc } from "../../rpc.ts";
import type { Checked, Question, Unanswered, WorkerRequest, WorkerResponse } from "./questions.ts";

/** The worker's global object, which the DOM types do not describe. */
const own = globalThis as unknown as {
  onmessage: (event: MessageEvent<WorkerRequest>) => void;
  postMessage(response: WorkerResponse): void;
};

export interface Node {
  readonly rpc: Rpc;
  readonly call: CallRoute;
  readonly chainId: ChainId;
  readonly light: NodeLightClient;
  /** For `createClient`, with `chainId`. */
  readonly checkpoint: LightClientOptions["checkpoint"];
  /** This node, and then those to which a client may fail over. */
  readonly urls: readonly string[];
}

/** What a panel's `worker.ts` exports as `tasks`, by the `type` of the task. */
export type Tasks = Readonly<Record<string, (task: never, node: Node) => Promise<unknown>>>;

const NO_PROOF = { ok: false, reason: "noProof" } as const;
const DEADLINE_MS = 10_000;
const nodes = new Map<string, Promise<Node | undefined>>();
let chainId: ChainId | undefined;
/** CL10: the page of a testnet asks several nodes. */
const knowledge = createChainKnowledge();

async function open({ path, trust }: WorkerRequest): Promise<Node | undefined> {
  const rpc = createRpc({ baseUrl: path, deadlineMs: DEADLINE_MS });
  const genesis = await rpc.genesis();
  if (!genesis.ok) return undefined;
  chainId ??= trust?.chainId ?? genesis.value.chainId;
  const known: Rpc = { ...rpc, genesis: async () => genesis };
  // A node of another chain gets no shared knowledge, so that its genesis is reported as a mismatch.
  const shared = genesis.value.chainId === chainId ? knowledge : createChainKnowledge();
  const call = createRouteCaller({ baseUrl: path, deadlineMs: DEADLINE_MS });
  const checkpoint = trust === undefined ? "genesis" : trust.checkpoint;
  const urls = [...new Set([path, ...(trust?.nodes ?? [])])];
  return { rpc: known, call, chainId, checkpoint, urls, light: createNodeLightClient({ rpc: known, chainId, checkpoint }, shared) };
}

async function run(request: WorkerRequest, tasks: ReadonlyMap<string, Tasks[string]>): Promise<unknown> {
  const { path, task } = request;
  const opening = nodes.get(path) ?? open(request);
  nodes.set(path, opening);
  const node = await opening;
  if (node !== undefined) return (tasks.get(task.type) ?? check)(task as never, node);
  nodes.delete(path);
  return unanswered("the node does not respond");
}

async function check(question: Question, { light, call }: Node): Promise<Checked<Question["type"]>> {
  switch (question.type) {
    case "head": {
      if (question.pushed === undefined) return light.head();
      const proven = await light.verifyStateRoot(question.pushed);
      return proven.ok ? { ...proven, value: proven.header.height } : proven;
    }
    case "block": {
      const proven = await light.block(question.height);
      return proven.ok ? { ...proven, value: { hash: hashHeader(proven.header), transactions: proven.value } } : proven;
    }
    case "place":
      return light.place(question.hash);
    case "balance":
      return light.balance(question);
    case "receipt": {
      const proven = await light.receipt(question.hash);
      if (!proven.ok) return proven;
      const { height, codes } = proven.value;
      return codes === undefined ? NO_PROOF : { ...proven, value: { height, ...codes } };
    }
    case "content": {
      const proven = await light.content(question.hash);
      if (!proven.ok) return proven;
      if (proven.value === undefined) return NO_PROOF;
      const { sender, operations: slots } = proven.value;
      const apis = slots.some(({ kind }) => isLongKind(kind)) ? await declarationsOf(call) : undefined;
      const shown = [...shownOperations(slots, apis)];
      // The node may have decoded an old operation by a version that is no longer active.
      if (apis !== undefined && shown.some(({ position, fields }) => isLongKind(slots[position]?.kind ?? 0) && fields.slots === undefined))
        return NO_PROOF;
      const operations = shown.map(({ fields }) => operationFields.write(fields));
      return { ...proven, value: { sender, slotCount: slots.length, operations } };
    }
    default:
      return question satisfies never;
  }
}

/** The bytes of an operation are proven, but the declarations that decode them are taken from the node on trust. Undefined on a chain
 *  without upgrade plans. */
async function declarationsOf(call: CallRoute): Promise<readonly ModuleApi[] | undefined> {
  const list = await call(modulesRoute, {});
  if (!list.ok || (list.value.modules.length === 0 && list.value.nextSequence === 1)) return undefined;
  return list.value.modules.map(({ declaration }) => declarationFromJson(declaration)).flatMap((read) => ("api" in read ? [read.api] : []));
}

/** Answers the page's questions, and the tasks that panels add. */
export function serveTasks(ofPanels: readonly Tasks[]): void {
  const tasks = new Map(ofPanels.flatMap((each) => Object.entries(each)));
  own.onmessage = ({ data }) => {
    const respond = (result: unknown): void => own.postMessage({ id: data.id, result });
    run(data, tasks).then(respond, (error: unknown) => respond(unanswered(String(error))));
  };
}

const unanswered = (text: string): Unanswered => ({ ok: false, reason: "unanswered", text });
