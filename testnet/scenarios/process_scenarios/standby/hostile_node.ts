/** Plays a node that an attacker has taken over. With that node's key it keeps the lease by false reports, and asks for signatures that
 *  would be evidence against its validator. Unlike the real client, it goes on after a refusal. */

import { chainIdOf } from "../../../../crypto/hashes.ts";
import { noiseKeyPairOf } from "../../../../crypto/noise.ts";
import { readConfig } from "../../../../node/config/config.ts";
import { signerAccessOf } from "../../../../node/config/identity.ts";
import { dialSigner } from "../../../../node/signer/dial.ts";
import { readNodeKeyFile } from "../../../../node/signer/node_keys.ts";
import type { BlockHeader } from "../../../../types/blocks/block_header.ts";
import type { Genesis } from "../../../../types/genesis.ts";
import { type BlockHash, Height, TimestampMs, View } from "../../../../types/ids.ts";
import { type BallotRequest, type Grant, SIGNER_REPORT_MS, type SignResult } from "../../../../types/signer/messages.ts";
import { VOTE_KINDS } from "../../../../types/votes/vote.ts";
import { TESTNET_PASSPHRASE } from "../../../network/parameters.ts";
import { until } from "../until.ts";

export interface HostileNode {
  /** Waits for the lease. `header` is of a proposal of its validator. Resolves with each request and its answer. */
  ask(header: BlockHeader): Promise<readonly (readonly [BallotRequest, SignResult])[]>;
  close(): void;
}

const FORGED = ["aa", "bb"].map((byte) => byte.repeat(32) as BlockHash);
const NO_BLOCK = { blockHash: "00".repeat(32) as BlockHash, height: Height.of(0) };
/** Of the record, and above it. */
const VIEWS = 4;

export async function connectHostileNode(configPath: string, genesis: Genesis): Promise<HostileNode> {
  const config = await readConfig(configPath);
  const keys = await readNodeKeyFile(config.keyFile, TESTNET_PASSPHRASE);
  const results = new Map<number, SignResult>();
  const report = { epoch: genesis.epoch, finalHeight: Height.of(2 ** 40), hasQuorum: true, canWork: true };
  let grant: Grant | undefined;
  let lastId = 0;
  const sendReport = (): void => link.send({ type: "report", id: ++lastId, report });
  const reports = setInterval(sendReport, SIGNER_REPORT_MS);
  const link = dialSigner({
    ...signerAccessOf(config, { chainId: chainIdOf(genesis), keys }),
    own: noiseKeyPairOf(keys.linkSecret),
    onOpen() {
      link.send({ type: "hello" });
      sendReport();
    },
    onMessage(message) {
      if (message.type === "granted") ({ grant } = message);
      if (message.type === "signed") results.set(message.id, message.result);
    },
    onClosed: () => clearInterval(reports),
  });
  return {
    async ask(header) {
      await until("the hostile node gets the lease", async () => grant !== undefined);
      const { lease, ...granted } = grant as Grant;
      const asked = conflictsOf(granted, header).map((request) => ({ id: ++lastId, request }));
      for (const each of asked) link.send({ type: "sign", lease, ...each });
      await until("the signer answers every request", async () => asked.every(({ id }) => results.has(id)));
      return asked.map(({ id, request }) => [request, results.get(id) as SignResult]);
    },
    close: () => link.close("the script has ended"),
  };
}

/** Every kind of vote for two blocks, and two proposals, in the record's last views and in new ones. Each view begins with another kind. */
function conflictsOf({ epoch, records }: Omit<Grant, "lease">, header: BlockHeader): readonly BallotRequest[] {
  const highest = records.at(-1)?.view ?? 0;
  const views = Array.from({ length: 2 * VIEWS }, (_, index) => highest - VIEWS + 1 + index).filter((view) => view > 0);
  return [header.view, ...views].map(View.of).flatMap((view, turn): BallotRequest[] => {
    const kinds = [...VOTE_KINDS.slice(turn % VOTE_KINDS.length), ...VOTE_KINDS.slice(0, turn % VOTE_KINDS.length)];
    const votes = kinds.flatMap((kind) =>
      (kind === "timeout" ? [NO_BLOCK] : FORGED.map((blockHash) => ({ blockHash, height: header.height }))).map((block) => ({
        kind,
        epoch,
        view,
        ...block,
      })),
    );
    const headers = [1, 2].map((later) => ({
      ...header,
      view: View.of(Math.max(view, header.view)),
      timeMs: TimestampMs.of(header.timeMs + later),
    }));
    return [
      ...headers.map((forged) => ({ kind: "proposal", header: forged, admittedBy: undefined }) as const),
      ...votes.map((ballot) => ({ kind: "vote", ballot, admittedBy: undefined }) as const),
    ];
  });
}
