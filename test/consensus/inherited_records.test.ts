/** RS10, FF18: one hand-fed core that starts with the records of a remote signer. */

import t from "tap";
import { emptySafetyRecord } from "../../types/votes/safety_record.ts";
import { isSkip, skipPayload } from "../../types/votes/skip.ts";
import { payloadOf, timeoutOf } from "../support/consensus_fixture.ts";
import { feedBack, of } from "../support/core_driver.ts";
import { A, fastDriver, SEVEN } from "./fast_support.ts";

const FAST_A = payloadOf("fastVote", A);
const INVENTED = { ...emptySafetyRecord(0, 1), votedHash: "cd".repeat(32), votedHeight: 1, isVoteFast: true };
const payloadsOf = ({ effects }) => of(effects, "castVote").flatMap(({ ballot, isResend }) => (isResend ? [] : ballot));

t.test("RS10: an inherited record does not choose the view, and binds in its own", async (t) => {
  const votesWith = (view: number) => {
    const driver = fastDriver({ recovered: { inherited: [{ ...emptySafetyRecord(0, view), hasTimedOut: true }] } });
    driver.offer(A);
    return payloadsOf(driver);
  };
  t.same([votesWith(20), votesWith(1)], [[FAST_A], []]);
});

t.test("FF18: a node that inherited a fast vote skips only with a stored no-FC proof, from revision 1 on", async (t) => {
  const cases = [
    ["four of seven", { weights: SEVEN }, [3, 4, 5, 6], 1],
    ["three of seven", { weights: SEVEN }, [4, 5, 6], 0],
    ["two of four", {}, [2, 3], 0],
    ["revision 0", { weights: SEVEN, revision: 0 }, [3, 4, 5, 6], 0],
    ["its own vote", { weights: SEVEN, recovered: { records: [INVENTED] } }, [3, 4, 5, 6], 0],
  ];
  for (const [name, options, timeouts, count] of cases) {
    const driver = fastDriver({ recovered: { inherited: [INVENTED] }, ...options });
    driver.giveUp();
    for (const validator of timeouts) feedBack(driver, driver.vote(validator, timeoutOf(1)), 0);
    t.same([payloadsOf(driver).filter(isSkip).length, of(driver.effects, "persistNoFcProof").length], [count, count], name);
  }
});

t.test("FF18: another validator joins a skip only after its own timeout", async (t) => {
  const [waiting, timedOut, voter] = Array.from({ length: 3 }, () => fastDriver());
  voter.offer(A);
  for (const driver of [timedOut, voter]) driver.giveUp();
  const joins = (driver) => {
    driver.vote(3, skipPayload(FAST_A));
    return payloadsOf(driver).some(isSkip);
  };
  t.same([waiting, timedOut, voter].map(joins), [false, true, false]);
});

t.test("FF6: an inherited fast vote with a wrong height does not prevent the keep of its block", async (t) => {
  const driver = fastDriver({ recovered: { inherited: [{ ...INVENTED, votedHash: FAST_A.blockHash, votedHeight: 9 }] } });
  driver.offer(A);
  driver.giveUp();
  driver.vote(2, FAST_A);
  t.same(payloadsOf(driver).at(-1), { ...FAST_A, kind: "keep" });
});

t.test("FF19: a disowned fast vote is skipped in five views only, if it is inherited and more than p oppose it", async (t) => {
  const record = { ...INVENTED, view: 6 };
  const takeover = { records: [emptySafetyRecord(0, 6)], inherited: [record] };
  function skips(disownedView: number | undefined, timeouts = [2, 3], recovered: object = takeover): boolean {
    const driver = fastDriver({ recovered, config: { disownedView } });
    driver.giveUp();
    for (const validator of timeouts) driver.vote(validator, timeoutOf(6));
    return payloadsOf(driver).some(isSkip);
  }
  t.same(
    [undefined, 1, 2, 6, 7].filter((view) => skips(view)),
    [2, 6],
  );
  t.same([skips(6, [2]), skips(6, [2, 3], { records: [record] })], [false, false]);
});

t.test("FF19: after a disowned fast vote, the block of the others is kept", async (t) => {
  function keeps(disownedView: number | undefined, recovered: object): boolean {
    const driver = fastDriver({ recovered, config: { disownedView } });
    driver.offer(A);
    driver.giveUp();
    for (const validator of [1, 2]) driver.vote(validator, FAST_A);
    return payloadsOf(driver).some(({ kind, blockHash }) => kind === "keep" && blockHash === FAST_A.blockHash);
  }
  const takeover = { inherited: [INVENTED] };
  t.same([keeps(1, takeover), keeps(undefined, takeover), keeps(1, { records: [INVENTED] })], [true, false, false]);
});
