/** What a validator took on attestations, around a change of validators on the simulated cluster. */

import t from "tap";
import { SIGNATURE_AT } from "../../../../chaos/workload/transaction_bytes.ts";
import { hashEach } from "../../../../crypto/hashes.ts";
import { replaceFirst } from "../../../../simulator/epochs/staging.ts";
import { TRANSACTION_KINDS } from "../../../../types/application.ts";
import { Epoch, type TransactionHash, ValidatorIndex } from "../../../../types/ids.ts";
import { playEpochScenario } from "../../../support/simulator.ts";

const VICTIM = 1;
/** The offset of the nonce in an open transaction. */
const NONCE_AT = SIGNATURE_AT + 64 + 64;

t.test("SP11: a forgery that the old set attested is gone with the epoch, from batches, bodies and the driver's queue", async (t) => {
  const held: boolean[] = [];
  let isProposed = false;
  const { violation } = playEpochScenario({
    name: "attested-forgery",
    about: "",
    seats: 4,
    nodes: 5,
    epochs: 1,
    withinMs: 6_000,
    liars: [VICTIM],
    play(stage) {
      const { cluster, hooks } = stage;
      let transactions: Uint8Array[] = [];
      const hash = () => hashEach(transactions).at(0) as TransactionHash;
      function look(): void {
        const response = cluster.nodes[VICTIM]?.replica?.answer({ type: "transactions", hashes: [hash()] });
        held.push(response?.type === "transactions" && response.transactions.length > 0);
      }
      function attest(): void {
        const sender = { type: "validator", validator: ValidatorIndex.of(2), peer: cluster.peerOf(2) } as const;
        const source = { type: "peer", sender } as const;
        cluster.inject(VICTIM, { type: "batch", source, transactions, hashes: hashEach(transactions), attestedIn: Epoch.ZERO });
      }
      // Nobody hears of the victim's blocks, so the bodies that hold the forgery stay with it.
      hooks.filter = ({ from, message }) => {
        if (message.type === "transactions" && message.transactions[0]?.[0] === TRANSACTION_KINDS.open && transactions.length === 0) {
          transactions = [message.transactions[0].map((byte, at) => (at === NONCE_AT ? byte ^ 64 : byte))];
          stage.after(1, attest);
          stage.after(20, look);
        }
        if (from !== VICTIM || message.type !== "proposal" || message.proposal.header.epoch > 0) return true;
        isProposed ||= transactions.length > 0 && [...message.proposal.transactionHashes].includes(hash());
        return false;
      };
      stage.onEvent((event) => {
        if (event.type !== "epochBegan" || event.validator !== VICTIM || event.domain.epoch !== 1) return;
        stage.after(1, look);
        stage.after(2, attest);
        stage.after(20, look);
      });
      replaceFirst(stage);
    },
  });
  t.equal(violation, undefined);
  t.ok(isProposed, "the victim took it for good");
  t.same(held, [true, false, false]);
});
