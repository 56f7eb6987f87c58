/** The build step that removes a library's unused methods. */

import t from "tap";
import { parseAst } from "vite";
import { withoutUnnamedMethods } from "../../scripts/dashboard/unused_methods.js";

t.test("withoutUnnamedMethods: keeps what the callers can reach, and removes the rest", async (t) => {
  const kept = 'constructor(){this.a()}a(){return "é😀"}draw(){const{b}=this;this["c"]()}get b(){}c(){}toString(){}';
  const code = `class Chart{${kept}shoot(){this.d()}d(){this.shoot()}}`;
  t.equal(withoutUnnamedMethods({ code, program: parseAst(code), callers: "chart.draw()" }), `class Chart{${kept}}`);
});
