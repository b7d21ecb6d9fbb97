// Starts the Firefox on PATH, or else Debian's package, and reads a page in it.
// Puppeteer drives it, because Playwright needs a command of WebDriver BiDi that no released Firefox has.

import { type Browser, launch, type Page } from "puppeteer-core";
import { ensurePackages } from "../../tools/cluster/packages/apt-packages.ts";
import { findInstalled } from "../../tools/programs/browser.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";

const WAIT_MS = 120_000;

/** Puppeteer's profile turns off updates and telemetry. These turn off the remaining requests of Firefox itself. */
const OFFLINE = {
  "network.dns.disabled": true,
  "network.trr.mode": 5,
  "network.proxy.type": 0,
  "network.captive-portal-service.enabled": false,
  "network.connectivity-service.enabled": false,
  "dom.push.connection.enabled": false,
  "services.settings.server": "data:,#remote-settings-dummy/v1",
};

/**
 * It resolves no name, and ends if it would connect to another machine.
 * Errors: CLUSTER_PACKAGES, CLUSTER_PACKAGES_REFUSED.
 */
export async function launchFirefox(): Promise<Browser> {
  const found = findInstalled(["firefox", "firefox-esr"]);
  const packages = found === undefined ? ["firefox-esr", "fonts-dejavu-core"] : [];
  const purpose = "to test web pages; or put firefox on PATH";
  await ensurePackages(new Progress(), { packages, purpose, yes: false });
  return await launch({
    browser: "firefox",
    executablePath: found ?? "/usr/bin/firefox-esr",
    extraPrefsFirefox: OFFLINE,
    env: { ...process.env, MOZ_DISABLE_NONLOCAL_CONNECTIONS: "1" },
    defaultViewport: { width: 1280, height: 800 },
    timeout: WAIT_MS,
  });
}

/** Waits until the first element of `selector` has the text, with single spaces. */
export async function waitForText(
  page: Page,
  selector: string,
  wanted: string | RegExp,
): Promise<void> {
  const script = `document.querySelector(${JSON.stringify(selector)})?.innerText ?? ""`;
  await waitFor(`${selector} shows ${String(wanted)}`, WAIT_MS, async () => {
    const text = String(await page.evaluate(script)).replaceAll(/\s+/g, " ");
    const isShown = typeof wanted === "string" ? text.includes(wanted) : wanted.test(text);
    return isShown ? { done: undefined } : { waiting: text };
  });
}
