/** Opens a page of the dashboard through its navigation, for pictures and tests. */

import type { Page } from "playwright-core";

export async function openPage(page: Page, name: string): Promise<void> {
  const link = page.getByRole("navigation", { name: "Sections" }).getByRole("link", { name, exact: true, includeHidden: true });
  await link.waitFor({ state: "attached" });
  if (!(await link.isVisible())) await link.locator("xpath=ancestor::details/summary").click();
  await link.click();
}
