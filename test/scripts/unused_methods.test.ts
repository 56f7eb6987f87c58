/** The build step that removes a library's unused methods. */

import t from "tap";
import { parseAst } from "vite";
import { withEmptyClasses, withoutUnnamedMethods } from "../../scripts/dashboard/unused_methods.js";

t.test("withoutUnnamedMethods: keeps what the callers can reach, and removes the rest", async (t) => {
  const kept = 'constructor(){this.a()}a(){return "é😀"}draw(){const{b}=this;this["c"]()}get b(){}c(){}toString(){}';
  const code = `class Chart{${kept}shoot(){this.d()}d(){this.shoot()}}`;
  t.equal(withoutUnnamedMethods({ code, program: parseAst(code), callers: "chart.draw()" }), `class Chart{${kept}}`);
});

t.test("withEmptyClasses: empties the marked class, and refuses a mark that is in no class or in several", async (t) => {
  const code = 'class Logo{constructor(){this.draw()}draw(){return "logo"}}class Chart{draw(){return "chart"}}';
  const emptied = (mark: string) => withEmptyClasses({ code, program: parseAst(code), marks: [mark] });
  t.equal(emptied('"logo"'), 'class Logo{constructor(){}draw(){}}class Chart{draw(){return "chart"}}');
  t.throws(() => emptied("legend"), /0 classes contain legend/);
  t.throws(() => emptied("draw"), /2 classes contain draw/);
});
