/** Connection admission: a peer must not be banned, must fit into the peer table, and, for a registered builder's account, must respect a
 *  rate limit. A closed node has further rules (CN1, CN2). */

import type { AccountId, ValidatorIndex } from "../../types/ids.ts";
import type { NetworkLimits } from "../limits.ts";
import type { HandshakeRefusal } from "../wire.ts";
import { type AccountPace, createAccountPace } from "./account_pace.ts";
import type { Closed } from "./closed.ts";
import type { Candidate, PeerTable } from "./peer_table.ts";
import type { ScoreTable } from "./scores.ts";

export interface Admission {
  /** For an identity that is claimed and not yet proven, so it changes no peer. */
  screen(candidate: Candidate): HandshakeRefusal | undefined;
  check(candidate: Candidate): HandshakeRefusal | undefined;
  /** The same check at registration time. It counts an admitted peer against the rate limit. */
  admit(candidate: Candidate): HandshakeRefusal | undefined;
  /** A separate rate limit for new links. */
  readonly linkPace: AccountPace;
}

export function createAdmission(options: {
  readonly self: ValidatorIndex | undefined;
  readonly limits: Pick<NetworkLimits, "builderAttemptsPerSecond" | "pacedAccountsMax">;
  readonly nowMs: () => number;
  readonly scores: Pick<ScoreTable, "isBanned">;
  readonly peers: Pick<PeerTable, "check">;
  readonly isBuilder: (account: AccountId) => boolean;
  readonly closed?: Pick<Closed, "isOwn" | "refuses"> | undefined;
}): Admission {
  const { self, limits, nowMs, scores, peers, isBuilder, closed } = options;
  const { builderAttemptsPerSecond: perSecond, pacedAccountsMax: accountsMax } = limits;
  const newPace = (): AccountPace => createAccountPace({ perSecond, burst: 2 * perSecond, accountsMax, nowMs });
  const connectionPace = newPace();

  const screen = (candidate: Candidate): HandshakeRefusal | undefined => (closed?.refuses(candidate) === true ? "full" : undefined);

  function check(candidate: Candidate): HandshakeRefusal | undefined {
    if (closed?.isOwn(candidate.key) !== true)
      return screen(candidate) ?? (scores.isBanned(candidate.key, nowMs()) ? "banned" : peers.check(candidate));
    const refusal = peers.check(candidate);
    return refusal === "full" ? undefined : refusal;
  }

  return {
    screen,
    check,
    admit(candidate) {
      const { builder } = candidate.identity;
      const isPaced = self !== undefined && builder !== undefined && isBuilder(builder);
      return check(candidate) ?? (isPaced && !connectionPace.take(builder) ? "full" : undefined);
    },
    linkPace: newPace(),
  };
}
