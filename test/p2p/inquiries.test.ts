/** Validators tell the time and their markets, so that an operator can be told whose clock is off and whose configuration differs. */

import t from "tap";
import { node as markets } from "../../exchange/modules/markets/node/index.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { addressesOf, startNode, stopAll, type TestNode, until, validatorsOf } from "./support.ts";

const inquiriesOf = (configuredPlan?: object) => [{ name: "markets", ...markets.inquiry({ configuredPlan }) }];

const HOUR_MS = 3_600_000;

t.test("clock exchange: a validator an hour ahead, each side knows by how much, and so does a full node", async (t) => {
  const validators = validatorsOf(2);
  const first = await startNode({ validators, self: ValidatorIndex.of(0) });
  const ahead = await startNode({
    validators,
    self: ValidatorIndex.of(1),
    peers: [addressesOf(first, 0)],
    wallMs: () => Date.now() + HOUR_MS,
  });
  const observer = await startNode({ validators, self: undefined, peers: [addressesOf(first, 0), addressesOf(ahead, 1)] });
  t.teardown(() => stopAll([first, ahead, observer]));
  const clockOf = (node: TestNode, validator: number): number | undefined =>
    node.network.peers.find((peer) => peer.validator === validator)?.clockAheadMs;
  const isNear = (ms: number | undefined, expected: number): boolean => ms !== undefined && Math.abs(ms - expected) < HOUR_MS / 2;
  await until("the first knows the second's clock", () => isNear(clockOf(first, 1), HOUR_MS));
  await until("the second knows the first's clock", () => isNear(clockOf(ahead, 0), -HOUR_MS));
  await until("the full node knows both", () => isNear(clockOf(observer, 0), 0) && isNear(clockOf(observer, 1), HOUR_MS));
});

t.test("X8: validators with another switch or none, each learns what the others have, and all links stay", async (t) => {
  const validators = validatorsOf(3);
  const plans = [{ fromHeight: 2 ** 40, parametersHash: "ab".repeat(32) }, { fromHeight: 7, parametersHash: "cd".repeat(32) }, undefined];
  const nodes: TestNode[] = [];
  t.teardown(() => stopAll(nodes));
  for (const [index, marketsPlan] of plans.entries()) {
    nodes.push(
      await startNode({ validators, self: ValidatorIndex.of(index), peers: nodes.map(addressesOf), inquiries: inquiriesOf(marketsPlan) }),
    );
  }
  nodes.push(await startNode({ validators, self: undefined, peers: nodes.map(addressesOf), inquiries: inquiriesOf() }));
  for (const [index, { network }] of nodes.entries()) {
    const reported = () => plans.map((_, validator) => network.peers.find((peer) => peer.validator === validator)?.markets);
    await until(`node ${index} has asked all`, () => reported().every((plan, validator) => plan !== undefined || validator === index));
    t.strictSame(
      reported(),
      plans.map((plan, validator) => (validator === index ? undefined : (plan ?? "none"))),
    );
  }
  await until("all links are up", () => nodes.slice(0, 3).every(({ links }) => [...links.values()].filter(Boolean).length === 2));
  await until("Z20: each validator knows the links of the others", () =>
    nodes[0].network.peers.every(({ validator, links }) => validator === undefined || links?.join() === `0,${3 - validator}`),
  );
  t.same(
    nodes.flatMap(({ gone }) => gone),
    [],
  );
});
