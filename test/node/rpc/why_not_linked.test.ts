/** What a validator or a candidate says when it lacks links with a quorum. Members are named by letters; "e" has registered a wrong address. */

import t from "tap";
import type { EpochsCore } from "../../../node/machine/epochs.ts";
import { type LinkView, whyNotLinked, whyValidatorNotLinked } from "../../../node/rpc/diagnostics/why_not_linked.ts";
import { ANY_STORE } from "../../../types/members/members.ts";
import type { Validator } from "../../../types/votes/validator_set.ts";
import { appOf, fakeCore } from "./fake_core.ts";

const keyOf = (name: string): string => name.charCodeAt(0).toString(16).repeat(32);
const keysOf = (name: string) => ({ ed25519PublicKey: keyOf(name), blsPublicKey: new Uint8Array(48) });
const setOf = (names: string) => ({ validators: [...names].map((name) => ({ ...keysOf(name), weight: 1 }) as Validator) });
const WRONG = "/ip4/10.0.0.5/tcp/8080";

function viewOf(
  own: string,
  linked: string,
  chain: { readonly set: string; readonly next?: string; readonly absentUntilMs?: number },
): LinkView {
  const absent = chain.absentUntilMs === undefined ? [] : [{ member: keyOf("e"), untilMs: chain.absentUntilMs }];
  const members = {
    machine: { state: { set: setOf(chain.set), absent }, next: chain.next === undefined ? undefined : { set: setOf(chain.next) } },
    members: [..."abcde"].map((name) => ({ id: keyOf(name), keys: keysOf(name), address: name === "e" ? WRONG : "" })),
    own: { ...keysOf(own), store: ANY_STORE },
  } as unknown as EpochsCore;
  return { linkedKeys: [...linked].map(keyOf), genesis: setOf("abcd"), identity: { validator: undefined }, epochs: members };
}

t.test("E2: whyNotLinked: names the address that the chain has, and the command that corrects it", async (t) => {
  const rows = [
    [{ set: "abcd", next: "abcde" }, /^This node is to become a validator.* 2 of the 4 other validators/],
    [{ set: "abcd", absentUntilMs: Date.UTC(9000, 0) }, /^This node did not prove its readiness in time.*after 9000-01-01T00:00:00.000Z/],
    [{ set: "abcde" }, /^This validator has links with 2 of the 4 other validators, which is no quorum/],
  ] as const;
  for (const [chain, beginning] of rows) {
    const why = whyNotLinked(viewOf("e", "ab", chain));
    t.match(why, beginning);
    t.match(why, `The chain has the address ${WRONG} for it`);
    t.match(why, "`sealstone validator address ADDRESS`");
  }
  t.match(whyNotLinked(viewOf("a", "b", { set: "abcd" })), "The chain has no address for it");
});

t.test("E2: whyNotLinked: says nothing with a quorum of links, or of a node that needs none", async (t) => {
  t.equal(whyNotLinked(viewOf("e", "abc", { set: "abcd", next: "abcde" })), undefined, "a candidate");
  t.equal(whyNotLinked(viewOf("e", "abc", { set: "abcde" })), undefined, "a validator");
  t.equal(whyNotLinked(viewOf("e", "", { set: "abcd" })), undefined, "a member that nobody has approved");
  t.equal(whyNotLinked(viewOf("e", "", { set: "abcd", absentUntilMs: 1 })), undefined, "it was passed over long ago");
  t.equal(whyNotLinked(viewOf("z", "", { set: "abcd", next: "abcde" })), undefined, "a full node");
  t.equal(whyValidatorNotLinked(viewOf("e", "", { set: "abcd", next: "abcde" })), undefined, "a candidate is ready as any full node is");
});

t.test("E2: GET /ready and /v1/status: a validator that is connected with all, but linked with no quorum, is not ready", async (t) => {
  const base = fakeCore();
  const validators = base.genesis.validators.map((validator, index) => ({ ...validator, ...keysOf("abcd".charAt(index)) }));
  const peers = [1, 2, 3].map((validator) => ({ validator, status: { finalHeight: 1 } })) as unknown as typeof base.peers;
  const ask = async (linked: string, path: string) => {
    const response = await appOf({ genesis: { ...base.genesis, validators }, peers, linkedKeys: [...linked].map(keyOf) }).request(path);
    return { status: response.status, body: (await response.json()) as Record<string, unknown> };
  };
  t.match(await ask("b", "/ready"), { status: 503, body: { reason: /links with 1 of the 3 other validators/ } });
  t.match((await ask("b", "/v1/status")).body, { whyNotLinked: /links with 1 of the 3 other validators/ });
  t.equal((await ask("bd", "/ready")).status, 200);
  t.match((await ask("bd", "/v1/status")).body, { whyNotLinked: null });
});
