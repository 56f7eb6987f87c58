/** Which transactions go through admission control, and what it is notified of. */

import t from "tap";
import type { TransactionIngressOptions } from "../../../node/ingress/transaction_ingress.ts";
import type { Refusal } from "../../../types/application.ts";
import { bench, bytesOf, hashOf, peer, settle } from "./ingress_bench.ts";

t.test("W1: fromClient applies admission control and reports each result; peers, requests and exempt transactions bypass it", async (t) => {
  const entered: string[] = [];
  const left: (string | undefined)[] = [];
  const closed: Refusal = { code: "busy", canRetry: true, advice: "later", retryAfterMs: 50 };
  const admissionControl: TransactionIngressOptions["admissionControl"] = {
    admissionRequest: () => ({
      enter({ client }) {
        entered.push(client);
        return entered.length > 3 ? closed : undefined;
      },
    }),
    leave: (_submission, hash, refusal) => left.push(hash ?? refusal?.code),
  };
  const { ingress, checked } = bench({
    admissionControl,
    isPending: (hash) => hash === hashOf(7),
    submissionOf: ({ sender, sealed }, connection) =>
      sealed === undefined ? { client: `${sender}${connection}`, work: 1, offer: 1 } : undefined,
  });
  const results = ingress.fromClient(bytesOf(1, 0, 2, 201, 3, 7, 160), "socket");
  await settle();
  await settle();
  for (const byte of [1, 2, 160])
    ingress.onAdmitted(hashOf(byte), byte === 2 ? { code: "poolFull", canRetry: true, advice: "" } : undefined);
  t.match(await results, [
    { refusal: undefined },
    { refusal: { code: "malformed" } },
    { refusal: { code: "poolFull" } },
    { refusal: { code: "badSignature" } },
    { hash: hashOf(3), refusal: closed },
    { hash: hashOf(7), refusal: undefined },
    { refusal: undefined },
  ]);
  t.same(entered, ["socket", "socket", "socket", "socket"]);
  t.same(left, ["badSignature", hashOf(1), "poolFull"], "each once, with its hash where the pool took it, or its refusal (W12)");
  t.notOk(checked.includes(3), "no work for what is refused");
  await ingress.fromGossip(peer, bytesOf(4, 5));
  ingress.fromRequest({ type: "peer", sender: peer }, bytesOf(6));
  await settle();
  t.equal(entered.length, 4);
});
