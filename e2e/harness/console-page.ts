// The console or report.html in a browser, as tests and benchmarks use it.

import { join } from "node:path";
import axe from "axe-core";
import type { Browser, Locator, Page } from "playwright-core";

const WAIT_MS = 60_000;
const DESKTOP = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 800 };
/** Runs in the page. It keeps each text that the view has had, so that a test misses no short-lived state. */
const RECORD_TEXTS = `{
  const texts = (window.shownTexts = new Set());
  new MutationObserver(() => texts.add(document.querySelector("main")?.textContent ?? ""))
    .observe(document, { subtree: true, childList: true, characterData: true });
}`;

export class ConsolePage {
  readonly page: Page;
  /** Uncaught errors, violations of the content security policy, and requests to other servers. */
  readonly problems: string[] = [];

  private constructor(page: Page, origin: string) {
    this.page = page;
    page.setDefaultTimeout(WAIT_MS);
    page.on("pageerror", ({ message }) => this.problems.push(message));
    page.on("console", (message) => {
      if (/Content Security Policy|Trusted/.test(message.text()))
        this.problems.push(message.text());
    });
    page.on("request", (request) => {
      if (!request.url().startsWith(`${origin}/`))
        this.problems.push(`request to ${request.url()}`);
    });
  }

  static async open(browser: Browser, url: string): Promise<ConsolePage> {
    const context = await browser.newContext({ viewport: DESKTOP });
    const opened = new ConsolePage(await context.newPage(), new URL(url).origin);
    await opened.page.addInitScript(RECORD_TEXTS);
    await opened.page.goto(url, { waitUntil: "commit" });
    return opened;
  }

  panel(title: string): Locator {
    return this.page.getByRole("region", { name: title, exact: true });
  }

  /** The row of a panel's table that begins with this name. */
  row(title: string, name: string): Locator {
    const header = this.page.locator("th[scope=row]", {
      hasText: new RegExp(`^\\s*${name}(?![\\w-])`),
    });
    return this.panel(title).locator("tbody tr", { has: header });
  }

  /** Waits until the text is visible. */
  async shows(text: string | RegExp, within: Locator = this.page.locator("main")): Promise<void> {
    await within
      .getByText(text)
      .first()
      .waitFor()
      .catch(async (cause: unknown) => {
        throw new Error(`no ${String(text)} in: ${await this.page.locator("body").innerText()}`, {
          cause,
        });
      });
  }

  /** Every text that the view has had since the page was loaded, or since the last call. */
  history(): Promise<string[]> {
    return this.page.evaluate("{ const all = [...shownTexts]; shownTexts.clear(); all }");
  }

  /** Saves the page at both widths into the folder CONSOLE_SCREENSHOTS, if that is set. */
  async photograph(name: string): Promise<void> {
    const folder = process.env["CONSOLE_SCREENSHOTS"];
    if (folder === undefined) return;
    for (const size of [PHONE, DESKTOP]) {
      await this.page.setViewportSize(size);
      await this.page.screenshot({
        path: join(folder, `${name}-${size.width}.png`),
        fullPage: true,
      });
    }
  }

  async follow(link: string): Promise<void> {
    await this.page.getByRole("link", { name: link, exact: true }).first().click();
  }

  async search(text: string): Promise<void> {
    const box = this.page.getByRole("searchbox");
    await box.fill(text);
    await box.press("Enter");
  }

  /**
   * What a phone's screen of 390 px does not show without scrolling sideways: the table cells and facts that match
   * `figure`, and the page itself if it is too wide. Throws if nothing matches.
   */
  async offPhoneScreen(
    figure: RegExp,
    within: Locator = this.page.locator("main"),
  ): Promise<string[]> {
    const cells = within.locator("td, dd", { hasText: figure });
    await cells.first().waitFor();
    await this.page.setViewportSize(PHONE);
    const off = await cells.evaluateAll((all) =>
      all.flatMap((cell) => {
        const { left, right, width } = cell.getBoundingClientRect();
        const frame = cell.closest(".scroll, section").getBoundingClientRect();
        const isShown = width > 0 && left >= frame.left && right <= frame.right + 1;
        return isShown ? [] : [String(cell.textContent)];
      }),
    );
    const pageWidth = await this.page.evaluate<number>("document.documentElement.scrollWidth");
    await this.page.setViewportSize(DESKTOP);
    return pageWidth > PHONE.width ? [...off, `the page is ${pageWidth} px wide`] : off;
  }

  /** The texts of these elements that overflow their box, on a phone or on a desktop. */
  async cutOff(elements: Locator): Promise<string[]> {
    const cut: string[] = [];
    for (const size of [PHONE, DESKTOP]) {
      await this.page.setViewportSize(size);
      const texts = await elements.evaluateAll((all) =>
        all.flatMap((one) =>
          one.scrollWidth > one.clientWidth + 1 && one.clientWidth > 0
            ? [String(one.textContent)]
            : [],
        ),
      );
      cut.push(...texts);
    }
    return cut;
  }

  /** Presses a copy button by keyboard, and returns what can then be pasted. The button must keep the focus. */
  async copy(name: string, within: Locator = this.page.locator("main")): Promise<string> {
    const button = within.getByRole("button", { name: `Copy ${name}` }).first();
    await button.press("Enter");
    await this.shows(/^Copied$/, within);
    await button.and(this.page.locator(":focus")).waitFor();
    const box = this.page.getByRole("searchbox");
    await box.clear();
    await box.press("ControlOrMeta+V");
    return await box.inputValue();
  }

  /** What axe-core finds, with a light and a dark theme. By default only what it calls serious or critical. */
  async barriers(which: "serious" | "all" = "serious"): Promise<string[]> {
    await this.page.locator(".loading").first().waitFor({ state: "detached" });
    await this.page.evaluate(`window.axe ?? (() => { ${axe.source} })(), undefined`);
    const found: string[] = [];
    for (const colorScheme of ["dark", "light"] as const) {
      await this.page.emulateMedia({ colorScheme });
      // Only contrast depends on the theme.
      const options = {
        preload: false,
        ...(colorScheme === "dark" ? { runOnly: ["color-contrast"] } : {}),
      };
      const { violations } = await this.page.evaluate<axe.AxeResults>(
        `axe.run(${JSON.stringify(options)})`,
      );
      for (const { id, impact, nodes } of violations)
        if (which === "all" || impact === "serious" || impact === "critical")
          found.push(`${colorScheme}: ${id} at ${nodes[0]?.html}`);
    }
    return found;
  }
}
