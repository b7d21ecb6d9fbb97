// The files of a comparison, by name. Pure.

import type { Comparison } from "../comparison.ts";
import { comparisonChartOf } from "./charts.ts";
import { comparisonPageOf } from "./page.ts";
import { comparisonJunitOf, markdownOf } from "./text.ts";

export const COMPARISON_FILES = {
  "comparison.json": (comparison) => `${JSON.stringify(comparison, null, 2)}\n`,
  "comparison.html": comparisonPageOf,
  "comparison.md": markdownOf,
  "junit.xml": comparisonJunitOf,
  "chart.svg": comparisonChartOf,
} as const satisfies Record<string, (comparison: Comparison) => string>;
