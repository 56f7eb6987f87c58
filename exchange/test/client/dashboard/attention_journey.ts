/** Which of several pages of one browser moves with every block. */

import type { Page } from "playwright-core";
import type { Test } from "tap";

export async function checkAttention(t: Test, first: Page): Promise<void> {
  const second = await first.context().newPage();
  const expect = async (attentions: readonly ("lively" | "calm" | "hidden")[], when: string): Promise<void> => {
    const seen = attentions.map((attention, at) => [first, second][at]?.locator(`html[data-attention=${attention}]`).waitFor());
    await t.resolves(Promise.all(seen), when);
  };
  await second.goto(first.url());
  await expect(["calm", "lively"], "opened");
  await first.locator("h1").dispatchEvent("pointerover");
  await expect(["lively", "calm"], "touched");
  await first.emulateMedia({ reducedMotion: "reduce" });
  await expect(["calm", "calm"], "less motion");
  await first.emulateMedia({ reducedMotion: "no-preference" });
  // Under a test's control no page is ever hidden.
  const hide = (isHidden: boolean) =>
    first.evaluate(`Object.defineProperty(document, "hidden", { value: ${isHidden}, configurable: true });
      document.dispatchEvent(new Event("visibilitychange"))`);
  await hide(true);
  await expect(["hidden", "lively"], "hidden");
  await hide(false);
  await expect(["lively", "calm"], "seen again");
  await second.locator("h1").dispatchEvent("pointerover");
  await expect(["calm", "lively"], "the other one touched");
  await second.goto("about:blank");
  await expect(["lively"], "the other one left");
  await second.close();
}
