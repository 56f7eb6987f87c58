/** Runs the shipped builder (`engine/builder/`) on a simulated node, called at the same points as in `node/builder/agent.ts`. The content
 *  of its bundles is captured before encryption, for the checkers only. */

import type { BundleInside } from "../../chaos/trace/events.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import { BUILDER_LIMITS, createBuilder } from "../../engine/builder/builder.ts";
import type { FileOptions } from "../../engine/builder/file_builder.ts";
import type { ConsiderRequest, FinalOutcome } from "../../engine/builder/interface.ts";
import { STRATEGIES } from "../../engine/builder/strategies.ts";
import { decodeBundle, type OfferedBid } from "../../types/blocks/bid.ts";
import type { Opportunity } from "../../types/blocks/building.ts";
import { type AccountId, Height } from "../../types/ids.ts";
import type { KeyId, SealingBackend } from "../../types/sealing/sealing.ts";
import type { TransactionChecker } from "./transaction_checker.ts";

export interface MadeBid {
  readonly offered: OfferedBid;
  readonly inside: BundleInside;
}

export interface ShippedBuilder {
  submit(group: SearcherGroup): void;
  resend(opportunity: Opportunity, keyId: KeyId | undefined): MadeBid | undefined;
  consider(request: ConsiderRequest): MadeBid | undefined;
  onFinal(block: FinalOutcome): void;
}

export function createShippedBuilder(options: {
  readonly fixture: Fixture;
  readonly strategy: keyof typeof STRATEGIES;
  readonly user: FileOptions | undefined;
  readonly account: AccountId;
  readonly secretKey: Uint8Array;
  readonly parse: TransactionChecker["parse"];
}): ShippedBuilder {
  const { fixture, strategy, account, secretKey, parse } = options;
  let sealed: Uint8Array | undefined;
  const listening: Pick<SealingBackend, "seal"> = {
    seal(given) {
      sealed = given.message;
      return fixture.suite.seal(given);
    },
  };
  const insides = new WeakMap<OfferedBid, BundleInside>();
  const builder = createBuilder({
    account,
    domain: fixture.domain,
    suite: fixture.sealing === undefined ? undefined : listening,
    sign: (message) => fixture.ed25519.sign(secretKey, message),
    strategy: STRATEGIES[strategy],
    user: options.user,
    limits: BUILDER_LIMITS,
  });

  function made(offered: OfferedBid | undefined): MadeBid | undefined {
    if (offered === undefined) return undefined;
    const inside = insides.get(offered) ?? insideOf(offered, sealed);
    insides.set(offered, inside);
    return { offered, inside };
  }

  return {
    submit({ transactions, heights, tip }) {
      const parsed = transactions.flatMap((bytes) => {
        const result = parse(bytes);
        if (!result.ok) return [];
        // Searchers forge nothing, so a signature that is not valid alone is one for the group.
        const { transaction, signature: check } = result;
        const isSignedForGroup = check !== undefined && !fixture.ed25519.verify(check.publicKey, check.message, check.signature);
        return [{ ...transaction, isSignedForGroup }];
      });
      if (parsed.length !== transactions.length) return;
      builder.submit({ from: Height.of(heights[0]), to: Height.of(heights[1]), tip, transactions: parsed });
    },
    resend: (opportunity, keyId) => made(builder.resend({ opportunity, keyId })),
    consider(request) {
      sealed = undefined;
      return made(builder.consider(request));
    },
    onFinal: (block) => builder.onFinal(block),
  };
}

function insideOf({ bid }: OfferedBid, message: Uint8Array | undefined): BundleInside {
  if (bid.bundle.length === 0 || message === undefined) return { type: "none" };
  const content = decodeBundle(message);
  return content === undefined ? { type: "unreadable" } : { type: "groups", groups: content.groups };
}

/** A group that a searcher wants in a block of these heights. */
export interface SearcherGroup {
  readonly searcher: number;
  readonly transactions: readonly Uint8Array[];
  readonly heights: readonly [number, number];
  /** The tip that the searcher claims the builder will earn. */
  readonly tip: bigint;
}
