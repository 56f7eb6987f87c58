/** A thread of its own for all that takes the page too long: it checks what nodes say by the light client of the SDK (a certificate takes some 25 ms), and
 *  signs and seals orders. The chain is the one of the first genesis that it hears; who knows the chain's id compares it with what the page shows. */

import { validatorsOf } from "../../client/genesis.ts";
import { createLightClient, type LightClient } from "../../client/light_client.ts";
import { verifyMarketEvent } from "../../client/market_proof.ts";
import { createRpc, type Rpc } from "../../client/rpc.ts";
import type { ChainId, Height } from "../../types/ids.ts";
import type { Asked, Checked, Done, Question, Told } from "./questions.ts";
import { perform } from "./trading.ts";

/** What a worker has; the types of pages know it not. */
const own = globalThis as unknown as {
  onmessage: (event: MessageEvent<Asked>) => void;
  postMessage(told: unknown): void;
};

export interface Node {
  readonly rpc: Rpc;
  readonly chainId: ChainId;
  readonly light: LightClient;
}

const DEADLINE_MS = 10_000;
const nodes = new Map<string, Promise<Node | undefined>>();
let chainId: ChainId | undefined;

async function open(path: string): Promise<Node | undefined> {
  const rpc = createRpc({ baseUrl: path, deadlineMs: DEADLINE_MS });
  const genesis = await rpc.genesis();
  if (!genesis.ok) return undefined;
  chainId ??= genesis.value.chainId;
  const known: Rpc = { ...rpc, genesis: async () => genesis };
  return { rpc: known, chainId, light: createLightClient({ rpc: known, chainId, checkpoint: "genesis" }) };
}

async function answer({ path, message }: Asked): Promise<Checked<Question["type"]> | Done> {
  const opening = nodes.get(path) ?? open(path);
  nodes.set(path, opening);
  const node = await opening;
  if (node === undefined) nodes.delete(path);
  if ("seed" in message) return node === undefined ? { isDone: false, text: "the node does not answer" } : perform(message, node);
  return node === undefined ? { ok: false, reason: "unanswered" } : check(message, node);
}

function check(question: Question, { rpc, light, chainId: chain }: Node): Promise<Checked<Question["type"]>> {
  switch (question.type) {
    case "head":
      return light.head();
    case "block":
      return light.block(question.height);
    case "place":
      return light.place(question.hash);
    case "balance":
      return light.balance(question);
    case "fill":
      return checkFill({ height: question.height as Height, index: question.index }, { rpc, chainId: chain });
    default:
      return question satisfies never;
  }
}

async function checkFill(
  place: { readonly height: Height; readonly index: number },
  { rpc, chainId: chain }: Pick<Node, "rpc" | "chainId">,
) {
  const [genesis, shown] = await Promise.all([rpc.genesis(), rpc.marketEvent(place)]);
  // Validators certify a state that has it some blocks later.
  if (!genesis.ok || !shown.ok) return { ok: false, reason: "notCertified" } as const;
  const proven = verifyMarketEvent(shown.value, { chainId: chain, validators: validatorsOf(genesis.value.genesis) });
  // Only the set of genesis is known here.
  if (!proven.ok && proven.reason === "wrongEpoch") return { ok: false, reason: "checkpointNeeded" } as const;
  const isAsked = proven.ok && proven.value.height === place.height && proven.value.index === place.index;
  return proven.ok && !isAsked ? ({ ok: false, reason: "wrongRoot" } as const) : proven;
}

own.onmessage = ({ data }) => {
  const told = (answered: Told["answer"]): void => own.postMessage({ id: data.id, answer: answered } satisfies Told);
  // Whoever waits on the page hears of a fault of ours, too.
  const failed = (error: unknown): void => told({ ok: false, reason: "unanswered", isDone: false, text: String(error) });
  answer(data).then(told, failed);
};
