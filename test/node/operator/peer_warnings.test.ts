/** What `validator --check` says about the listed peers. */

import t from "tap";
import { type PeerSetting, peerWarningsOf } from "../../../node/config/peer_warnings.ts";

const addresses = ["/ip4/127.0.0.1/tcp/4001"];

function warningsFor(listed: readonly (number | undefined)[], more: Partial<PeerSetting> = {}): readonly string[] {
  const peers = listed.map((validator) => ({ validator, addresses }));
  return peerWarningsOf({ peers, validators: [1, 1, 1, 1].map((weight) => ({ weight })), self: 0, hasMembers: false, ...more });
}

t.test("peerWarningsOf: peers that make a quorum with this validator give no warning", async (t) => {
  t.strictSame(warningsFor([1, 2, 3]), []);
  t.strictSame(warningsFor([1, 3]), []);
  t.strictSame(warningsFor([], { validators: [{ weight: 1 }] }), []);
  t.strictSame(warningsFor([1], { validators: [1, 6, 1, 1].map((weight) => ({ weight })) }), [], "weights count");
});

t.test("peerWarningsOf: without a quorum it says what the validator depends on, and whom to add", async (t) => {
  const cases: [readonly string[], RegExp][] = [
    [
      warningsFor([1]),
      /weight 2 of 4, and a quorum needs 3\. .* learning their addresses from validator 1\. .* addresses of validators 2, 3\.$/,
    ],
    [warningsFor([0, 1, 1]), /weight 2 of 4/],
    [warningsFor([]), /weight 1 of 4.* depends on another validator dialing it\. .* validators 1, 2, 3\.$/],
    [
      warningsFor([1], { validators: [1, 1, 1].map((weight) => ({ weight })) }),
      /weight 2 of 3, and a quorum needs 3.* address of validator 2\.$/,
    ],
    [warningsFor([undefined], { hasMembers: true }), /weight 1 of 4.* published on chain/],
  ];
  for (const [warnings, expected] of cases) t.match(warnings, { length: 1, 0: expected });
});

t.test("peerWarningsOf: an index beyond the genesis, a full node without peers, a peer without an index", async (t) => {
  t.match(warningsFor([1, 4]), [/names validator 4, but the genesis has only validators 0 to 3/, /weight 2 of 4/]);
  t.strictSame(warningsFor([2], { self: undefined }), []);
  t.match(warningsFor([], { self: undefined }), [/connects to nobody/]);
  t.throws(() => warningsFor([1, 2, undefined]), /never change; name the one at \/ip4/);
});
