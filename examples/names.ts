/** A name service. The first account to claim a name owns it until it releases the name. */

import { defineApplication, t } from "../scripts/entries/engine.ts";

const [name, url] = [t.text(32), t.text(48)];
export const application = defineApplication({
  name: "names",
  tables: { entries: { key: { name }, value: { owner: t.account, url } } },
  operations: { claim: { name, url }, release: { name } },
  errors: { taken: "Choose another name.", notOwner: "Sign with the owner's key." },
  execute: {
    claim({ name, url }, { sender, tables: { entries } }) {
      if (entries.get({ name }) !== undefined) return "taken";
      entries.put({ name }, { owner: sender, url });
      return "ok";
    },
    release({ name }, { sender, tables: { entries } }) {
      if (entries.get({ name })?.owner !== sender) return "notOwner";
      entries.delete({ name });
      return "ok";
    },
  },
});
