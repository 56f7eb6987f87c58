/** The check that a silenced validator fires an alert: the shipped rules on scrapes made by hand, and the check on a trace made by hand. */

import { readFileSync } from "node:fs";
import t from "tap";
import type { TraceEvent } from "../../../chaos/trace/events.ts";
import { ALERTS_FILE, parseSilenceRules } from "../../../testnet/scenarios/alerts/rules.ts";
import { createSilenceCheck, type ScrapeResult } from "../../../testnet/scenarios/alerts/silences.ts";

const SHIPPED = readFileSync(ALERTS_FILE, "utf8");

const scrapeOf = (own: number, ofThree: number): string =>
  `sealstone_voting ${own}\nsealstone_validator_voting{validator="0"} 1\nsealstone_validator_voting{validator="3"} ${ofThree}\n`;

t.test("CF40: the shipped rules name a validator that is down, that says it is silent, or that most peers miss", async (t) => {
  const firing = parseSilenceRules(SHIPPED);
  const [well, missing] = [scrapeOf(1, 1), scrapeOf(1, 0)];
  t.strictSame(firing([well, well, missing, well], 3), []);
  t.strictSame(firing([well, well, well, undefined], 3), ["NodeDown"]);
  t.strictSame(firing([well, well, well, scrapeOf(0, 0)], 3), ["NotVoting"]);
  t.strictSame(firing([missing, missing, missing, well], 3), ["ValidatorSilent"]);
  t.strictSame(firing([missing, missing, missing, scrapeOf(0, 0)], 0), [], "they are about another validator");
});

t.test("CF40: a rule that is renamed or outgrows the evaluator is refused, and a changed one decides", async (t) => {
  t.throws(() => parseSilenceRules(SHIPPED.replace("alert: NotVoting", "alert: Mute")), /has no rule NotVoting/);
  t.throws(() => parseSilenceRules(SHIPPED.replace("sealstone_voting == 0", "rate(sealstone_voting[1m]) == 0")), /cannot evaluate/);
  t.strictSame(parseSilenceRules(SHIPPED.replace("sealstone_voting ==", "sealstone_votes =="))([scrapeOf(0, 1)], 0), []);
});

/** For 20 s, validators 0 to 2 lead a block in turn twice a second, and validator 3 sends one vote of `kind` for each. `scrape` answers
 *  whenever the check waits for validator 3. */
function checkWith(kind: string, scrape: (atUs: number) => Partial<ScrapeResult>, { isOwnView = false } = {}) {
  const check = createSilenceCheck({ validators: 4, byzantine: [], heartbeatMs: 500 });
  const observe = (event: object): void => check.observe(event as TraceEvent);
  for (let view = 1; view <= 40; view++) {
    const atUs = 500_000 * view;
    if (isOwnView) observe({ type: "signedProposal", atUs, validator: 3, proposal: { header: { view: 100 + view } } });
    for (const from of [0, 1, 2, 3]) {
      const ballot = from === 3 ? { kind, view: isOwnView ? 100 + view : view } : { kind: "vote", view };
      observe({ type: "delivered", atUs, from, to: (from + 1) % 4, message: { type: "vote", vote: { ballot } } });
    }
    observe({ type: "finalized", atUs, blocks: [{ header: { height: view, proposer: view % 3 } }] });
    for (const validator of check.awaited)
      check.noteScrape(validator, { startUs: atUs, endUs: atUs, isFiring: false, isComplete: true, ...scrape(atUs) });
  }
  return check.checks();
}

t.test("CF40: a silent validator without an alert, violated; with one, held; one that votes, not listed", async (t) => {
  const detail = /No prepare vote of validator 3 arrived for 19 s, while 40 blocks of others became final/;
  t.match(
    checkWith("commit", () => ({})),
    [{ name: "alerts", outcome: "violated", detail }],
  );
  t.match(
    checkWith("vote", () => ({}), { isOwnView: true }),
    [{ outcome: "violated" }],
    "it votes only for its own blocks",
  );
  t.match(
    checkWith("commit", (atUs) => ({ isFiring: atUs > 18_000_000 })),
    [{ outcome: "held", count: 1 }],
  );
  for (const kind of ["vote", "fastVote"])
    t.strictSame(
      checkWith(kind, () => ({})),
      [],
    );
});

t.test("CF40, CF19: scrapes that a node misses, or that end after the silence, unchecked", async (t) => {
  for (const slow of [{ isComplete: false }, { endUs: 30_000_000 }])
    t.match(
      checkWith("commit", () => slow),
      [{ outcome: "unchecked", isRequired: false }],
    );
});
