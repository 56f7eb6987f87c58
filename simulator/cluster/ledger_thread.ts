/** EL5: a ledger on a thread of its own, in simulated time. Its messages are packed and copied as in a node. Each takes a seeded time in
 *  each direction, and none overtakes another. */

import { createStream } from "../../chaos/trace/streams.ts";
import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { LedgerPort, LedgerReply, LedgerRequest } from "../../engine/replica/ledger/messages.ts";
import { packRequest, unpackRequest } from "../../engine/replica/ledger/packed_block.ts";
import type { LedgerServer } from "../../engine/replica/ledger/server.ts";
import type { Application } from "../../types/application.ts";
import type { Host } from "./host.ts";

/** Undefined: the ledger replies at once. */
export type ConnectLedger = (server: LedgerServer, application: Application) => LedgerPort | undefined;

/** EL7: for each later block of a request. */
const OUT_OF_TIME_CHANCE = 0.03;

interface Process {
  readonly index: number;
  readonly life: number;
  readonly ledgerStall: LedgerStall;
  input(input: ReplicaInput): void;
}

/** The fault `stuckLedger`: holds the thread's replies back. */
export class LedgerStall {
  /** EF2: the replies that it has held. */
  count = 0;
  /** When the oldest one that it holds was due. */
  sinceUs: number | undefined;
  #held: (() => void)[] | undefined;

  begin(): void {
    this.#held ??= [];
  }

  end(): void {
    const held = this.#held ?? [];
    this.forget();
    for (const deliver of held) deliver();
  }

  /** The process has ended. */
  forget(): void {
    this.#held = undefined;
    this.sinceUs = undefined;
  }

  pass(deliver: () => void, nowUs: number): void {
    if (this.#held === undefined) return deliver();
    this.#held.push(deliver);
    this.count++;
    this.sinceUs ??= nowUs;
  }
}

/** `after` is a timer of the node's process. */
export function ledgerThreadOf(node: Process, { fixture, scheduler }: Host, after: (ms: number, act: () => void) => void): ConnectLedger {
  const { seed, protocol } = fixture.scenario;
  if (protocol.ledgerMs === undefined) return () => undefined;
  const [min, max] = protocol.ledgerMs;
  const stream = createStream(seed, `ledger/${node.index}/${node.life}`);

  /** Each timer delivers the oldest message, whichever has set it. */
  function createQueue<Message>(deliver: (message: Message) => void): (message: Message) => void {
    const waiting: Message[] = [];
    return (message) => {
      waiting.push(message);
      after((min + stream.real() * (max - min)) / 2, () => deliver(waiting.shift() as Message));
    };
  }

  return (server, application) => {
    const toEngine = createQueue<LedgerReply>((reply) =>
      node.ledgerStall.pass(() => node.input({ type: "ledger", reply }), scheduler.nowUs),
    );
    const toLedger = createQueue<LedgerRequest>((request) =>
      toEngine(copyOfReply(server.respond(request, () => !stream.chance(OUT_OF_TIME_CHANCE)))),
    );
    return (request) => void toLedger(copyOfRequest(request, application));
  };
}

function copyOfRequest(request: LedgerRequest, application: Application): LedgerRequest {
  if (request.type !== "execute") return structuredClone(request);
  return unpackRequest(structuredClone(packRequest(request)), application);
}

/** A snapshot's chunks never change, and a node fetches them while it writes them. */
function copyOfReply(reply: LedgerReply): LedgerReply {
  if (reply.type !== "executed") return structuredClone(reply);
  const { snapshot, ...rest } = reply;
  return { ...structuredClone(rest), snapshot };
}
