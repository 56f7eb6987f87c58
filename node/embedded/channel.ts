/** EN6: the requests of a program to its own node. They travel as messages between two threads of one process, so no other program can
 *  answer in the node's place. Both ends are here, and import nothing. */

/** Resolves with undefined if the node has no response now: it restarts or has ended, lacks the module, or the signal has aborted. */
export type AskNode = (module: string, request: unknown, signal: AbortSignal) => Promise<unknown>;

export type ProgramMessage =
  | { readonly type: "ask"; readonly id: number; readonly module: string; readonly request: unknown }
  | { readonly type: "abort"; readonly id: number };

export interface NodeResponse {
  readonly type: "response";
  readonly id: number;
  readonly response: unknown;
}

export interface ProgramEnd {
  readonly ask: AskNode;
  receive(message: NodeResponse): void;
  /** Ends all requests, also later ones. */
  close(): void;
}

export function createProgramEnd(send: (message: ProgramMessage) => void): ProgramEnd {
  const open = new Map<number, (response: unknown) => void>();
  let lastId = 0;
  let isClosed = false;
  return {
    ask: (module, request, signal) =>
      new Promise((resolve) => {
        if (isClosed || signal.aborted) return resolve(undefined);
        const id = ++lastId;
        function finish(response: unknown): void {
          open.delete(id);
          signal.removeEventListener("abort", abort);
          resolve(response);
        }
        function abort(): void {
          send({ type: "abort", id });
          finish(undefined);
        }
        open.set(id, finish);
        signal.addEventListener("abort", abort);
        send({ type: "ask", id, module, request });
      }),
    receive: ({ id, response }) => open.get(id)?.(response),
    close() {
      isClosed = true;
      for (const finish of open.values()) finish(undefined);
    },
  };
}

/** Returns the handler of the program's messages. `respond` may reject, as when the ledger's thread ends. The program then asks over the
 *  RPC, which explains the failure. */
export function createNodeEnd(respond: AskNode, send: (message: NodeResponse) => void): (message: ProgramMessage) => void {
  const open = new Map<number, AbortController>();
  return (message) => {
    const { id } = message;
    if (message.type === "abort") return open.get(id)?.abort();
    const running = new AbortController();
    open.set(id, running);
    void respond(message.module, message.request, running.signal)
      .catch(() => undefined)
      .then((response) => {
        open.delete(id);
        if (!running.signal.aborted) send({ type: "response", id, response });
      });
  };
}
