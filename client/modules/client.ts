/** `createClient({ urls, chainId, account }).use(api)`: a typed client for any declared module, derived at run time from its declaration. */

import "../codecs.ts";

import type { ModuleApi, Named } from "../../types/modules/declaration.ts";
import type { Account } from "../keys.ts";
import { createSender, type Sender, type SenderOptions } from "../sender.ts";
import { type CheckModules, createModuleCheck } from "./activation.ts";
import { type Failure, fail, withAdvice } from "./failures.ts";
import type { Client, ModuleOperation, OperationMethod } from "./interface.ts";
import { createNodes, type Node, type Nodes, type NodesOptions } from "./nodes.ts";
import { createEventMethod, createQueryMethod, createTableClient, type Read } from "./reads.ts";
import { encodeOperations, executedResult, unfinishedResult } from "./transactions.ts";

export interface ClientOptions extends NodesOptions, Pick<SenderOptions, "suite"> {
  /** Signs operations and pays their fees. A client that only reads needs none. */
  readonly account?: Account | undefined;
}

interface Session {
  readonly options: ClientOptions;
  readonly nodes: Nodes;
  readonly checkModules: CheckModules;
  /** CL15: the block of this client's last transaction. Reads wait for a state that includes it. */
  writtenHeight: number;
}

export function createClient(options: ClientOptions): Client {
  const session: Session = { options, nodes: createNodes(options), checkModules: createModuleCheck(options.chainId), writtenHeight: 0 };
  const send = createSend(session);
  const withModules = (modules: object): object => ({
    ...modules,
    send,
    use: (api: ModuleApi) => withModules({ ...modules, [api.name]: createModuleClient(api, { send, read: createRead(session, api) }) }),
  });
  return withModules({}) as Client;
}

function createModuleClient(api: ModuleApi, { send, read }: { readonly send: Client["send"]; readonly read: Read }): object {
  const operations = mapValues(
    api.operations,
    ({ name }) =>
      (input: unknown = {}): ModuleOperation => ({ api, name, input }),
  );
  return {
    ...mapValues(
      operations,
      (operation): OperationMethod =>
        (input, options) =>
          send([operation(input)], options),
    ),
    ...mapValues(api.tables, (table) => createTableClient(api, table, read)),
    ...mapValues(api.queries, (query) => createQueryMethod(api, query, read)),
    events: mapValues(api.events, (event) => createEventMethod(api, event, read)),
    operations,
  };
}

const mapValues = <From, To>(record: Named<From>, convert: (value: From) => To): Named<To> =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, convert(value)]));

function createRead(session: Session, api: ModuleApi): Read {
  return ({ minHeight = session.writtenHeight, signal } = {}, question) =>
    session.nodes.ask(async (node) => {
      const result = (await session.checkModules(node, [api], signal)) ?? (await question(node, signal));
      return "height" in result && result.height < minHeight ? fail("behind") : result;
    }, signal);
}

function createSend(session: Session): Client["send"] {
  const { options, nodes, checkModules } = session;
  const senders = new Map<Node, Sender>();
  const senderOf = (node: Node, account: Account): Sender => {
    const sender = senders.get(node) ?? createSender({ ...options, account, rpc: node.rpc }, node.light);
    senders.set(node, sender);
    return sender;
  };
  const notSent = (failure: Failure) => ({ ...failure, type: "notSent" }) as const;

  return async (operations, { sealed = false, atomic = true, signal } = {}) => {
    const { account } = options;
    if (account === undefined) return notSent(fail("noAccount"));
    const encoded = encodeOperations(operations, { isAtomic: atomic });
    if (!encoded.ok) return notSent(encoded);
    const apis = [...new Set(encoded.parts.flatMap(({ api }) => api ?? []))];
    // CL13: another node is asked to prepare only while nothing is signed, so an operation never gets two nonces.
    const prepared = await nodes.ask(async (node) => {
      const mismatch = await checkModules(node, apis, signal);
      if (mismatch !== undefined) return mismatch;
      const sender = senderOf(node, account);
      const transaction = await sender.prepare(encoded.slots, { isSealed: sealed });
      return "type" in transaction ? withAdvice(transaction) : ({ ok: true, sender, transaction } as const);
    }, signal);
    if (!prepared.ok) return notSent(prepared);
    const { sender, transaction } = prepared;
    const result = await sender.follow(transaction, { via: nodes.relay(), signal });
    if (result.type !== "executed") return unfinishedResult(result);
    session.writtenHeight = Math.max(session.writtenHeight, result.status.height);
    return executedResult(transaction, result.status, encoded);
  };
}
