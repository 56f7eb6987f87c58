/** Which halts the noCrash check excuses. */

import t from "tap";
import { createNoCrashChecker } from "../../../chaos/checks/no_crash.ts";

t.test("UP7: noCrash excuses a validator that lacks a module by the error's class, whatever its text", async (t) => {
  const halt = (cause) => createNoCrashChecker({ honest: new Set([1]) }, [1]).observe({ type: "halted", atUs: 0, validator: 1, ...cause });
  t.equal(halt({ error: "install another release", errorName: "MissingModulesError" }), undefined);
  t.match(halt({ error: "MissingModulesError was expected" }), { kind: "crash" });
});
