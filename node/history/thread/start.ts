/** Starts the history thread, and gives the ledger's thread its keepers as if they were its own (HK1). HK2: it waits at a full queue. */

import { CommandFailure } from "../../../command/failure.ts";
import { type Port, transferOf } from "../../threads/port.ts";
import type { Threads } from "../../threads/threads.ts";
import type { HistoryThread, Keeper, Kept, LedgerReads } from "../keeper.ts";
import type { HistoryRequest, HistorySetup, KeeperRequest, KeeperResponse, Members, StateByKeeper } from "./messages.ts";
import { type Outcome, offerReads, type ReadsEnd, type ServedReads, unwrap } from "./reads.ts";
import type { StoreReads } from "./store_reads.ts";

export interface HistoryLimits {
  readonly queueBytesMax: number;
  readonly openAsksMax: number;
  /** The longest wait for the thread, which then counts as dead. */
  readonly waitMsMax: number;
}

/** The queue holds about 30 full blocks. */
export const HISTORY_THREAD_LIMITS: HistoryLimits = { queueBytesMax: 2 ** 24, openAsksMax: 64, waitMsMax: 120_000 };

export interface HistoryThreadOptions extends Omit<HistorySetup, "ledgerEnd" | "storeEnd"> {
  readonly threads: Pick<Threads, "start" | "fail">;
  readonly ledger: LedgerReads;
  readonly limits: HistoryLimits;
  /** The reads themselves if the store is on this thread, or else the end of those that its thread serves. */
  readonly store: StoreReads | ReadsEnd;
}

export interface RunningHistoryThread extends HistoryThread {
  /** NM10: the keeper of a deferred module can be opened, and its events decoded, only after this. It takes ids. */
  load(modules: readonly number[]): Promise<unknown>;
  stop(): Promise<void>;
}

const WAIT_MS = 1;

/** Stop it after its keepers. */
export async function startHistoryThread(options: HistoryThreadOptions): Promise<RunningHistoryThread> {
  const { threads, ledger, limits, store, ...given } = options;
  const served: ServedReads<never>[] = [];
  const serveHere = <Reads>(offer: ServedReads<Reads>, reads: Reads): ReadsEnd => {
    served.push(offer);
    offer.serve(reads);
    return offer.end;
  };
  const storeEnd = "wire" in store ? store : serveHere(offerReads<StoreReads>(threads.fail), store);
  const setup = { ...given, storeEnd, ledgerEnd: serveHere(offerReads<LedgerReads>(threads.fail), ledger) };
  const transfer = [...transferOf(setup.storeEnd), ...transferOf(setup.ledgerEnd)];
  const part = threads.start<HistorySetup, HistoryRequest, KeeperResponse>({
    name: "history",
    setup,
    transfer,
    bytesMax: limits.queueBytesMax,
  });
  const serve = (): void => {
    for (const reads of served) reads.poll();
  };
  const close = (): void => {
    for (const reads of served) reads.close();
  };
  const caller = new Caller(part.port, { ...limits, serve, fail: threads.fail });
  await part.started.catch((error: unknown) => {
    close();
    throw error;
  });
  return {
    open: ({ name }, own) => openRemote(caller, name, own),
    load: (modules) => caller.ask({ modules }),
    stop: () => part.stop().finally(close),
  };
}

interface CallerOptions extends HistoryLimits, Pick<Threads, "fail"> {
  /** Answers the history thread's reads. Without it, each thread could wait for the other. */
  readonly serve: () => void;
}

class Caller {
  stateByKeeper: StateByKeeper = new Map();
  readonly #port: Port<HistoryRequest, KeeperResponse>;
  readonly #options: CallerOptions;
  readonly #open = new Map<number, (outcome: Outcome) => void>();
  #nextId = 0;

  constructor(port: Port<HistoryRequest, KeeperResponse>, options: CallerOptions) {
    this.#port = port;
    this.#options = options;
    port.listen((response) => {
      if ("id" in response) {
        this.#open.get(response.id)?.(response);
        this.#open.delete(response.id);
      } else this.stateByKeeper = response.stateByKeeper;
    });
  }

  tell(request: HistoryRequest, bytes: number): void {
    this.#waitUntil(() => this.#port.hasRoom && this.#open.size < this.#options.openAsksMax);
    this.#port.send(request, { bytes });
  }

  ask(request: HistoryRequest): Promise<unknown> {
    return new Promise<Outcome>((resolve) => this.#request(request, resolve)).then(unwrap);
  }

  call(request: KeeperRequest): unknown {
    const outcomes: Outcome[] = [];
    this.#request(request, (outcome) => outcomes.push(outcome));
    this.#waitUntil(() => outcomes.length > 0);
    return unwrap(outcomes[0] as Outcome);
  }

  #request(request: HistoryRequest, onOutcome: (outcome: Outcome) => void): void {
    const id = this.#nextId++;
    this.tell({ ...request, id }, 0);
    this.#open.set(id, onOutcome);
  }

  #waitUntil(isDone: () => boolean): void {
    const { serve, fail, waitMsMax } = this.#options;
    const endMs = performance.now() + waitMsMax;
    while (!isDone()) {
      if (this.#port.isClosed) throw new CommandFailure("crash", "the history thread died; the log says why; start the node again");
      if (performance.now() > endMs) {
        const error = new CommandFailure("environment", `the history thread has not answered for ${waitMsMax / 1_000} s; check the disk`);
        this.#port.close();
        fail(error);
        throw error;
      }
      this.#port.blockUntil("handled", WAIT_MS);
      this.#port.poll();
      serve();
    }
  }
}

function openRemote<K extends Keeper>(caller: Caller, keeper: string, setup: unknown): Kept<K> {
  const members = caller.call({ keeper, member: undefined, args: [setup] }) as Members;
  const properties = new Map<string | undefined, unknown>();
  let toldBytes = 0;

  function standIn<Shape>(run: (request: KeeperRequest) => unknown, read = run): Shape {
    const descriptorOf = ({ name: member, isMethod }: Members[number]): PropertyDescriptor =>
      isMethod ? { value: (...args: unknown[]) => run({ keeper, member, args }) } : { get: () => read({ keeper, member, args: [] }) };
    return Object.defineProperties({}, Object.fromEntries(members.map((each) => [each.name, descriptorOf(each)]))) as Shape;
  }

  function readOnce(request: KeeperRequest): unknown {
    if (!properties.has(request.member)) properties.set(request.member, caller.call(request));
    return properties.get(request.member);
  }

  const told = standIn<ReturnType<Kept<K>["tell"]>>((request) => caller.tell(request, toldBytes));
  return {
    tell(bytes) {
      toldBytes = bytes;
      properties.clear();
      return told;
    },
    ask: standIn((request) => caller.ask(request)),
    call: standIn((request) => caller.call(request), readOnce),
    get bytes() {
      return caller.stateByKeeper.get(keeper)?.bytes ?? 0;
    },
    get gaps() {
      return caller.stateByKeeper.get(keeper)?.gaps ?? [];
    },
  };
}
