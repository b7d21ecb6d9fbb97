// Builds the site, and fails if one of its links is broken.

import { build } from "vitepress";
import { collectPages } from "./collect.ts";
import { brokenLinks } from "./links.ts";
import { HTML } from "./paths.ts";

collectPages();
await build(import.meta.dirname);
const broken = brokenLinks(HTML);
for (const link of broken) console.error(`error: broken link in ${link}`);
if (broken.length > 0) process.exitCode = 1;
else console.log(`The site is in ${HTML}, and all its links resolve.`);
