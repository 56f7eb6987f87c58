/** What is kept of a proposal. The leader's signature does not cover the justification, and a certificate of a known vote payload is
 *  dropped before its signature is checked (R3). A block must not be stored and served with a corrupt certificate, or a peer that lacks the
 *  QC would blame the honest validator that served it. */

import t from "tap";
import { headerOver, payloadOf, timeoutOf } from "../support/consensus_fixture.ts";
import { createDriver, of, quorumOf } from "../support/core_driver.ts";

const first = headerOver(undefined, 1, { count: 4 });
const third = headerOver(first, 3, { count: 4 });

t.test("R1: a proposal with spoilt certificates of known vote payloads, is kept with those that were verified", async (t) => {
  const driver = createDriver();
  driver.propose(first);
  driver.certify(payloadOf("vote", first));
  driver.certify(timeoutOf(2));
  const genuine = { parent: quorumOf(driver.fixture, first), timeout: driver.fixture.certificate(timeoutOf(2), [1, 2, 3]) };
  const spoilt = (certificate: typeof genuine.parent) => ({ ...certificate, signature: certificate.signature.map((byte) => byte ^ 0x55) });
  const effects = driver.propose(third, {
    justification: { parentCertificate: spoilt(genuine.parent), timeoutCertificates: [spoilt(genuine.timeout)] },
  });
  const [asked] = of(effects, "checkBody");
  t.same(asked?.proposal.parentCertificate, genuine.parent);
  t.same(asked?.proposal.timeoutCertificates, [genuine.timeout]);
});
