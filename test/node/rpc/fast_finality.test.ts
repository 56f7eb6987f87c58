/** FF14: which certificate a client gets for a height, from the route and from the event stream. */

import t from "tap";
import { createCommitCertificates, READS_MAX } from "../../../node/rpc/readers/commit_certificates.ts";
import { fromHex } from "../../../types/bytes.ts";
import { certificateCodec } from "../../../types/votes/vote.ts";
import { findError } from "./described.ts";
import { appOf, call, certificate, fakeCore, judges } from "./fake_core.ts";

judges.push(findError);
t.teardown(() => judges.pop());

const fast = (height: number) => ({ ...certificate, ballot: { ...certificate.ballot, kind: "fastVote", height } });
const commit = (height: number) => ({ ...certificate, ballot: { ...certificate.ballot, height } });

/** `stored` has the certificates of the heights from 1 on, and may grow. */
function nodeOf(stored: object[], waitMsMax = 60_000) {
  const seen = { reads: 0, isCheckingEach: () => false };
  const commitCertificates = createCommitCertificates({
    certificateAt(height) {
      seen.reads += 1;
      return stored[height - 1];
    },
    proofs: { checkEachWhile: (isCheckingEach) => Object.assign(seen, { isCheckingEach }) },
    waitMsMax,
    waitingMax: 1,
  });
  const first = fakeCore().blockAt(1);
  const blockAt = (height: number) =>
    stored[height - 1] && {
      ...first,
      block: { ...first.block, header: { ...first.block.header, height } },
      finality: { certificate: stored[height - 1] },
    };
  const head = { get: () => stored.length };
  const replica = Object.defineProperties({ ...fakeCore().replica }, { executedHeight: head, provenHeight: head });
  const app = appOf({ commitCertificates, blockAt, replica });
  const ask = async (path: string, init?: RequestInit) => (await call(app, `/v1/certificates/${path}`, init)).body;
  return { app, ask, seen, find: commitCertificates.find };
}

const shows = (height: number, { ballot }) => ({ header: { height }, certificate: { ballot } });
const BUSY = { error: { code: "busy", canRetry: true } };

t.test("FF14: a height has its FC with fast=1, and otherwise the first CC at or above it", async (t) => {
  const { ask } = nodeOf([commit(1), fast(2), fast(3), commit(5), commit(5), commit(6), fast(7)], 1);
  t.hasStrict(await ask("1"), shows(1, commit(1)));
  t.hasStrict(await ask("2?fast=1"), shows(2, fast(2)));
  t.hasStrict(await ask("2"), shows(2, commit(5)));
  t.hasStrict(await ask("2?fast=0"), shows(2, commit(5)));
  t.hasStrict(await ask("7"), BUSY);
  t.hasStrict(await ask("8"), { error: { code: "notFound" } });
  t.hasStrict(await ask("2?fast=yes"), { error: { code: "badRequest", message: "fast must be 0 or 1" } });
});

t.test("FF14: a bounded number of requests wait for the CC, and one that is aborted makes room", async (t) => {
  const stored = [fast(1)];
  const { ask, seen } = nodeOf(stored);
  t.hasStrict(await ask("1", { signal: AbortSignal.abort() }), BUSY);
  const waiting = ask("1");
  t.hasStrict(await ask("1"), BUSY);
  t.ok(seen.isCheckingEach());
  stored.push(fast(2), commit(3));
  t.hasStrict(await waiting, shows(1, commit(3)));
  t.notOk(seen.isCheckingEach());
});

t.test("FF14: a long run of FCs is searched in slices, and a page from catch-up costs one read", async (t) => {
  const run = nodeOf([...Array.from({ length: 100 }, (_, index) => fast(index + 1)), commit(101)]);
  t.same([run.find(1), run.seen.reads], [undefined, READS_MAX]);
  t.same([run.find(1), run.seen.reads], [commit(101), 101]);
  const page = nodeOf([...Array.from({ length: 100 }, () => fast(100)), commit(101)]);
  t.same([page.find(1), page.seen.reads], [commit(101), 2]);
});

t.test("FF14: finality events wait for a CC, while a follower with fast=1 gets the FCs", async (t) => {
  const stored = [commit(1), fast(2), fast(3)];
  const { app } = nodeOf(stored);
  async function follow(query: string, count: number): Promise<string[]> {
    const { body } = await app.request(`/v1/events?from=1&types=finality${query}`);
    const payloads = [];
    for await (const text of body.pipeThrough(new TextDecoderStream())) {
      for (const [, hex] of text.matchAll(/"certificate":"(\w+)"/g)) payloads.push(certificateCodec.decode(fromHex(hex)).value.ballot);
      if (payloads.length >= count) break;
    }
    return payloads.map(({ kind, height }) => `${kind} ${height}`);
  }
  const [newer, older] = [follow("&fast=1", 3), follow("", 4)];
  t.same(await newer, ["commit 1", "fastVote 2", "fastVote 3"]);
  stored.push(commit(4));
  t.same(await older, ["commit 1", "commit 4", "commit 4", "commit 4"]);
});
