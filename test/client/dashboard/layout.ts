/** Checks a page of the dashboard on a phone and on a desktop. If SCREENSHOTS names a directory, a light and a dark picture of each go there. */

import { join } from "node:path";
import process from "node:process";
import type { Page } from "playwright-core";
import type { Test } from "tap";

export const SCREENS = [
  { width: 390, height: 844 },
  { width: 1_440, height: 900 },
] as const;

/** Charts and tables take a new width a frame later. Counted in frames, so that a slow machine gets more time. */
const FRAMES_MAX = 30;

/** Nothing is cut off, and a screen reader has a name for everything that can be used or seen. */
export async function checkLayout(t: Test, page: Page): Promise<void> {
  const [before, { hash }] = [page.viewportSize(), new URL(page.url())];
  for (const screen of SCREENS) {
    await page.setViewportSize(screen);
    t.same(await clippedOf(page), [], `${hash} fits ${screen.width} px`);
    // A phone shows one pane of the trading screen at a time. A tap on Buy would also change the order.
    for (const pane of (await page.locator(".dock").isVisible()) ? ["book", "positions", "ticket", "chart"] : []) {
      await page.locator("[data-pane]").evaluate((element, name) => element.setAttribute("data-pane", name), pane);
      t.same(await clippedOf(page), [], `so does its ${pane}`);
    }
    const { SCREENSHOTS } = process.env;
    const file = `${hash.replace(/\W+/g, "-").slice(1, 24) || "overview"}-${screen.width}`;
    for (const colorScheme of SCREENSHOTS === undefined ? [] : (["dark", "light"] as const)) {
      await page.emulateMedia({ colorScheme });
      await clippedOf(page);
      await page.screenshot({ path: join(SCREENSHOTS, `${file}-${colorScheme}.png`), fullPage: true });
    }
  }
  t.notMatch(
    await page.locator("body").ariaSnapshot(),
    /- (button|link|textbox|searchbox|spinbutton|combobox|slider|img)(:| \[|$)/m,
    `${hash} names its controls`,
  );
  await page.setViewportSize(before);
}

async function clippedOf(page: Page): Promise<readonly string[]> {
  let errors: readonly string[];
  let frames = 0;
  do errors = await page.evaluate(findClipped);
  while (errors.length > 0 && ++frames < FRAMES_MAX);
  return errors;
}

/** Runs in the page. Lists the numbers and controls that reach beyond the screen, a scrolling box, their panel or their cell. */
async function findClipped(): Promise<string[]> {
  for (let frame = 0; frame < 2; frame++) await new Promise(requestAnimationFrame);
  const { scrollWidth, clientWidth } = document.documentElement;
  const errors = scrollWidth > clientWidth ? [`the page is ${scrollWidth} px wide`] : [];
  const check = (name: string, { left, right, width }: DOMRect, inside: Element): void => {
    if (width === 0) return;
    for (let box = inside; box !== null; box = box.parentElement) {
      if (!box.matches("html, .panel, .headline, th, td, button") && getComputedStyle(box).overflowX === "visible") continue;
      const edges = box.getBoundingClientRect();
      if (left < edges.left - 1 || right > edges.right + 1) return void errors.push(`"${name}" leaves ${box.localName}.${box.className}`);
    }
  };
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let text = texts.nextNode(); text !== null; text = texts.nextNode()) {
    if (!text.parentElement.checkVisibility({ visibilityProperty: true })) continue;
    for (const { 0: number, index } of text.data.matchAll(/\d([\d,.]*\d)?/g)) {
      const range = new Range();
      range.setStart(text, index);
      range.setEnd(text, index + number.length);
      check(number, range.getBoundingClientRect(), text.parentElement);
    }
  }
  for (const control of document.querySelectorAll("main :is(a, button, input, select)"))
    if (control.checkVisibility()) check(control.textContent || control.localName, control.getBoundingClientRect(), control.parentElement);
  return errors;
}

/** Goes through the navigation with Tab, and opens each menu with Enter. Returns the links that had the focus while they were in sight. */
export async function linksInReach(page: Page): Promise<readonly string[]> {
  const reached: string[] = [];
  await page.locator(".brand").focus();
  for (;;) {
    await page.keyboard.press("Tab");
    const focused = await page.evaluate(() => {
      const element = document.activeElement;
      if (element.closest(".top") === null) return undefined;
      scrollTo(0, 0);
      const { left, right, top, height } = element.getBoundingClientRect();
      const isInSight = [left + 2, right - 2].every((x) => document.elementFromPoint(x, top + height / 2) === element);
      return { name: element.textContent, isMenu: element.localName === "summary", isInSight };
    });
    if (focused === undefined) return reached;
    if (focused.isMenu) await page.keyboard.press("Enter");
    else if (focused.isInSight) reached.push(focused.name);
  }
}
