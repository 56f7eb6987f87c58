/** LG16: presses the buttons of forms while a page is not live. */

import type { Locator } from "playwright-core";

/** Fills the empty fields of each form in `scope`, and presses each of its buttons. Every button must be off, and leave
 *  the refusal of `sending.ts`, or this throws. Resolves with the buttons' names. */
export async function pressForms(scope: Locator): Promise<string[]> {
  await scope.getByText("This is off until the page is live again.").first().waitFor();
  const names = [];
  for (const form of await scope.locator("form").all()) {
    for (const field of await form.getByRole("textbox").all()) if ((await field.inputValue()) === "") await field.fill("1");
    for (const button of await form.locator("[type=submit]").all()) {
      const name = await button.textContent();
      if ((await button.getAttribute("aria-disabled")) !== "true") throw new Error(`"${name}" is not off`);
      // The result of the previous button stays until the page has drawn again.
      await button.evaluate((element) => Promise.resolve(element.click()).then(() => new Promise(requestAnimationFrame)));
      const result = await scope.locator(".failed").textContent();
      if (result !== "Nothing was sent, since the page was not live.") throw new Error(`"${name}" gives: ${result}`);
      names.push(name);
    }
  }
  return names;
}
