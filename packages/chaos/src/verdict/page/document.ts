// The frame of a page. It has no script and loads nothing, and its content security policy enforces both. Pure.

import type { Outcome } from "../judge.ts";
import { type Content, type Markup, markup } from "../markup.ts";
import { PAGE_STYLE } from "./page-style.ts";
import type { Tone } from "./tables.ts";

export const OUTCOME_TONES: Readonly<Record<Outcome, Tone>> = {
  Passed: "good",
  Failed: "bad",
  Inconclusive: "open",
};

export const utcText = (isoTime: string): string =>
  `${isoTime.slice(0, "2026-01-01T00:00:00".length).replace("T", " ")} UTC`;

export const section = (title: string, lead: string, content: Content): Markup =>
  markup`<section><h2>${title}</h2><p class="soft">${lead}</p>
${content}</section>`;

export const documentOf = (title: string, body: Content): string =>
  markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
${PAGE_STYLE}
</head>
<body><main>
${body}
</main></body>
</html>
`.source;
